package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.workload.ArrivalSource;
import io.stoker.simulator.workload.Gaps;
import io.stoker.simulator.workload.PacedArrivals;
import io.stoker.simulator.workload.Quantiles;
import io.stoker.simulator.workload.RateCurve;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Reads when made-up jobs come, other than at a steady rate:
///
/// - `generate: diurnal` with `hours`, 24 rates from midnight on (default: the daily cycle of the
///   Lublin-Feitelson model), `days`, 7 factors from the run's first day on (default: all alike),
///   and `gaps`, measured gaps between jobs as [Quantiles] (default: exponential);
/// - `generate: bursty` with `burst: 10`, how many times faster jobs come in a burst, `burstEvery:
///   6h` and `burstLength: 20m`, means that are drawn exponentially;
/// - `generate: lublin`, gaps and the daily cycle as published.
///
/// `jobsPerMinute` is the mean rate over all of it; with `load` the work offered sets it.
final class PaceReader {

    /// Values of `generate`.
    static final List<String> KINDS = List.of("poisson", "diurnal", "bursty", "lublin");

    /// Keys that only some kinds know.
    static final List<String> KEYS =
            List.of("hours", "days", "gaps", "burst", "burstEvery", "burstLength");

    private PaceReader() {}

    static ArrivalSource read(Section fields, String kind, ArrivalSource jobs) {
        List<String> known =
                switch (kind) {
                    case "diurnal" -> List.of("hours", "days", "gaps");
                    case "bursty" -> List.of("burst", "burstEvery", "burstLength");
                    default -> List.of();
                };
        for (String key : KEYS) {
            if (!known.contains(key) && fields.tree(key).isPresent()) {
                throw new ExperimentException(
                        fields.at(key), "%s: generate: %s knows no such key".formatted(key, kind));
            }
        }
        double load = fields.positive("load", 100).orElse(0);
        double usual = kind.equals("lublin") ? 60 / Gaps.Lublin.MEAN_SECONDS : 2;
        double perMinute = fields.positive("jobsPerMinute", 1e9).orElse(usual);
        return switch (kind) {
            case "diurnal" -> new PacedArrivals(jobs, gaps(fields), curve(fields), perMinute, load);
            case "bursty" ->
                    new PacedArrivals(
                            jobs, bursts(fields, perMinute), RateCurve.STEADY, perMinute, load);
            case "lublin" ->
                    new PacedArrivals(jobs, new Gaps.Lublin(), RateCurve.lublin(), perMinute, load);
            default ->
                    new PacedArrivals(
                            jobs, new Gaps.Exponential(), RateCurve.STEADY, perMinute, load);
        };
    }

    private static RateCurve curve(Section fields) {
        List<Double> hours =
                fields.tree("hours").isPresent()
                        ? numbers(fields, "hours", 24)
                        : RateCurve.lublinHours();
        List<Double> days =
                fields.tree("days").isPresent()
                        ? numbers(fields, "days", 7)
                        : Collections.nCopies(7, 1.0);
        try {
            return RateCurve.weekly(hours, days);
        } catch (IllegalArgumentException nothingComes) {
            throw new ExperimentException(
                    fields.at("hours"), String.valueOf(nothingComes.getMessage()));
        }
    }

    private static Gaps gaps(Section fields) {
        return fields.tree("gaps").isPresent()
                ? new Gaps.Measured(quantiles(fields, "gaps"))
                : new Gaps.Exponential();
    }

    private static Gaps bursts(Section fields, double perMinute) {
        if (fields.tree("load").isPresent()) {
            throw new ExperimentException(
                    fields.at("load"),
                    "load: generate: bursty takes jobsPerMinute: bursts have lengths in real time");
        }
        double gapMillis = 60_000 / perMinute;
        return new Gaps.Bursts(
                fields.positive("burst", 1e6).orElse(10),
                above(fields, "burstEvery", 6 * 3_600_000) / gapMillis,
                above(fields, "burstLength", 20 * 60_000) / gapMillis);
    }

    private static long above(Section fields, String key, long usual) {
        long millis = fields.duration(key).orElse(usual);
        if (millis == 0) {
            throw fields.wrong(key, "a duration above 0");
        }
        return millis;
    }

    /// {@return a distribution in seconds}
    static Quantiles quantiles(Section fields, String key) {
        try {
            return new Quantiles(numbers(fields, key, 13));
        } catch (IllegalArgumentException falling) {
            throw new ExperimentException(
                    fields.at(key), "%s: %s".formatted(key, falling.getMessage()));
        }
    }

    private static List<Double> numbers(Section fields, String key, int count) {
        List<Double> numbers = new ArrayList<>();
        for (Tree.Scalar item : fields.list(key).orElse(List.of())) {
            double number = Section.plain(item.text()).orElse(-1.0);
            if (!(number >= 0 && number <= 1e12)) {
                throw new ExperimentException(
                        item.mark(),
                        "%s: expected numbers of 0 or more, found \"%s\""
                                .formatted(key, item.text()));
            }
            numbers.add(number);
        }
        if (numbers.size() != count) {
            throw new ExperimentException(
                    fields.at(key),
                    "%s: expected %d numbers, found %d".formatted(key, count, numbers.size()));
        }
        return numbers;
    }
}
