package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.edge.trace.FaultTrace;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.failure.ComponentFailures;
import io.stoker.simulator.failure.FailureProfile;
import io.stoker.spec.document.Tree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads what breaks: `failures: llama3`, or a section that starts from a profile, `{profile:
/// llama3, rate: 6.5, soft: 0, slow: 0, maintenance: 0, lemons: off, refaults: off, racks: off,
/// repair: 10m}`, or a record of faults, `{trace: infinitehbd}` or `{trace: FILE.csv, servers: 400,
/// days: 348}`. `lease: 8s` says how long a node may be silent before it is lost; with `0s` a loss
/// is known at once.
final class FailureReader {

    private static final long LEASE_MILLIS = 8_000;
    private static final double MOST_RATE = 1e9;

    private static final List<String> RECORD_KEYS = List.of("servers", "days");

    private static final List<String> CHANGES =
            List.of(
                    "rate",
                    "soft",
                    "slow",
                    "maintenance",
                    "lemons",
                    "refaults",
                    "racks",
                    "repair",
                    "precursors");

    private static final List<String> KEYS =
            Stream.of(List.of("profile", "trace", "lease"), RECORD_KEYS, CHANGES)
                    .flatMap(List::stream)
                    .toList();

    private final TraceFolder traces;
    private final Path folder;

    FailureReader(TraceFolder traces, Path folder) {
        this.traces = traces;
        this.folder = folder;
    }

    /// What an experiment says.
    ///
    /// @param leaseMillis how long a node may be silent, 0 when nodes have no lease
    record Found(FailureProfile profile, long leaseMillis) {}

    Found read(Section fields, List<String> notices) {
        Optional<Tree> tree = fields.tree("failures");
        if (tree.isEmpty() || !(tree.get() instanceof Tree.Entries section)) {
            FailureProfile profile = named(fields, "failures").orElse(FailureProfile.NONE);
            return new Found(profile, profile.active() ? LEASE_MILLIS : 0);
        }
        Section own = Section.of(section, KEYS);
        FailureProfile profile = own.text("trace").isPresent() ? recorded(own, notices) : made(own);
        return new Found(profile, own.duration("lease").orElse(LEASE_MILLIS));
    }

    private static Optional<FailureProfile> named(Section fields, String key) {
        List<String> names = FailureProfile.all().stream().map(FailureProfile::name).toList();
        return fields.oneOf(key, names).flatMap(FailureProfile::named);
    }

    private static FailureProfile made(Section own) {
        refuse(own, RECORD_KEYS, "only a trace of your own needs this key");
        FailureProfile profile =
                named(own, "profile")
                        .orElseThrow(() ->
                                new ExperimentException(
                                        own.mark(),
                                        "failures: expected a key \"profile\" or \"trace\""));
        if (!(profile instanceof ComponentFailures failures)) {
            refuse(own, CHANGES, "the profile %s has no such number".formatted(profile.name()));
            return profile;
        }
        return failures.withRates(
                        rate(own, "rate", failures.rate()),
                        rate(own, "soft", failures.softRate()),
                        rate(own, "slow", failures.slowRate()),
                        rate(own, "maintenance", failures.maintenanceRate()))
                .withDependence(on(own, "lemons"), on(own, "refaults"), on(own, "racks"))
                .withRepairMillis(own.duration("repair").orElse(0))
                .withGpuPrecursors(own.number("precursors", 0, 1).orElse(0));
    }

    private static double rate(Section own, String key, double otherwise) {
        return own.number(key, 0, MOST_RATE).orElse(otherwise);
    }

    private static boolean on(Section own, String key) {
        return own.truth(key).orElse(true);
    }

    private FailureProfile recorded(Section own, List<String> notices) {
        refuse(own, List.of("profile"), "a section has either a profile or a trace");
        refuse(own, CHANGES, "a trace says all that happens");
        String trace = own.text("trace").orElse("");
        boolean preset = trace.equals(FaultTrace.PRESET);
        if (preset) {
            refuse(own, RECORD_KEYS, "the preset %s knows it".formatted(trace));
        }
        try {
            return preset
                    ? FaultTrace.read(
                            traces.file(FaultTrace.FILE),
                            trace,
                            FaultTrace.SERVERS,
                            FaultTrace.DAYS,
                            notices)
                    : FaultTrace.read(
                            file(own, trace),
                            trace,
                            (int)
                                    own.whole("servers", 1, 1_000_000)
                                            .orElseThrow(() -> missing(own)),
                            own.days("days").orElseThrow(() -> missing(own)),
                            notices);
        } catch (TraceException wrong) {
            throw new ExperimentException(own.at("trace"), "failures: " + wrong.getMessage());
        }
    }

    private Path file(Section own, String trace) {
        Path file = folder.resolve(trace);
        if (!Files.isReadable(file)) {
            throw new ExperimentException(
                    own.at("trace"),
                    "trace: there is no preset and no file \"%s\"; there is the preset %s"
                            .formatted(trace, FaultTrace.PRESET));
        }
        return file;
    }

    private static ExperimentException missing(Section own) {
        return new ExperimentException(
                own.mark(),
                "failures: a trace of your own needs servers and days: how many were watched, and how long");
    }

    private static void refuse(Section own, List<String> keys, String why) {
        for (String key : keys) {
            if (own.tree(key).isPresent()) {
                throw new ExperimentException(own.at(key), "%s: %s".formatted(key, why));
            }
        }
    }
}
