package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Reconnect;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Prints a job's log as it grows, attempt after attempt, until the job has ended.
final class LogFollower {
    private static final int FINAL_LOOKS = 3;
    private final StokerClient client;
    private final Session session;
    private final JobWatch watch;
    private final Reconnect reconnect;

    LogFollower(StokerClient client, Session session) {
        this(new Reconnect(client, session), session);
    }

    LogFollower(Reconnect reconnect, Session session) {
        this.reconnect = reconnect;
        this.client = reconnect.client();
        this.session = session;
        this.watch = new JobWatch(client, session);
    }

    /// A log that cannot be read for a moment must not hide how its job ends.
    private boolean next(LinePages pages, boolean follow) {
        try {
            return reconnect.read(() -> pages.next(follow));
        } catch (ClientException failure) {
            if (failure.kind() == ClientException.Kind.NOT_FOUND
                    || failure.kind() == ClientException.Kind.FAILED) {
                return false;
            }
            throw failure;
        }
    }

    /// Follows a service's replicas, also later ones, until the service is deleted.
    void followService(String name, LineChoice choice) throws IOException {
        Map<String, Long> attempts = new HashMap<>();
        Map<String, LinePages> open = new LinkedHashMap<>();
        boolean exists = true;
        while (exists && !session.out().checkError()) {
            exists = reconnect.read(() -> JobNames.exists(() -> client.services().get(name)));
            printNew(
                    reconnect.read(() -> LogSource.replicas(client, name)), choice, attempts, open);
            watch.pause();
        }
    }

    /// A log is read to its end once its attempt is over, and then no more.
    private void printNew(
            List<LogSource> sources,
            LineChoice choice,
            Map<String, Long> attempts,
            Map<String, LinePages> open) {
        Set<String> gone = new LinkedHashSet<>(open.keySet());
        for (LogSource source : sources) {
            String id = source.id();
            gone.remove(id);
            if (source.attempt() > attempts.getOrDefault(id, 0L)) {
                attempts.put(id, source.attempt());
                var pages = new LinePages(client, session, id, source.attempt(), choice);
                drain(open.put(id, pages.labelled(source.kind())), false);
            }
            drain(source.runs() ? open.get(id) : open.remove(id), source.runs());
        }
        gone.forEach(id -> drain(open.remove(id), false));
    }

    private int followTasks(String id, LineChoice choice) throws IOException {
        Map<String, Long> attempts = new HashMap<>();
        Map<String, LinePages> open = new LinkedHashMap<>();
        while (!session.out().checkError()) {
            Job array = reconnect.read(() -> client.jobs().get(id)).value();
            printNew(reconnect.read(() -> LogSource.tasks(client, id)), choice, attempts, open);
            if (JobWatch.ended(array)) {
                session.out().flush();
                return watch.exitCode(array);
            }
            watch.pause();
        }
        return ExitCode.OK;
    }

    private void drain(@Nullable LinePages pages, boolean follow) {
        while (pages != null && next(pages, follow)) {
            watch.quicken();
            if (follow) {
                return; // A task that prints without pause must not hide the others.
            }
        }
    }

    /// Follows all ranks.
    ///
    /// @return the exit code for the job's end
    int follow(String id) throws IOException {
        return follow(id, LineChoice.ALL);
    }

    /// Follows the lines that are wanted.
    ///
    /// @return the exit code for the job's end
    int follow(String id, LineChoice choice) throws IOException {
        long attempt = 0;
        int quietLooks = 0;
        Optional<LinePages> pages = Optional.empty();
        while (true) {
            Job job = reconnect.read(() -> client.jobs().get(id)).value();
            if (job.status().tasks() != null) {
                return followTasks(id, choice);
            }
            long newest = job.status().attempt();
            boolean ended = JobWatch.ended(job);
            // What an earlier attempt left without an end gets none.
            boolean lineMayEnd = !ended && newest == attempt;
            boolean moved = pages.isPresent() && next(pages.get(), lineMayEnd);
            if (!moved && newest > attempt) {
                pages.ifPresent(LinePages::finishLine);
                if (attempt > 0) {
                    session.say("-- attempt %d begins --".formatted(newest));
                }
                LineChoice all =
                        new LineChoice(
                                choice.ranks(), 0, choice.since(), choice.pattern(), choice.form());
                pages =
                        Optional.of(
                                new LinePages(
                                        client, session, id, newest, attempt == 0 ? choice : all));
                attempt = newest;
                quietLooks = 0;
                continue;
            }
            if (session.out().checkError()) {
                // Whoever read this has seen enough: `stoker logs 12 -f | grep -m1 ready`.
                return ExitCode.OK;
            }
            if (moved) {
                watch.quicken();
                quietLooks = 0;
                continue;
            }
            if (ended && (attempt == 0 || ++quietLooks >= FINAL_LOOKS)) {
                pages.ifPresent(LinePages::finishLine);
                session.out().flush();
                return watch.exitCode(job);
            }
            watch.pause();
        }
    }
}
