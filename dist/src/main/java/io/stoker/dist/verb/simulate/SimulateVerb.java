package io.stoker.dist.verb.simulate;

import io.stoker.api.table.CellText;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Spans;
import io.stoker.cli.output.Table;
import io.stoker.simulator.edge.experiment.Experiment;
import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.experiment.Keeping;
import io.stoker.simulator.edge.experiment.Progress;
import io.stoker.simulator.edge.experiment.ProgressListener;
import io.stoker.simulator.edge.experiment.Result;
import io.stoker.simulator.edge.experiment.ResultFiles;
import io.stoker.simulator.edge.experiment.Simulation;
import io.stoker.simulator.edge.plan.PlanSource;
import io.stoker.simulator.edge.plan.StallFit;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.plan.BackTest;
import io.stoker.simulator.plan.Plain;
import io.stoker.spec.json.JsonReader;
import io.stoker.spec.json.YamlWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker simulate`: the same brain over virtual time.
public final class SimulateVerb extends NamedVerb {
    private static final int BAR_CELLS = 24;
    private static final List<String> SHOWN =
            List.of(
                    "jobsSubmitted",
                    "jobsCompleted",
                    "jobsUnplaced",
                    "placements",
                    "makespanSeconds",
                    "waitSeconds.mean",
                    "waitSeconds.p90",
                    "waitSeconds.p95",
                    "jctSeconds.mean",
                    "jctSeconds.p90",
                    "gpuAllocatedRatio",
                    "gpuFragmentedRatio",
                    "nodeLoadVariance",
                    "goodputRatio",
                    "usefulTimeRatio",
                    "jainIndex",
                    "deadlineMissRatio",
                    "restarts",
                    "replacements",
                    "preemptions",
                    "migrations",
                    "nodeDownRatio",
                    "energyKwh",
                    "costDollars",
                    "carbonKg",
                    "eventsPerSecond",
                    "wallSeconds",
                    "invariantViolations",
                    "totalEnergyKwh",
                    "idleGpuHours",
                    "jobsReclaimed");

    public SimulateVerb() {
        super(
                "simulate",
                Group.WHAT_IF,
                "Run an experiment over virtual time: same file and seed, same result.",
                List.of(
                        "stoker simulate experiment.yaml",
                        "stoker simulate experiment.yaml --set place=spread --seed 7",
                        "stoker simulate experiment.yaml --out results -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "FILE", "The experiment (YAML).");
        Options.texts(spec, "KEY=VALUE", "Change one key, such as workload.inflate=1.3.", "--set");
        Options.text(spec, "N", "Another seed.", "--seed");
        Options.text(
                spec,
                "DIR",
                "Write report.html there, and the numbers behind it: JSON, CSV, all events.",
                "--out");
        Options.text(
                spec,
                "TIME",
                "Save the simulation to --out at this wall-clock interval, such as 5m.",
                "--checkpoint-every");
        Options.flag(spec, "Resume the interrupted run in --out.", "--resume");
        Options.flag(
                spec, "Print a hash of the last state, as --out does, to compare runs.", "--hash");
        declareFit(spec);
        Options.output(spec);
        Options.flag(spec, "No progress bar.", "-q", "--quiet");
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String file = arguments.only("experiment file");
        Map<String, String> overrides = pairs(arguments.texts("--set"), "--set");
        arguments
                .whole("--seed", Long.MIN_VALUE, Long.MAX_VALUE)
                .ifPresent(seed -> overrides.put("seed", Long.toString(seed)));
        try (Interruption interruption = new Interruption()) {
            Experiment experiment =
                    fitted(
                                    PlanSource.ofExperiment(traces(session), session.path(file))
                                            .with(overrides),
                                    arguments,
                                    interruption,
                                    session)
                            .load();
            boolean bar = session.terminal().errInteractive() && !arguments.has("-q");
            ProgressListener listener = watching(bar, interruption, session);
            Optional<Path> out = arguments.text("--out").map(session::path);
            Keeping keeping = keeping(arguments);
            Result result =
                    out.map(folder -> Simulation.record(experiment, listener, folder, keeping))
                            .orElseGet(() ->
                                    arguments.has("--hash")
                                            ? Simulation.run(experiment, listener)
                                            : Simulation.measure(experiment, listener));
            if (bar) {
                session.rawErr().print("\r\u001b[K");
            }
            print(result, Listing.format(arguments), session);
            out.ifPresent(folder -> session.say("report: " + folder.resolve("report.html")));
            session.out().flush();
            if (result.interrupted()) {
                return ExitCode.INTERRUPTED;
            }
            return result.measures().violations().isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
        } catch (ExperimentException | TraceException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    static void declareFit(CommandSpec spec) {
        Options.flag(
                spec,
                "Replay the trace's stalls, from the length that fits its first half best.",
                "--fit-stalls");
    }

    static PlanSource fitted(
            PlanSource source, Arguments arguments, Interruption interruption, Session session) {
        if (!arguments.has("--fit-stalls")) {
            return source;
        }
        Map<String, String> setting = StallFit.of(source, watching(false, interruption, session));
        session.say(
                "note: fitted on the first half of the trace: --set " + Plain.settings(setting));
        return source.with(setting);
    }

    /// Prints a table whose first column names the rows.
    static void table(List<String> headings, List<List<String>> rows, Session session) {
        var table =
                new Table(
                        Stream.concat(
                                        Stream.of(Table.Heading.left(headings.getFirst())),
                                        headings.stream().skip(1).map(Table.Heading::right))
                                .toList());
        rows.forEach(table::row);
        table.print(session.out(), session.ink(), 0);
    }

    private static void backTest(BackTest test, boolean all, Session session) {
        session.out().println("Back-test: " + test.verdict() + ".");
        table(
                BackTest.HEADINGS,
                Stream.of(
                                List.of(test.overall()),
                                test.byHalf(),
                                test.bySize(),
                                test.byQueue(),
                                test.byWeek())
                        .limit(all ? Long.MAX_VALUE : 2)
                        .flatMap(List::stream)
                        .map(BackTest.Line::cells)
                        .toList(),
                session);
    }

    private static Keeping keeping(Arguments arguments) {
        Optional<String> every = arguments.text("--checkpoint-every");
        if ((every.isPresent() || arguments.has("--resume")) && !arguments.has("--out")) {
            throw CliFailure.usage("--checkpoint-every and --resume need --out DIR");
        }
        try {
            long millis = every.map(Spans::millis).orElse(0L);
            if (every.isPresent() && millis < 1) {
                throw CliFailure.usage(
                        "--checkpoint-every: expected more than 0, found " + every.get());
            }
            return new Keeping(millis, arguments.has("--resume"));
        } catch (IllegalArgumentException notATime) {
            throw CliFailure.usage("--checkpoint-every: " + notATime.getMessage());
        }
    }

    static TraceFolder traces(Session session) {
        Optional<String> named =
                Optional.ofNullable(session.environment().get(TraceFolder.VARIABLE))
                        .filter(name -> !name.isEmpty());
        return new TraceFolder(named, session.workingDirectory());
    }

    static Map<String, String> pairs(List<String> words, String option) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals < 1) {
                throw CliFailure.usage("%s: expected KEY=VALUE, found %s".formatted(option, word));
            }
            pairs.put(word.substring(0, equals), word.substring(equals + 1));
        }
        return pairs;
    }

    private static ProgressListener watching(
            boolean bar, Interruption interruption, Session session) {
        return new ProgressListener() {
            @Override
            public void progressed(Progress progress) {
                if (bar) {
                    session.rawErr().print("\r\u001b[K" + line(progress));
                }
            }

            @Override
            public boolean endsNow() {
                return interruption.asked();
            }
        };
    }

    /// {@return a bar and a percentage}
    static String bar(double doneRatio) {
        int full = (int) Math.round(BAR_CELLS * Math.clamp(doneRatio, 0, 1));
        return "[%s%s] %3.0f%%"
                .formatted("#".repeat(full), "-".repeat(BAR_CELLS - full), doneRatio * 100);
    }

    /// {@return the time left as people read it}
    static String left(OptionalDouble seconds) {
        return seconds.isPresent() ? CellText.age((long) Math.ceil(seconds.getAsDouble())) : "-";
    }

    /// {@return a line with bar, simulated time, speed and time left}
    static String line(Progress progress) {
        return "%s  %s simulated, %.0fx, %d of %d jobs, ETA %s"
                .formatted(
                        bar(progress.doneRatio()),
                        CellText.clock((long) progress.simulatedSeconds()),
                        progress.speed(),
                        progress.jobsArrived(),
                        progress.jobsTotal(),
                        left(progress.etaSeconds()));
    }

    private static void print(Result result, OutputFormat format, Session session) {
        switch (format) {
            case JSON -> session.out().println(ResultFiles.json(result));
            case YAML ->
                    session.out()
                            .print(YamlWriter.write(JsonReader.read(ResultFiles.json(result))));
            case JSONL ->
                    session.out()
                            .println(
                                    io.stoker.spec.json.JsonWriter.line(
                                            JsonReader.read(ResultFiles.json(result))));
            case TABLE, WIDE, NAME, CSV -> table(result, format == OutputFormat.WIDE, session);
        }
    }

    private static void table(Result result, boolean all, Session session) {
        session.out()
                .println(
                        session.ink().bold(result.experiment())
                                + "  seed "
                                + result.seed()
                                + ("  " + result.stateLabel()).stripTrailing());
        Optional<BackTest> backTest = result.backTest();
        backTest.ifPresent(test -> session.out().println(test.ranges()));
        result.numbers()
                .forEach((name, value) -> {
                    if (value.isPresent()
                            && (all
                                    || SHOWN.contains(name)
                                    || name.startsWith("pools.")
                                    || name.startsWith("services.")
                                            && !name.matches(".*\\.(mean|p90)"))) {
                        session.out()
                                .printf(
                                        name.matches("(services|pools)\\..*")
                                                ? "  %-42s %s%n"
                                                : "  %-22s %s%n",
                                        name,
                                        number(value.getAsDouble()));
                    }
                });
        backTest.ifPresent(test -> backTest(test, all, session));
        session.out().flush();
        if (result.horizonReached()) {
            session.say("note: the run reached its horizon with jobs unfinished");
        }
        result.notices().forEach(notice -> session.say("note: " + notice));
        for (String violation : result.measures().violations()) {
            session.say(session.errInk().red("violation: ") + violation);
        }
    }

    /// {@return a number as people read it: whole, or with four significant digits}
    static String number(double value) {
        if (value == Math.rint(value) && Math.abs(value) < 1e15) {
            return Long.toString((long) value);
        }
        return Math.abs(value) >= 1_000
                ? String.format(Locale.ROOT, "%.0f", value)
                : String.format(Locale.ROOT, "%.4g", value);
    }
}
