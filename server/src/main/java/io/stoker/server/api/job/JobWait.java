package io.stoker.server.api.job;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.model.JobState;
import io.stoker.model.access.AccessRole;
import io.stoker.model.image.JobImage;
import io.stoker.model.pending.PendingReason;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.pace.ServedRequest;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import io.stoker.server.wait.Waiters.Change;
import io.stoker.server.wait.Waiters.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// The wait of one request for the job in its path, as [WaitHeaders] describes it. Without the
/// header, or while too many requests wait, it is over from the start.
public final class JobWait implements AutoCloseable {
    private static final long REASON_MILLIS = 1_000;
    private static final int MAX_JOBS = 200;

    /// How long the end of one job waits for those of the next, to be told with them.
    private static final long NEXT_ENDS_MILLIS = 1_000;

    private final Request request;
    private final Views views;
    private final long jobId;
    private final boolean led;
    private final long deadlineNanos;
    private final Optional<Waiter> waiter;
    private long waitedNanos;

    public JobWait(Request request, Views views) {
        this(request, views, JobNumbers.of(request, views));
    }

    /// @param jobId 0 for a request that waits for several jobs
    public JobWait(Request request, Views views, long jobId) {
        this.request = request;
        this.views = views;
        this.led = views.ready();
        long millis = millis(request);
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        this.jobId = jobId;
        Optional<Long> arrayId =
                millis == 0 || jobId == 0
                        ? Optional.empty()
                        : job().spec().task().map(task -> task.arrayId());
        this.waiter = millis == 0 ? Optional.empty() : views.waiters().open();
        subscribe(Change.JOB, jobId);
        // A task that never started ends by an event of its array.
        arrayId.ifPresent(id -> subscribe(Change.JOB, id));
        waiter.ifPresent(one -> request.client().onDisconnect(one::wake));
    }

    /// {@return the route that waits for many jobs}
    static Route endsRoute(Controller controller) {
        return Route.get(
                        "/api/v1/job-ends",
                        "jobs",
                        "Whole jobs in the given order, up to the first that has not ended",
                        request -> ends(request, controller))
                .needs(AccessRole.VIEWER)
                .query("jobs", "string", "up to 200 ids or tasks, such as 12,14_7")
                .fields()
                .lists(Job.class);
    }

    private static Reply ends(Request request, Controller controller) {
        Views views = controller.views();
        String text = request.query().value("jobs").orElse("");
        List<String> names =
                JobNumbers.names(text, MAX_JOBS)
                        .orElseThrow(() ->
                                Problem.parameter(
                                        "jobs",
                                        "expected 1 to %d ids or tasks such as 12,14_7, found '%.200s'"
                                                .formatted(MAX_JOBS, text)));
        try (var wait = new JobWait(request, views, JobNumbers.of(names.getFirst(), views))) {
            List<JobImage> jobs = wait.reachedWith(names.subList(1, names.size()));
            var shape = new JobShape(views, controller.now());
            var rest = new Listing.Rest(Optional.empty(), 0, jobs.size());
            return wait.stamp(
                    Listing.whole(request.query())
                            .envelope("JobList", views.index(), jobs, shape::full, rest));
        }
    }

    /// {@return the job of [#reached], and the next ones while the one before has ended}
    private List<JobImage> reachedWith(List<String> next) {
        List<JobImage> jobs = new ArrayList<>(List.of(reached()));
        long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(NEXT_ENDS_MILLIS);
        try {
            for (int at = 0; at < next.size() && jobs.getLast().state().terminal(); at++) {
                jobs.add(endOf(JobNumbers.of(next.get(at), views), untilNanos));
            }
            return jobs;
        } catch (ProblemException unknown) {
            // The request that begins with it gets the refusal.
            return jobs;
        }
    }

    private JobImage endOf(long id, long untilNanos) {
        subscribe(Change.JOB, id);
        JobImage job = JobNumbers.job(id, views);
        while (!job.state().terminal()
                && untilNanos - System.nanoTime() > 0
                && await(Math.ceilDiv(untilNanos - System.nanoTime(), 1_000_000))) {
            job = JobNumbers.job(id, views);
        }
        return job;
    }

