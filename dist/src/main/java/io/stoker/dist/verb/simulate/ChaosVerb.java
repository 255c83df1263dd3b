package io.stoker.dist.verb.simulate;

import io.stoker.chaos.Happening;
import io.stoker.chaos.Shrinking;
import io.stoker.chaos.Trial;
import io.stoker.chaos.Verdict;
import io.stoker.chaos.World;
import io.stoker.chaos.edge.BugBank;
import io.stoker.chaos.edge.Campaign;
import io.stoker.chaos.edge.PlantedBug;
import io.stoker.chaos.edge.Tally;
import io.stoker.chaos.journal.Group;
import io.stoker.chaos.script.ScriptDraw;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.kubernetes.trial.PodTrial;
import io.stoker.model.text.Plural;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker chaos`: the shipped brain and agent in a simulated world that goes wrong.
public final class ChaosVerb extends NamedVerb {
    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})\\.\\.(\\d{1,18})");
    private static final int LAST_LINES = 40;

    public ChaosVerb() {
        super(
                "chaos",
                Group.DEVELOPMENT,
                "Test the cluster's code under seeded faults, and check its invariants.",
                List.of(
                        "stoker chaos --seeds 1..100",
                        "stoker chaos --seed 17",
                        "stoker chaos --bug-bank",
                        "stoker chaos --kubernetes",
                        "stoker chaos --seeds 1..1000 -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.text(spec, "A..B", "Seeds of the trials; default 1..100.", "--seeds");
        Options.text(spec, "N", "Repeat one trial and show its last events.", "--seed");
        Options.text(spec, "N", "Parallel trials; default the number of processors.", "--threads");
        Options.flag(
                spec,
                "Plant known bugs, one after the other, and see whether trials find them.",
                "--bug-bank");
        Options.flag(
                spec, "Gangs of pods against a model of the Kubernetes apiserver.", "--kubernetes");
        Options.text(
                spec,
                "FILE",
                "Run the script of a feature trial, as --seed prints it.",
                "--script");
        Options.flag(
                spec,
                "With --seed or --script: the whole script and its events, not shrunk.",
                "--trace");
        Options.output(spec);
        Options.flag(spec, "Do not show progress.", "-q", "--quiet");
    }

    @Override
    public int run(Arguments arguments, Session session) {
        if (arguments.has("--seed") && (arguments.has("--seeds") || arguments.has("--bug-bank"))) {
            throw CliFailure.usage("--seed: cannot be combined with --seeds or --bug-bank");
        }
        boolean pods = arguments.has("--kubernetes");
        if (pods && arguments.has("--bug-bank")) {
            throw CliFailure.usage("--kubernetes: cannot be combined with --bug-bank");
        }
        boolean trace = arguments.has("--trace");
        if (trace && (pods || !arguments.has("--seed") && !arguments.has("--script"))) {
            throw CliFailure.usage(
                    "--trace: requires --seed or --script, and cannot be combined with --kubernetes");
        }
        var features = new FeatureReplay(session);
        if (arguments.has("--script")) {
            if (Stream.of("--seed", "--seeds", "--bug-bank", "--kubernetes", "-o", "--json")
                    .anyMatch(arguments::has)) {
                throw CliFailure.usage("--script: can be combined only with --trace");
            }
            return features.run(
                    FeatureReplay.read(Path.of(arguments.text("--script").orElseThrow())), trace);
        }
        if (arguments.has("--seed")) {
            long seed = arguments.whole("--seed", 0, Long.MAX_VALUE).orElseThrow();
            if (pods) {
                return pods(seed, seed, arguments, session);
            }
            if (Listing.format(arguments).isDocument()) {
                throw CliFailure.usage(
                        "--seed: prints a script, and cannot be combined with --output; use --seeds %d..%1$d"
                                .formatted(seed));
            }
            int code = features.run(ScriptDraw.of(seed), trace);
            return trace || code != ExitCode.OK ? code : replay(seed, session);
        }
        Matcher range = RANGE.matcher(arguments.text("--seeds").orElse("1..100"));
        if (!range.matches() || Long.parseLong(range.group(1)) > Long.parseLong(range.group(2))) {
            throw CliFailure.usage(
                    "--seeds: expected A..B with A not above B, such as 1..100, found "
                            + arguments.text("--seeds").orElse(""));
        }
        if (pods) {
            return pods(
                    Long.parseLong(range.group(1)),
                    Long.parseLong(range.group(2)),
                    arguments,
                    session);
        }
        int processors = Runtime.getRuntime().availableProcessors();
        int threads = arguments.whole("--threads", 1, 1_024).orElse((long) processors).intValue();
        OutputFormat format = Listing.format(arguments);
        boolean shows = session.terminal().errInteractive() && !arguments.has("-q");
        try (Interruption interruption = new Interruption()) {
            long first = Long.parseLong(range.group(1));
            long last = Long.parseLong(range.group(2));
            List<BugBank.Found> bank = List.of();
            if (arguments.has("--bug-bank")) {
                bank =
                        BugBank.run(
                                List.of(PlantedBug.values()),
                                BugBank.MOST_SEEDS,
                                threads,
                                interruption::asked);
                // Who asks for the bank alone does not wait for other trials.
                last = arguments.has("--seeds") ? last : first - 1;
            }
            var watch = new Watch(last - first + 1, shows, interruption, session, new AtomicLong());
            Tally tally = Campaign.run(first, last, threads, watch);
            if (shows) {
                session.rawErr().print("\r\u001b[K");
            }
            new ChaosReport(tally, bank).print(format, session);
            session.out().flush();
            if (interruption.asked()) {
                session.say("interrupted: results are partial");
                return ExitCode.INTERRUPTED;
            }
            boolean good =
                    tally.violations().isEmpty() && bank.stream().allMatch(BugBank.Found::found);
            return good ? ExitCode.OK : ExitCode.FAILURE;
        }
    }

    private static int pods(long first, long last, Arguments arguments, Session session) {
        if (arguments.has("-o") || arguments.has("--json")) {
            throw CliFailure.usage(
                    "--kubernetes: cannot be combined with --output; it prints a line for each violation");
        }
        long binds = 0;
        long violations = 0;
        for (long trial = 0; trial <= last - first; trial++) {
            PodTrial.Result result = PodTrial.run(first + trial, 20);
            binds += result.binds();
            if (result.violation().isPresent()) {
                violations++;
                session.out().printf("trial %d: %s%n", first + trial, result.violation().get());
            }
        }
        session.out()
                .printf(
                        "%s, %s bound, %s%n",
                        Plural.of(last - first + 1, "trial"),
                        Plural.of(binds, "pod"),
                        Plural.of(violations, "violation"));
        return violations == 0 ? ExitCode.OK : ExitCode.FAILURE;
    }

    /// Shows how far it is.
    private record Watch(
            long all, boolean shows, Interruption interruption, Session session, AtomicLong done)
            implements Campaign.Listener {

        @Override
        public void ended(long seed, Verdict verdict) {
            long count = done.incrementAndGet();
            if (shows) {
                session.rawErr().print("\r\u001b[K%d of %d trials".formatted(count, all));
            }
        }

        @Override
        public boolean endsNow() {
            return interruption.asked();
        }
    }

    private static int replay(long seed, Session session) {
        Trial trial = Trial.of(seed);
        Verdict verdict = World.run(trial);
        if (verdict.violation().isEmpty()) {
            session.out()
                    .printf(
                            "trial %d: %s, %s, %d journal entries, no violation; state %s%n",
                            seed,
                            Plural.of(trial.controllers(), "controller"),
                            Plural.of(trial.nodes(), "node"),
                            verdict.entries(),
                            verdict.digest());
            return ExitCode.OK;
        }
        session.say("trial %d violates an invariant; searching for a minimal case".formatted(seed));
        Trial least = Shrinking.of(trial, verdict);
        ArrayDeque<String> lines = new ArrayDeque<>();
        Verdict again =
                World.run(
                        least,
                        line -> {
                            lines.add(line);
                            if (lines.size() > LAST_LINES) {
                                lines.removeFirst();
                            }
                        });
        session.out()
                .printf(
                        "%s, %s. Minimal steps:%n",
                        Plural.of(trial.controllers(), "controller"),
                        Plural.of(trial.nodes(), "node"));
        for (Happening happening : least.happenings()) {
            session.out().println(happening.told());
        }
        session.out().println("Last events:");
        lines.forEach(session.out()::println);
        session.out().println(session.ink().red(again.violation().orElse("")));
        return ExitCode.FAILURE;
    }
}
