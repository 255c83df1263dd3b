package io.stoker.model.health;

import io.stoker.model.health.Finding.Kind;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// One GPU's past, and the findings that follow from it.
final class GpuHistory {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final int RECENT_POINTS = 30;

    /// Temperature follows power with a delay, so it is judged only after this many steady points.
    private static final int SETTLE_POINTS = 5;

    private static final int PAST_POINTS = 144;
    private static final long PAST_STEP_MILLIS = 600_000;
    private static final int MIN_PAST_POINTS = 4;
    private static final long HORIZON_MILLIS = 2 * HOUR_MILLIS;
    private static final double DEFAULT_LIMIT_CELSIUS = 90;
    private static final double MIN_RISE_CELSIUS = 1.5;
    private static final int MANY_CORRECTED_ERRORS = 10;
    private static final int MANY_ROWS = 10;

    final String uuid;
    private final Window times = new Window(RECENT_POINTS);
    private final Window celsius = new Window(RECENT_POINTS);
    private final Window watts = new Window(RECENT_POINTS);
    private final Window memory = new Window(RECENT_POINTS);
    private final Window pastCelsius = new Window(PAST_POINTS);
    private final Window pastWatts = new Window(PAST_POINTS);
    private final Rise corrected = new Rise(6 * HOUR_MILLIS);
    private final Rise rows = new Rise(24 * HOUR_MILLIS);
    private final Rise linkErrors = new Rise(6 * HOUR_MILLIS);
    private final Persistence hot = new Persistence(Kind.ANOMALY, 5);
    private final Persistence heating = new Persistence(Kind.TREND, 5);
    private final Persistence filling = new Persistence(Kind.TREND, 5);
    private final Persistence throttled = new Persistence(Kind.THROTTLE, 3);
    private final Persistence linksDown = new Persistence(Kind.NVLINK, 3);
    private final Persistence missing = new Persistence(Kind.MISSING_READINGS, 3);
    private final Persistence foreign = new Persistence(Kind.FOREIGN_PROCESS, 3);
    private long learnAt = Long.MIN_VALUE;
    private int everKnown;
    private double maxLinksUp;

    GpuHistory(String uuid) {
        this.uuid = uuid;
    }

    void add(long now, GpuSample sample) {
        times.add((double) now);
        celsius.add(finite(sample.celsius()));
        watts.add(finite(sample.watts()));
        memory.add(finite(sample.memoryRatio()));
        GpuSample.Counters counters = sample.counters();
        corrected.add(now, counters.correctedErrors());
        rows.add(now, counters.remappedRows());
        linkErrors.add(now, counters.nvlinkErrors());
        throttled.add(counters.throttled() ? "heat or the power supply slows its clocks" : "");
        foreign.add(
                counters.foreignProcesses() > 0
                        ? "processes that belong to no job use it: " + counters.foreignProcesses()
                        : "");
        double up = finite(counters.nvlinksUp());
        maxLinksUp = up > maxLinksUp ? up : maxLinksUp;
        linksDown.add(up < maxLinksUp ? text("%.0f of %.0f NVLinks are up", up, maxLinksUp) : "");
        missing.add(missingReadings());
        heating.add(
                heatingTo(
                        sample.limitCelsius() > 0 ? sample.limitCelsius() : DEFAULT_LIMIT_CELSIUS));
        filling.add(memoryFilling());
    }

    double celsius() {
        return celsius.last();
    }

    double watts() {
        return watts.last();
    }

    /// {@return whether the temperature is known and has had time to follow the load}
    boolean settled() {
        return steady(SETTLE_POINTS) && !Double.isNaN(celsius());
    }

    /// {@return earlier temperatures at about the present power; none when they are too few}
    double[] past() {
        double[] past =
                IntStream.range(0, pastWatts.size())
                        .filter(i -> similar(pastWatts.get(i), watts()))
                        .mapToDouble(pastCelsius::get)
                        .toArray();
        return past.length < MIN_PAST_POINTS ? new double[0] : past;
    }

    /// Takes the verdict on a settled point.
    ///
    /// @param evidence why it is too hot; empty when it is not
    void judged(long now, String evidence) {
        hot.add(evidence);
        if (now >= learnAt) {
            pastCelsius.add(celsius());
            pastWatts.add(watts());
            // Outliers become the new normal slowly, so that a lasting change ends as a finding
            // too.
            learnAt = now + (evidence.isEmpty() ? 1 : 6) * PAST_STEP_MILLIS;
        }
    }

