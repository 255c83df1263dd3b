package io.stoker.cli.verb.attach;

import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Table;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.client.RecordJson;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.Frames;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker stacks`: where each rank of a running job stands.
public final class StacksVerb extends NamedVerb {
    private static final int MAX_CALLS_AT_ONCE = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// @param rank a process's own, or else its worker's
    /// @param pid 0 where the worker has no process to show
    /// @param lines its stack, or why there is none
    private record Found(String rank, String node, long pid, List<String> lines) {
        /// {@return its stack without folders} Each worker has its own copy of an upload.
        List<String> calls() {
            return lines.stream().map(line -> line.replaceFirst("^File \".*/", "File \"")).toList();
        }
    }

    public StacksVerb() {
        super(
                "stacks",
                Group.JOBS,
                "Show each rank's Python stack, equal ones together; the job goes on.",
                List.of("stoker stacks 12", "stoker stacks 12_3 -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", "A running job's id or name.");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        StokerClient client = Servers.client(arguments, session);
        String id =
                new JobNames(client, session)
                        .one(arguments.only("job id or name"), JobNames.Match.UNFINISHED);
        List<JobStatus.Worker> workers =
                Cells.items(client.jobs().get(id).value().status().workers()).stream()
                        .filter(one -> one.member() && one.state().equals("RUNNING"))
                        .toList();
        if (workers.isEmpty()) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    "job %s has no running worker; of an array, name one task".formatted(id));
        }
        Map<List<String>, List<Found>> byStack =
                workers.stream()
                        .gather(
                                Gatherers.mapConcurrent(
                                        MAX_CALLS_AT_ONCE, worker -> ask(client, id, worker)))
                        .flatMap(List::stream)
                        .collect(
                                Collectors.groupingBy(
                                        Found::calls, LinkedHashMap::new, Collectors.toList()));
        // The rank that differs comes first.
        List<List<Found>> groups =
                byStack.values().stream().sorted(Comparator.comparingInt(List::size)).toList();
        Listing.printDocument(
                session,
                Listing.format(arguments),
                json(groups),
                () -> groups.forEach(group -> print(group, session)));
        return ExitCode.OK;
    }

    /// A node that does not answer may be the cause of a hang, so it is shown like a stack.
    private static List<Found> ask(StokerClient client, String job, JobStatus.Worker worker) {
        String rank = Integer.toString(worker.rank());
        Function<String, List<Found>> without =
                why -> List.of(new Found(rank, worker.node(), 0, List.of(why)));
        try (Frames frames = client.jobs().tunnel(job, "stacks", Query.NONE.with("rank", rank))) {
            frames.closeAfter(TIMEOUT);
            var found = new ArrayList<Found>();
            for (Frames.Frame frame = frames.read();
                    frame.type() != Frames.Type.EXIT;
                    frame = frames.read()) {
                if (frame.type() != Frames.Type.DATA) {
                    return without.apply(frame.text());
                }
                List<String> words = frame.words();
                // The first line is a heading.
                List<String> lines = words.getLast().lines().skip(1).map(String::strip).toList();
                found.add(
                        new Found(
                                words.getFirst().isEmpty() ? rank : words.getFirst(),
                                worker.node(),
                                Long.parseLong(words.get(1)),
                                lines.isEmpty()
                                        ? List.of(
                                                "no answer; the process is stopped, or waits in the kernel")
                                        : lines));
            }
            return found.isEmpty()
                    ? without.apply("no Python process that has run Stoker's sitecustomize")
                    : found;
        } catch (IOException lost) {
            return without.apply("the node did not answer");
        } catch (ClientException refused) {
            if (refused.kind() == ClientException.Kind.NOT_ALLOWED) {
                throw refused;
            }
            return without.apply(String.valueOf(refused.getMessage()));
        }
    }

    private static void print(List<Found> group, Session session) {
        Found first = group.getFirst();
        List<String> ranks = group.stream().map(Found::rank).distinct().toList();
        session.out()
                .println(
                        Table.printable(
                                group.size() == 1
                                        ? "rank %s on %s%s"
                                                .formatted(
                                                        first.rank(),
                                                        first.node(),
                                                        first.pid() == 0
                                                                ? ""
                                                                : ", pid " + first.pid())
                                        : "%s %s (%d processes)"
                                                .formatted(
                                                        ranks.size() == 1 ? "rank" : "ranks",
                                                        ranges(ranks),
                                                        group.size())));
        first.lines().forEach(line -> session.out().println("  " + Table.printable(line)));
    }

    /// {@return such as `0-2,4`}
    private static String ranges(List<String> ranks) {
        var parts = new ArrayList<String>();
        for (int from = 0, to = 0; from < ranks.size(); from = ++to) {
            while (to + 1 < ranks.size()
                    && ranks.get(to).matches("\\d{1,9}")
                    && ranks.get(to + 1)
                            .equals(Integer.toString(Integer.parseInt(ranks.get(to)) + 1))) {
                to++;
            }
            parts.add(from == to ? ranks.get(from) : ranks.get(from) + "-" + ranks.get(to));
        }
        return String.join(",", parts);
    }

    private static Json json(List<List<Found>> groups) {
        return RecordJson.write(
                new Stacks(
                        groups.stream()
                                .map(group ->
                                        new Stacks.Equal(
                                                group.getFirst().lines(),
                                                group.stream()
                                                        .map(one ->
                                                                new Stacks.Process(
                                                                        one.rank(),
                                                                        one.node(),
                                                                        one.pid()))
                                                        .toList()))
                                .toList()));
    }

    public record Stacks(List<Equal> groups) {
        public record Equal(List<String> stack, List<Process> processes) {}

        public record Process(String rank, String node, long pid) {}
    }
}