    private static long millis(Request request) {
        String text = request.header(WaitHeaders.MILLIS).orElse("0");
        if (!text.matches("\\d{1,18}")) {
            throw Problem.parameter(
                    WaitHeaders.MILLIS, "expected milliseconds, such as 20000, found " + text);
        }
        return Math.min(Long.parseLong(text), WaitHeaders.MAX_MILLIS);
    }

    /// {@return the job as it is now, and as the caller may see it}
    public JobImage job() {
        return JobNumbers.job(jobId, views);
    }

    /// {@return the job once it has reached what the request waits for, or the wait is over}
    public JobImage reached() {
        String[] asked =
                request.header(WaitHeaders.FOR)
                        .orElse(WaitHeaders.END)
                        .split(WaitHeaders.OR_REASON, 2);
        Predicate<JobImage> goal = goal(asked[0]);
        JobImage job = job();
        String reason = "";
        long sinceNanos = 0;
        while (!job.state().terminal() && !goal.test(job)) {
            // No event says that a reason has changed.
            boolean watches = asked.length == 2 && job.state() == JobState.PENDING;
            String now = watches ? newReason(job, asked[1]) : "";
            if (!now.equals(reason)) {
                reason = now;
                sinceNanos = System.nanoTime();
            }
            boolean lasts =
                    !reason.isEmpty()
                            && System.nanoTime() - sinceNanos >= REASON_MILLIS * 1_000_000;
            if (lasts || !await(watches ? REASON_MILLIS : Long.MAX_VALUE)) {
                break;
            }
            job = job();
        }
        return job;
    }

    /// {@return empty for a known reason} An array is pending for a moment between two tasks, so
    /// the text changes with each task.
    private String newReason(JobImage job, String known) {
        PendingReason reason = Reasons.of(views, job);
        return reason instanceof PendingReason.NotEvaluated || reason.code().equals(known)
                ? ""
                : reason.code() + job.tasks().map(tasks -> tasks.left().size()).orElse(0);
    }

    /// An array has no attempts, and no event says that it runs.
    private static Predicate<JobImage> goal(String text) {
        if (text.equals(WaitHeaders.END)) {
            return _ -> false;
        }
        if (text.equals(WaitHeaders.START)) {
            return job -> job.tasks().isPresent() || job.state() == JobState.RUNNING;
        }
        if (text.matches(WaitHeaders.ATTEMPT + "\\d{1,9}")) {
            int number = Integer.parseInt(text.substring(WaitHeaders.ATTEMPT.length()));
            return job -> job.tasks().isPresent() || job.attemptCount() >= number;
        }
        throw Problem.parameter(
                WaitHeaders.FOR, "expected end, start or attempt=NUMBER, found " + text);
    }

    /// {@return whether the request may wait at all}
    public boolean waits() {
        return waiter.isPresent();
    }

    public void subscribe(Change change, long id) {
        waiter.ifPresent(one -> one.subscribe(change, id));
    }

    /// Waits for a change, at most `maxMillis`.
    ///
    /// @return whether to read again; false once the request is to be answered with what it has
    public boolean await(long maxMillis) {
        long beganNanos = System.nanoTime();
        long leftNanos = deadlineNanos - beganNanos;
        if (waiter.isEmpty() || leftNanos <= 0 || !wanted()) {
            return false;
        }
        ServedRequest.beforeWait();
        try {
            long maxNanos = TimeUnit.MILLISECONDS.toNanos(maxMillis);
            boolean woken = waiter.get().await(Math.min(leftNanos, maxNanos));
            return (woken || maxNanos < leftNanos) && wanted();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            waitedNanos += System.nanoTime() - beganNanos;
        }
    }

    /// A former leader may hear no more events; its request goes to the next one.
    private boolean wanted() {
        return !request.client().isGone() && (views.ready() || !led);
    }

    /// {@return whether the request has asked to wait}
    public boolean asked() {
        return request.header(WaitHeaders.MILLIS).isPresent();
    }

    /// {@return the reply, which says how long it was held}
    public Reply stamp(Reply reply) {
        return asked() && reply instanceof Reply.Full full
                ? full.with(WaitHeaders.WAITED, Long.toString(waitedNanos / 1_000_000))
                : reply;
    }

    @Override
    public void close() {
        waiter.ifPresent(Waiter::close);
    }
}