    void report(int gpu, List<Finding> findings) {
        for (Persistence one :
                List.of(missing, hot, heating, filling, throttled, linksDown, foreign)) {
            if (!one.evidence.isEmpty()) {
                findings.add(new Finding(gpu, uuid, one.kind, one.evidence));
            }
        }
        if (rows.recent > 0 || rows.total > MANY_ROWS) {
            findings.add(
                    new Finding(
                            gpu,
                            uuid,
                            Kind.REMAPPED_ROWS,
                            text(
                                    "%.0f memory rows are remapped, %.0f of them recently",
                                    rows.total, rows.recent)));
        }
        if (corrected.recent >= MANY_CORRECTED_ERRORS) {
            findings.add(
                    new Finding(
                            gpu,
                            uuid,
                            Kind.CORRECTED_ERRORS,
                            text("%.0f new corrected memory errors", corrected.recent)));
        }
        if (linkErrors.recent > 0) {
            findings.add(
                    new Finding(
                            gpu,
                            uuid,
                            Kind.NVLINK,
                            text("%.0f new NVLink replays or recoveries", linkErrors.recent)));
        }
    }

    static boolean similar(double watts, double otherWatts) {
        return Math.abs(watts - otherWatts) <= Math.max(10, 0.08 * otherWatts);
    }

    static String text(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    private boolean steady(int points) {
        return watts.size() >= points
                && IntStream.range(watts.size() - points, watts.size())
                        .allMatch(i -> similar(watts.get(i), watts()));
    }

    private String missingReadings() {
        List<String> names = List.of("temperature", "power", "memory use");
        List<Window> series = List.of(celsius, watts, memory);
        StringBuilder gone = new StringBuilder();
        for (int i = 0; i < series.size(); i++) {
            if (!Double.isNaN(series.get(i).last())) {
                everKnown |= 1 << i;
            } else if ((everKnown >> i & 1) == 1) {
                gone.append(gone.isEmpty() ? "the driver no longer reports " : ", ")
                        .append(names.get(i));
            }
        }
        return gone.toString();
    }

    private String heatingTo(double limit) {
        double minutes =
                steady(RECENT_POINTS) ? minutesTo(celsius, limit, MIN_RISE_CELSIUS) : Double.NaN;
        return Double.isNaN(minutes)
                ? ""
                : text(
                        "%.0f C and rising at steady power: %.0f C in about %.0f min",
                        celsius.median(2), limit, minutes);
    }

    /// A leak grows in most steps and never shrinks; jobs that start and stop make a few jumps.
    private String memoryFilling() {
        int rises = 0;
        for (int i = 1; i < memory.size(); i++) {
            if (!(memory.get(i) >= memory.get(i - 1))) {
                return "";
            }
            rises += memory.get(i) > memory.get(i - 1) ? 1 : 0;
        }
        double minutes = rises >= RECENT_POINTS * 2 / 3 ? minutesTo(memory, 1, 0.002) : Double.NaN;
        return Double.isNaN(minutes)
                ? ""
                : text(
                        "memory is %.0f %% used and grows: full in about %.0f min",
                        100 * memory.last(), minutes);
    }

    /// {@return when a series reaches its limit; `NaN` when it levels off or that is far away}
    private double minutesTo(Window series, double limit, double minRise) {
        if (series.size() < RECENT_POINTS) {
            return Double.NaN;
        }
        double earlier = series.median(1) - series.median(0);
        double later = series.median(2) - series.median(1);
        double millis =
                (limit - series.median(2)) / later * (times.median(2) - times.median(1))
                        - (times.last() - times.median(2));
        boolean rising = earlier >= minRise && later >= Math.max(minRise, 0.7 * earlier);
        return rising && millis <= HORIZON_MILLIS ? Math.max(0, millis) / 60_000 : Double.NaN;
    }

    private static double finite(double value) {
        return Double.isFinite(value) ? value : Double.NaN;
    }

    /// A sign becomes a finding when it outweighs its absence by some points, and ends likewise.
    private static final class Persistence {
        private final Kind kind;
        private final int points;
        private int score;
        private String evidence = "";

        Persistence(Kind kind, int points) {
            this.kind = kind;
            this.points = points;
        }

        void add(String sign) {
            score = Math.clamp(score + (sign.isEmpty() ? -1L : 1L), 0, points);
            if (score == 0) {
                evidence = "";
            } else if (score == points) {
                evidence = sign;
            }
        }
    }

    /// How far a counter has risen since it last stood still for a while.
    private static final class Rise {
        private final long quietMillis;
        private double total = Double.NaN;
        private double recent;
        private long roseAt;

        Rise(long quietMillis) {
            this.quietMillis = quietMillis;
        }

        void add(long now, double value) {
            if (now - roseAt > quietMillis) {
                recent = 0;
            }
            if (Double.isFinite(value)) {
                if (value > total) {
                    recent += value - total;
                    roseAt = now;
                }
                total = value;
            }
        }
    }
}
