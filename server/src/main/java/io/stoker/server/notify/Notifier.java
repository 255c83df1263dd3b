package io.stoker.server.notify;

import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.PendingNotification;
import io.stoker.model.interactive.Notification;
import io.stoker.server.history.HistoryUnavailableException;
import io.stoker.server.outbound.Outbound;
import io.stoker.server.secret.PrivateNames;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.view.NotifyRules;
import io.stoker.server.view.Views;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends notifications while this controller leads: first those that earlier leaders left in the
/// state, then those of new events. Each user has a queue of their own, so a slow receiver delays
/// only later notifications of the same user.
public final class Notifier implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final int MAX_EVENTS = 100_000;
    private static final int MAX_WAITING_OF_USER = 1_000;
    private static final int MAX_REMOVED_AT_ONCE = 1_000;
    private static final long JOURNAL_TIMEOUT_SECONDS = 3;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final LiveShell shell;
    private final Views views;
    private final Sender sender;
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> finished = new LinkedBlockingQueue<>();
    private final AutoCloseable subscription;
    private final Thread thread;

    // Owned by `thread`.
    private final Map<String, ExecutorService> users = new HashMap<>();
    private boolean stopping;

    // Owned by the brain's thread.
    private long resumedTerm;
    private long resumedIndex;

    private Notifier(LiveShell shell) {
        this.shell = shell;
        this.views = shell.views();
        this.sender = new Sender(shell.notifyRules(), Outbound.ofEnvironment());
        this.thread = Thread.ofVirtual().name("stoker-notify").unstarted(this::dispatch);
        this.subscription = views.subscribe(this::take);
    }

    public static Notifier start(LiveShell shell) {
        Notifier notifier = new Notifier(shell);
        notifier.thread.start();
        shell.tellOfLead(_ -> shell.read(notifier::resume));
        shell.read(notifier::resume);
        return notifier;
    }

    /// After a change of leader, the state replaces what waits here.
    private void resume(ClusterState state) {
        if (resumedTerm == shell.term()) {
            return;
        }
        resumedTerm = shell.term();
        resumedIndex = state.appliedIndex();
        tasks.add(this::cancelDeliveries);
        if (resumedTerm != 0) {
            state.notifications().values().forEach(one -> tasks.add(() -> enqueue(one, true)));
        }
    }

    /// Followers and replays send nothing.
    private void take(Views.Recorded one) {
        if (PendingNotification.covers(one.event())
                && resumedTerm != 0
                && resumedTerm == shell.term()
                && one.index() > resumedIndex
                && tasks.size() < MAX_EVENTS) {
            var pending =
                    PendingNotification.of(one.index(), one.at(), (Event.JobEvent) one.event());
            tasks.add(() -> enqueue(pending, false));
        }
    }

    private void dispatch() {
        try (sender) {
            while (!stopping) {
                tasks.take().run();
            }
            users.values().forEach(ExecutorService::shutdown);
            long until = System.nanoTime() + STOP_TIMEOUT.toNanos();
            for (ExecutorService user : users.values()) {
                user.awaitTermination(until - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
            cancelDeliveries();
            removeFinished();
        } catch (InterruptedException closed) {
            cancelDeliveries();
        }
    }

    private void cancelDeliveries() {
        users.values().forEach(ExecutorService::shutdownNow);
        users.clear();
    }

    /// @param stored whether the state is known to hold it
    private void enqueue(PendingNotification pending, boolean stored) {
        try {
            Optional<JobImage> job = views.anyJob(pending.jobId());
            Optional<Notification> asked =
                    job.flatMap(one -> Notification.of(one.spec(), pending.event()));
            if (asked.isPresent() && !shell.notifyRules().equals(NotifyRules.NONE)) {
                users.computeIfAbsent(job.orElseThrow().spec().user(), _ -> newQueue())
                        .execute(() -> deliver(asked.get(), pending, job.orElseThrow()));
            } else if (stored || asked.isPresent()) {
                finish(pending);
            }
        } catch (RejectedExecutionException full) {
            LOG.warn(
                    "a notification of job {} is dropped: {} of its user are waiting",
                    pending.jobId(),
                    MAX_WAITING_OF_USER);
            finish(pending);
        } catch (HistoryUnavailableException away) {
            LOG.warn("no notification for job {}: {}", pending.jobId(), away.getMessage());
        }
    }

    private static ExecutorService newQueue() {
        return new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING_OF_USER),
                Thread.ofVirtual().factory());
    }

    private void deliver(Notification asked, PendingNotification pending, JobImage job) {
        try {
            Optional<Notification> whole =
                    asked.isMasked()
                            ? shell.cipher().flatMap(cipher -> cipher.unmasked(asked, job.spec()))
                            : Optional.of(asked);
            sender.send(
                    whole.orElse(asked), pending, job, whole.flatMap(_ -> webhookKey(job.spec())));
            finish(pending);
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<String> webhookKey(JobSpec job) {
        String name = PrivateNames.WEBHOOK_KEY;
        return !job.environment().containsKey(name)
                        && job.privateVariables().encrypted().get(name) instanceof String encrypted
                ? shell.cipher().flatMap(cipher -> cipher.decrypted(name, encrypted))
                : Optional.of(job.environment().getOrDefault(name, ""));
    }

    private void finish(PendingNotification pending) {
        finished.add(pending.id());
        tasks.add(this::removeFinished);
    }

    /// One command at a time, so that a burst does not crowd out requests.
    private void removeFinished() {
        while (!finished.isEmpty()) {
            List<String> ids = new ArrayList<>();
            finished.drainTo(ids, MAX_REMOVED_AT_ONCE);
            try {
                shell.propose(at -> new Command.RemoveNotifications(at, ids))
                        .get(JOURNAL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException | InterruptedException failed) {
                // They go with the next command, or the next leader sends them again.
                finished.addAll(ids);
                return;
            }
        }
    }

    /// Waits up to [#STOP_TIMEOUT] for the notifications that are not yet sent. Call it while the
    /// journal is open, or the next leader repeats them.
    @Override
    public void close() {
        try {
            subscription.close();
        } catch (Exception never) {
            throw new IllegalStateException("ending a subscription cannot fail", never);
        }
        tasks.add(() -> stopping = true);
        try {
            thread.join(STOP_TIMEOUT.plusSeconds(JOURNAL_TIMEOUT_SECONDS));
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        }
    }
}
