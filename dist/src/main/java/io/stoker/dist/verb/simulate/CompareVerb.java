package io.stoker.dist.verb.simulate;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.simulator.edge.experiment.Comparison;
import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.experiment.MeasureNames;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.report.MeanOverRuns;
import io.stoker.spec.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker compare`: the same experiment under several settings and seeds, side by side.
public final class CompareVerb extends NamedVerb {
    private static final int MAX_SEEDS = 1_000;
    private static final int MAX_RUNS = 10_000;
    private static final List<String> MEASURES =
            List.of(
                    "waitSeconds.mean",
                    "waitSeconds.p90",
                    "jctSeconds.mean",
                    "makespanSeconds",
                    "gpuAllocatedRatio",
                    "gpuFragmentedRatio",
                    "nodeLoadVariance",
                    "deadlineMissRatio");

    private static final Pattern SERVICE_MEASURES =
            Pattern.compile(
                    "services\\.[^.]+\\.(gpuHours|lateWindows|reactiveScaleUps|latencySeconds\\.p99|cacheHitRatio|busiestReplicaRatio)");

    public CompareVerb() {
        super(
                "compare",
                Group.WHAT_IF,
                "Compare an experiment across settings and seeds, with 95 % intervals.",
                List.of(
                        "stoker compare experiment.yaml --vary order=fifo,priority --seeds 1..10",
                        "stoker compare experiment.yaml --vary place=best-fit,spread --vary workload.inflate=1,1.3",
                        "stoker compare experiment.yaml --vary order=fifo,priority --measure waitSecondsByPriority.high.mean"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "FILE", "The experiment (YAML).");
        Options.texts(spec, "KEY=A,B", "Values to try; several make a grid.", "--vary");
        Options.text(spec, "A..B", "Seeds, such as 1..10 or 1,5,9 (default 1..5).", "--seeds");
        Options.texts(spec, "KEY=VALUE", "Change one key of every run.", "--set");
        Options.texts(spec, "NAME", "Metrics to show, by their names in the JSON.", "--measure");
        Options.text(spec, "N", "Parallel runs (default: the number of cores).", "--threads");
        Options.output(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String file = arguments.only("experiment file");
        Map<String, List<String>> vary = new LinkedHashMap<>();
        SimulateVerb.pairs(arguments.texts("--vary"), "--vary")
                .forEach((key, values) -> vary.put(key, List.of(values.split(","))));
        List<Long> seeds = seeds(arguments.text("--seeds").orElse("1..5"));
        int cores = Runtime.getRuntime().availableProcessors();
        int threads = arguments.whole("--threads", 1, 1_024).orElse((long) cores).intValue();
        long runs =
                seeds.size()
                        * vary.values().stream().mapToLong(List::size).reduce(1, (a, b) -> a * b);
        if (runs > MAX_RUNS) {
            throw CliFailure.usage(
                    "compare: expected at most %d runs, found %d".formatted(MAX_RUNS, runs));
        }
        boolean bar = session.terminal().errInteractive();
        try (Interruption interruption = new Interruption()) {
            List<String> named =
                    arguments.texts("--measure").stream()
                            .flatMap(text -> Stream.of(text.split(",")))
                            .map(String::strip)
                            .toList();
            named.forEach(measure -> MeasureNames.requirePossible("--measure", measure));
            List<Comparison.Row> rows =
                    new Comparison(
                                    new Experiments(SimulateVerb.traces(session)),
                                    !Listing.format(arguments).forPeople())
                            .run(
                                    session.path(file),
                                    SimulateVerb.pairs(arguments.texts("--set"), "--set"),
                                    vary,
                                    seeds,
                                    threads,
                                    watching("", bar, interruption, session));
            if (bar) {
                session.rawErr().print("\r\u001b[K");
            }
            if (interruption.asked()) {
                session.say("note: interrupted: only finished runs are shown");
                if (rows.isEmpty()) {
                    return ExitCode.INTERRUPTED;
                }
            }
            List<String> known =
                    rows.stream().flatMap(row -> row.cells().keySet().stream()).distinct().toList();
            named.forEach(measure -> MeasureNames.require("--measure", measure, known));
            print(rows, vary, named.isEmpty() ? usual(rows.getFirst()) : named, arguments, session);
            session.out().flush();
            notices(rows).forEach(notice -> session.say("note: " + notice));
            return interruption.asked() ? ExitCode.INTERRUPTED : ExitCode.OK;
        } catch (ExperimentException | TraceException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /// {@return what all rows have in common, then the rest behind the settings of its row}
    private static List<String> notices(List<Comparison.Row> rows) {
        List<String> common = new ArrayList<>(rows.getFirst().notices());
        rows.forEach(row -> common.retainAll(row.notices()));
        List<String> all = new ArrayList<>(common);
        for (Comparison.Row row : rows) {
            row.notices().stream()
                    .filter(notice -> !common.contains(notice))
                    .forEach(notice -> all.add(Plain.settings(row.settings()) + ": " + notice));
        }
        return all;
    }

    /// {@return the measures that are shown unless others are named}
    private static List<String> usual(Comparison.Row row) {
        return Stream.concat(
                        ofWork(row).stream(),
                        row.cells().keySet().stream()
                                .filter(name -> name.matches("pools\\..*\\.nodeHours")))
                .toList();
    }

    private static List<String> ofWork(Comparison.Row row) {
        List<String> services =
                row.cells().entrySet().stream()
                        .filter(cell -> cell.getValue().runs() > 0)
                        .map(Map.Entry::getKey)
                        .filter(name -> SERVICE_MEASURES.matcher(name).matches())
                        .toList();
        if (services.isEmpty()) {
            return Stream.concat(
                            MEASURES.stream(),
                            Stream.of("recordedWaitSeconds.mean").filter(row.cells()::containsKey))
                    .toList();
        }
        boolean jobs =
                row.cells().get("jctSeconds.mean") instanceof MeanOverRuns cell && cell.runs() > 0;
        return Stream.concat(
                        services.stream(),
                        jobs ? Stream.of("jctSeconds.mean", "preemptions") : Stream.empty())
                .toList();
    }

    /// @param label stands before the bar
    static Comparison.Watcher watching(
            String label, boolean bar, Interruption interruption, Session session) {
        return new Comparison.Watcher() {
            @Override
            public void progressed(Comparison.Standing standing) {
                if (bar) {
                    session.rawErr().print("\r\u001b[K" + label + line(standing));
                }
            }

            @Override
            public boolean endsNow() {
                return interruption.asked();
            }
        };
    }

    /// {@return a line with bar, runs, speed and time left}
    static String line(Comparison.Standing standing) {
        return "%s  %d of %d runs, %.0fx, ETA %s"
                .formatted(
                        SimulateVerb.bar(standing.doneRatio()),
                        standing.ended(),
                        standing.runs(),
                        standing.simulatedSeconds() / Math.max(0.001, standing.wallSeconds()),
                        SimulateVerb.left(standing.etaSeconds()));
    }

    static List<Long> seeds(String text) {
        try {
            int dots = text.indexOf("..");
            if (dots > 0) {
                long first = Long.parseLong(text.substring(0, dots));
                long last = Long.parseLong(text.substring(dots + 2));
                if (last >= first && last - first < MAX_SEEDS) {
                    return LongStream.rangeClosed(first, last).boxed().toList();
                }
            } else {
                List<Long> seeds = new ArrayList<>();
                for (String part : text.split(",")) {
                    seeds.add(Long.parseLong(part.strip()));
                }
                if (seeds.size() <= MAX_SEEDS) {
                    return seeds;
                }
            }
        } catch (NumberFormatException notANumber) {
            // answered below
        }
        throw CliFailure.usage(
                "--seeds: expected 1..10 or 1,5,9 with at most %d seeds, found %s"
                        .formatted(MAX_SEEDS, text));
    }

    private static void print(
            List<Comparison.Row> rows,
            Map<String, List<String>> vary,
            List<String> measures,
            Arguments arguments,
            Session session) {
        List<Listing.Column<Json>> columns = new ArrayList<>();
        for (String key : vary.keySet()) {
            columns.add(
                    Listing.Column.left(
                            key,
                            row ->
                                    row.at("settings")
                                            .fields()
                                            .getOrDefault(key, Json.NULL)
                                            .text()));
        }
        for (String measure : measures) {
            columns.add(Listing.Column.right(measure, row -> cell(row, measure)));
        }
        List<Json> items = rows.stream().map(CompareVerb::json).toList();
        Json whole = new Json.Obj(Map.of("rows", new Json.Arr(items)));
        new Listing<Json>("row", row -> row.at("settings").fields().toString(), columns)
                .print(session, Listing.format(arguments), whole, items);
    }

    private static String cell(Json row, String measure) {
        Json cell = row.at("measures").fields().getOrDefault(measure, Json.NULL);
        if (cell.at("runs").whole() == 0) {
            return "";
        }
        String mean = SimulateVerb.number(cell.at("mean").number());
        double half = cell.at("halfWidth").number();
        return half == 0 ? mean : mean + " ±" + SimulateVerb.number(half);
    }

    private static Json json(Comparison.Row row) {
        Map<String, Json> settings = new LinkedHashMap<>();
        row.settings().forEach((key, value) -> settings.put(key, Json.of(value)));
        Map<String, Json> measures = new LinkedHashMap<>();
        row.cells()
                .forEach((name, cell) -> {
                    Map<String, Json> members = new LinkedHashMap<>();
                    members.put("runs", Json.of(cell.runs()));
                    members.put("mean", new Json.Num(Double.toString(cell.mean())));
                    members.put("halfWidth", new Json.Num(Double.toString(cell.halfWidth())));
                    measures.put(name, new Json.Obj(members));
                });
        Map<String, Json> members = new LinkedHashMap<>();
        members.put("settings", new Json.Obj(settings));
        members.put("measures", new Json.Obj(measures));
        members.put("notices", new Json.Arr(row.notices().stream().map(Json::of).toList()));
        members.put("stateHashes", new Json.Arr(row.stateHashes().stream().map(Json::of).toList()));
        return new Json.Obj(members);
    }
}
