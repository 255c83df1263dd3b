package io.stoker.server.shell;

import io.stoker.model.JobState;
import io.stoker.model.edge.Periodic;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.server.progress.JobEnd;
import io.stoker.server.view.ViewStore;
import io.stoker.server.view.Views;
import java.util.Collection;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps estimates of all waiting jobs' starts fresh, on a thread of its own: again when the state
/// has changed, and never for more than one part in [#REST] of the time.
///
/// A large cluster gets them only while somebody reads them. A small one always does, because the
/// calibration learns from them.
public final class StartForecasts implements AutoCloseable {

    /// With more waiting jobs than this none is estimated in advance.
    static final int MOST_WAITING = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(StartForecasts.class);
    private static final long LEAST_PAUSE_MILLIS = 500;
    private static final int REST = 30;
    private static final long STEPS = 50_000;
    private static final long PATIENCE_SECONDS = 30;

    private static final long MAX_AGE_MILLIS = 30_000;
    private static final int LARGE_GANG = 1_000;

    /// With more nodes and unfinished jobs than this, a forecast needs a recent reader.
    public static final int MAX_SIZE_UNREAD = 2_000;

    private static final long READER_MILLIS = 600_000;

    private final LiveShell shell;
    private final Thread thread;
    private long seenIndex = -1;
    private long madeAt;
    private long putOffUntil;
    private long neededUntil;

    private StartForecasts(LiveShell shell) {
        this.shell = shell;
        this.thread =
                Thread.ofPlatform()
                        .name("stoker-forecasts")
                        .daemon(true)
                        .priority(Thread.MIN_PRIORITY)
                        .unstarted(this::run);
    }

    /// Starts to estimate.
    public static StartForecasts start(LiveShell shell) {
        StartForecasts forecasts = new StartForecasts(shell);
        forecasts.thread.start();
        return forecasts;
    }

    private void run() {
        Runnable look = new Periodic(this::look);
        try {
            while (!Thread.currentThread().isInterrupted()) {
                long began = System.nanoTime();
                look.run();
                long tookMillis = (System.nanoTime() - began) / 1_000_000;
                Thread.sleep(Math.max(LEAST_PAUSE_MILLIS, REST * tookMillis));
            }
        } catch (InterruptedException stopped) {
            LOG.debug("forecasts were asked to stop");
        }
    }

    private void look() {
        ViewStore views = shell.viewStore();
        long index = views.index();
        // Run times are drawn from what jobs have not passed yet, so a forecast also ages without a
        // command.
        if (!views.ready() || index == seenIndex && shell.now() - madeAt < MAX_AGE_MILLIS) {
            return;
        }
        if (views.takeEstimatesWanted()) {
            neededUntil = shell.now() + READER_MILLIS;
        }
        if (!isNeeded(views, shell.now() < neededUntil)) {
            views.estimated(java.util.Map.of());
            return;
        }
        if (putOff(views.jobs(), shell.now())) {
            return;
        }
        try {
            StateImage image = shell.image().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            views.estimated(JobEnd.forecast(image, views, shell.now(), STEPS).waiting());
            seenIndex = image.appliedIndex();
            madeAt = shell.now();
        } catch (ExecutionException | TimeoutException busy) {
            LOG.debug("no forecast this time: {}", busy.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    public static boolean isNeeded(Views views, boolean hasReader) {
        int size = views.nodes().size();
        int waiting = 0;
        for (JobImage job : views.jobs()) {
            size += job.state().terminal() ? 0 : 1;
            waiting += job.state() == JobState.PENDING ? 1 : 0;
            if (waiting > MOST_WAITING || !hasReader && size > MAX_SIZE_UNREAD) {
                return false;
            }
        }
        return waiting > 0;
    }

    /// The start of a large gang needs the cores, and a forecast would play that start once more.
    private boolean putOff(Collection<JobImage> jobs, long now) {
        if (putOffUntil == 0) {
            putOffUntil = now + MAX_AGE_MILLIS;
        }
        if (now < putOffUntil
                && jobs.stream()
                        .flatMap(job -> job.liveAttempt().stream())
                        .anyMatch(live ->
                                live.startedAt() == 0 && live.workers().size() >= LARGE_GANG)) {
            return true;
        }
        putOffUntil = 0;
        return false;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
