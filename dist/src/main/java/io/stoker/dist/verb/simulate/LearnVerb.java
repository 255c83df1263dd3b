package io.stoker.dist.verb.simulate;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.model.edge.AtomicFile;
import io.stoker.simulator.edge.experiment.Experiment;
import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.learn.Trainer;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.learn.Training;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker learn`: trains the order `learned` in the simulator and writes its weights.
public final class LearnVerb extends NamedVerb {
    private static final long DEFAULT_EPISODES = 1_000;
    private static final long MAX_EPISODES = 1_000_000;
    private static final String DEFAULT_RATE = "0.0003";
    private static final double MAX_RATE = 100;
    private static final int MAX_EXPERIMENTS = 100;

    public LearnVerb() {
        super(
                "learn",
                Group.DEVELOPMENT,
                "Train the order `learned` on an experiment by deep Q-learning; write its weights.",
                List.of(
                        "stoker learn experiment.yaml --out ours.weights",
                        "stoker learn quiet.yaml busy.yaml --episodes 2000 --out ours.weights"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "FILE...", "The experiment (YAML); several take turns.");
        Options.text(spec, "FILE", "Output file for the weights.", "--out");
        Options.texts(spec, "KEY=VALUE", "Change one key of every experiment.", "--set");
        Options.text(
                spec, "N", "Runs of up to 1,500 jobs to learn from (default 1000).", "--episodes");
        Options.text(spec, "N", "Seed of the training (default: the experiment's).", "--seed");
        Options.text(spec, "RATE", "Step size at the start (default 0.0003).", "--learning-rate");
        Options.text(
                spec,
                "N",
                "Parallel runs (default: the number of cores); does not affect the weights.",
                "--threads");
    }

    @Override
    public int run(Arguments arguments, Session session) {
        int files = arguments.positionals().size();
        if (files < 1 || files > MAX_EXPERIMENTS) {
            throw CliFailure.usage(
                    "expected 1 to %d experiment files, found %d"
                            .formatted(MAX_EXPERIMENTS, files));
        }
        Path out = out(arguments, session);
        int episodes =
                arguments.whole("--episodes", 1, MAX_EPISODES).orElse(DEFAULT_EPISODES).intValue();
        long cores = Runtime.getRuntime().availableProcessors();
        int threads = arguments.whole("--threads", 1, 1_024).orElse(cores).intValue();
        double rate = rate(arguments.text("--learning-rate").orElse(DEFAULT_RATE));
        try (Interruption interruption = new Interruption()) {
            List<Experiment> experiments = experiments(arguments, session);
            long seed =
                    arguments
                            .whole("--seed", Long.MIN_VALUE, Long.MAX_VALUE)
                            .orElse(experiments.getFirst().world().seed());
            LearningCurve curve = new LearningCurve(session, episodes, interruption);
            Training.Outcome outcome =
                    Trainer.run(
                            experiments,
                            new Training.Settings(seed, episodes, rate),
                            threads,
                            curve);
            if (outcome.best().isPresent()) {
                Training.Point best = outcome.best().get();
                write(
                        out,
                        "# stoker learn: seed %d, after %d of %d episodes\n"
                                        .formatted(seed, best.episodes(), episodes)
                                + best.weights().text());
                curve.summarize(best, outcome.baselines(), out);
            }
            session.out().flush();
            return interruption.asked() ? ExitCode.INTERRUPTED : ExitCode.OK;
        } catch (ExperimentException | TraceException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /// Checked first, so that minutes of training are not lost.
    private static Path out(Arguments arguments, Session session) {
        Path out =
                session.path(
                        arguments
                                .text("--out")
                                .orElseThrow(() ->
                                        CliFailure.usage("expected --out FILE for the weights")));
        Path folder = out.toAbsolutePath().getParent();
        if (folder == null
                || !Files.isDirectory(folder)
                || !Files.isWritable(folder)
                || Files.exists(out) && !Files.isRegularFile(out)) {
            throw CliFailure.usage(
                    "--out: expected a file in a folder that can be written, found " + out);
        }
        return out;
    }

    private static double rate(String text) {
        double rate = text.matches("\\d*\\.?\\d+([eE]-?\\d{1,2})?") ? Double.parseDouble(text) : 0;
        if (rate <= 0 || rate > MAX_RATE) {
            throw CliFailure.usage(
                    "--learning-rate: expected more than 0 and at most 100, such as 0.0003, found "
                            + text);
        }
        return rate;
    }

    private static List<Experiment> experiments(Arguments arguments, Session session) {
        Experiments reader = new Experiments(SimulateVerb.traces(session));
        Map<String, String> values = SimulateVerb.pairs(arguments.texts("--set"), "--set");
        List<Experiment> experiments =
                arguments.positionals().stream()
                        .map(file -> reader.load(session.path(file), values))
                        .toList();
        experiments.stream()
                .flatMap(each -> each.notices().stream())
                .distinct()
                .forEach(notice -> session.say("note: " + notice));
        if (experiments.stream()
                .noneMatch(each -> each.world().policy().backfill().equals("easy"))) {
            session.say(
                    "note: the order learns most with `backfill: easy`, where it chooses which job gets the reservation");
        }
        return experiments;
    }

    private static void write(Path out, String text) {
        try {
            AtomicFile.of(out).write(text);
        } catch (IOException failed) {
            throw CliFailure.usage(
                    "--out: %s cannot be written: %s".formatted(out, failed.getMessage()));
        }
    }
}
