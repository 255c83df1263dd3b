package io.stoker.server.api.log;

import io.stoker.api.ApiVersion;
import io.stoker.api.job.LogLines;
import io.stoker.api.stream.LogPages;
import io.stoker.model.ArrayTask;
import io.stoker.model.image.JobImage;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.view.Views;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// One request for the logs of many jobs. It asks the nodes for the next jobs' lines while it waits
/// for those of the first.
final class SetRead {
    private static final int MAX_BYTES = 2 * PageRead.PAGE_BYTES;
    private static final int MAX_PAGES = 5_000;

    private record Started(JobSet.Member member, LineReads.Begun page) {}

    private final LineReads lines;
    private final Request request;
    private final JobSet jobs;
    private final long attempt;
    private final int maxWorkers;
    private final long beganNanos = System.nanoTime();
    private final ArrayDeque<Started> started = new ArrayDeque<>();
    private final List<LogPages.JobPage> items = new ArrayList<>();
    private int workers;
    private boolean refused;

    SetRead(LineReads lines, Request request, Views views) {
        Request.Query query = request.query();
        this.lines = lines;
        this.request = request;
        this.jobs = new JobSet(query, views);
        this.attempt = Math.max(1, query.number("attempt").orElse(1L));
        // A search or a tail reads megabytes on its node, and many at once would time out.
        boolean costly = query.value("grep").isPresent() || query.value("tail").isPresent();
        this.maxWorkers = costly ? 1 : LineReads.MOST_RANKS;
    }

    Reply reply() {
        List<WorkerLines.Line> read = new ArrayList<>();
        long bytes = 0;
        while (bytes < MAX_BYTES && startMore()) {
            Started next = started.remove();
            workers -= next.page().workers();
            int before = read.size();
            LogLines page = next.page().finish(read);
            bytes += PageRead.bytes(read.subList(before, read.size()));
            String task = next.member().job().spec().task().map(ArrayTask::text).orElse(null);
            items.add(new LogPages.JobPage(next.member().named(), task, page));
        }
        String cursor =
                started.isEmpty()
                        ? jobs.hasMore() ? jobs.cursor() : null
                        : started.element().member().cursor();
        Long unfinished = cursor == null ? jobs.unfinished() : null;
        return LineReads.reply(
                request, new LogPages(ApiVersion.V1, "LogPages", items, cursor, unfinished), read);
    }

    /// {@return whether any job's lines are on their way}
    private boolean startMore() {
        try {
            while (!refused && workers < maxWorkers && jobs.hasMore() && !isFull()) {
                jobs.peek().ifPresent(this::start);
            }
        } catch (ProblemException | NotAllowedException refusal) {
            if (items.isEmpty() && started.isEmpty()) {
                throw refusal;
            }
            // The jobs before it are shown, and the request with the cursor gets the refusal.
            refused = true;
        }
        return !started.isEmpty();
    }

    private boolean isFull() {
        return items.size() + started.size() >= MAX_PAGES
                || System.nanoTime() - beganNanos > PageRead.FILL_NANOS;
    }

    private void start(JobSet.Member member) {
        JobImage job = member.job();
        JobSet.Place place = member.place();
        if (place.attempt().isPresent() || job.attemptCount() >= attempt) {
            Request.Query query = request.query();
            LogReads.attempt(
                            place.attempt().or(() -> query.number("attempt")),
                            query.number("epoch"),
                            job)
                    .map(one -> lines.begin(request, job, one, place.cursor()))
                    .ifPresent(page -> {
                        started.add(new Started(member, page));
                        workers += page.workers();
                    });
        }
        jobs.pass();
    }
}
