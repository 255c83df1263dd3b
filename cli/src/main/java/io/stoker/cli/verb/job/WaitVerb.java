package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Spans;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.JobReads;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.Servers;
import io.stoker.client.StokerClient;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker wait`: waits for the end of jobs.
public final class WaitVerb extends NamedVerb {

    private static final long MAX_TIMEOUT_MILLIS = 365 * 86_400_000L;

    public WaitVerb() {
        super(
                "wait",
                Group.JOBS,
                "Wait for jobs or workflows; exit with the code of the first that did not complete.",
                List.of(
                        "stoker wait 12 13 && stoker cp 12: results",
                        "stoker wait 14_7 --timeout 2h"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB...", JobNames.UNIQUE_HELP + JobNames.RUN_HELP);
        Options.text(
                spec, "TIME", "Exit with 124 after this time; the jobs continue.", "--timeout");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        List<String> ids =
                arguments.names("job", "expected the id of a job; `stoker jobs` lists them");
        long timeoutMillis =
                arguments.text("--timeout").map(WaitVerb::timeoutMillis).orElse(Long.MAX_VALUE);
        long startNanos = System.nanoTime();
        StokerClient client = Servers.client(arguments, session);
        var reconnect = new Reconnect(client, session);
        // A mistyped id fails now, and not after the jobs before it have ended.
        Map<String, Awaited> all = new LinkedHashMap<>();
        Map<String, Supplier<Json>> ends = new HashMap<>();
        var names = new JobNames(client, session);
        var watch = new JobWatch(client, session);
        Map<String, Optional<SubmittedWorkflow>> named = named(names, ids);
        List<String> jobs =
                named.keySet().stream()
                        .filter(id -> Objects.requireNonNull(named.get(id)).isEmpty())
                        .toList();
        var before = new JobReads(client.jobs(), jobs);
        var after = new JobReads(client.jobs(), jobs);
        named.forEach((id, found) -> {
            if (found.orElse(null) instanceof SubmittedWorkflow run) {
                var wait = new WorkflowWait(client, session, Optional.empty());
                boolean ended = run.status() != null && run.status().finishedAt() != null;
                ends.put(id, () -> wait.current(id));
                all.put(
                        id,
                        millis ->
                                within(
                                        ended ? Long.MAX_VALUE : millis,
                                        "workflow " + id,
                                        () -> wait.await(run)));
            } else {
                Job job = reconnect.read(() -> before.get(id)).value();
                ends.put(id, () -> reconnect.read(() -> after.get(id)).json());
                Callable<Job> end = () -> watch.awaitEnd(after, id);
                all.put(
                        id,
                        millis ->
                                exitCode(
                                        watch,
                                        session,
                                        id,
                                        JobStates.ended(job)
                                                ? job
                                                : within(millis, "job " + id, end)));
            }
        });
        int firstFailure = ExitCode.OK;
        for (Map.Entry<String, Awaited> one : all.entrySet()) {
            int code =
                    one.getValue()
                            .exitCode(timeoutMillis - (System.nanoTime() - startNanos) / 1_000_000);
            if (Listing.format(arguments).isDocument()) {
                Listing.printFinal(
                        arguments, session, Objects.requireNonNull(ends.get(one.getKey())).get());
            }
            firstFailure = firstFailure == ExitCode.OK ? code : firstFailure;
        }
        return firstFailure;
    }

    /// {@return the ids of jobs and of workflows' runs, the latter with their run}
    private static Map<String, Optional<SubmittedWorkflow>> named(
            JobNames names, List<String> words) {
        Map<String, Optional<SubmittedWorkflow>> named = new LinkedHashMap<>();
        for (String word : words) {
            if (names.run(word).orElse(null) instanceof String id) {
                named.put(id, Optional.of(names.client().workflows().get(id).value()));
            } else {
                names.all(word, JobNames.Match.UNFINISHED)
                        .forEach(id -> named.put(id, Optional.empty()));
            }
        }
        return named;
    }

    private static int exitCode(JobWatch watch, Session session, String id, Job ended) {
        int code = watch.explainedExitCode(ended);
        if (code == ExitCode.OK) {
            session.say("job %s completed".formatted(id));
        }
        return code;
    }

    private interface Awaited {
        int exitCode(long timeoutMillis) throws IOException;
    }

    /// Polls on another thread, so that the timeout also holds while no controller answers.
    private static <T> T within(long millis, String what, Callable<T> wait) throws IOException {
        var end = new FutureTask<>(wait);
        Thread.ofPlatform().daemon().start(end);
        try {
            return end.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            throw new CliFailure(
                    ExitCode.TIMEOUT,
                    "timed out waiting for %s; it is not cancelled".formatted(what));
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IOException(failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        } finally {
            end.cancel(true);
        }
    }

    private static long timeoutMillis(String text) {
        try {
            long millis = Spans.millis(text);
            if (millis >= 0 && millis <= MAX_TIMEOUT_MILLIS) {
                return millis;
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below.
        }
        throw CliFailure.usage(
                "--timeout: expected a time from 0s to 365d, such as 2h, found " + text);
    }
}
