package io.stoker.simulator.report;

import io.stoker.model.Cause;
import io.stoker.simulator.physics.AttemptCost;
import io.stoker.simulator.physics.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Where held GPU time went: every thousandth of a GPU and every millisecond once, so that the
/// shares add up to what was held exactly.
final class HeldTime {

    private static final double MILLI_MILLIS_PER_GPU_HOUR = 1_000.0 * 3_600_000;

    private long useful;
    private long startup;
    private long pulling;
    private long meeting;
    private long saving;
    private long slowed;
    private long restart;
    private long replacing;
    private long spare;
    private long stopping;
    private long unfinished;
    private final Map<Cause, Long> lost = new TreeMap<>();

    /// A worker's place from when it got it until the whole gang ran.
    ///
    /// @param milli thousandths of GPUs
    /// @param millis how long
    /// @param cost what the gang's start took beyond its processes
    void startup(long milli, long millis, AttemptCost cost) {
        long met = Math.min(millis, cost.meetMillis());
        long pulled = Math.min(millis - met, cost.pullMillis());
        meeting += milli * met;
        pulling += milli * pulled;
        startup += milli * (millis - met - pulled);
    }

    void spare(long area) {
        spare += area;
    }

    void stopping(long area) {
        stopping += area;
    }

    /// Time of an attempt that still ran when the simulation ended.
    void unfinished(long area, AttemptCost cost) {
        unfinished += useful(area, cost);
    }

    void unfinished(long area, WorkMeter.Reading reading) {
        unfinished += reading.usefulArea();
        overhead(area - reading.usefulArea(), reading);
    }

    void ran(long area, WorkMeter.Reading reading, Cause cause) {
        useful += reading.usefulArea();
        lost.merge(cause, reading.unsavedArea(), Long::sum);
        overhead(area - reading.usefulArea() - reading.unsavedArea(), reading);
    }

    /// The run of an attempt that ended.
    ///
    /// @param area GPU time in which it ran
    /// @param ranMillis how long it ran
    /// @param restartMillis the part of that in which it went back to its last checkpoint
    /// @param savedMillis the part that was not lost
    /// @param cause why the attempt ended
    /// @param cost what the part that was not lost went into beside work
    void ran(
            long area,
            long ranMillis,
            long restartMillis,
            long savedMillis,
            Cause cause,
            AttemptCost cost) {
        if (ranMillis == 0) {
            lost.merge(cause, area, Long::sum);
            return;
        }
        long back = part(area, restartMillis, ranMillis);
        long gone = part(area, ranMillis - restartMillis - savedMillis, ranMillis);
        restart += back;
        useful += useful(area - back - gone, cost);
        lost.merge(cause, gone, Long::sum);
    }

    private void overhead(long area, WorkMeter.Reading reading) {
        restart += reading.restartArea();
        saving += reading.savingArea();
        slowed += reading.slowedArea();
        replacing += area - reading.restartArea() - reading.savingArea() - reading.slowedArea();
    }

    /// {@return what is left of an area without saving and being slowed down}
    private long useful(long area, AttemptCost cost) {
        long saves = (long) (area * cost.savingRatio());
        long waits = (long) (area * cost.slowedRatio());
        saving += saves;
        slowed += waits;
        return area - saves - waits;
    }

    /// Time that counted as useful and was not: what a checkpoint was thought to hold was gone.
    void lostAfterAll(long area, Cause cause) {
        useful -= area;
        lost.merge(cause, area, Long::sum);
    }

    private static long part(long area, long part, long whole) {
        return part == whole ? area : (long) ((double) area * part / whole);
    }

    /// {@return all of it, thousandths of GPUs times milliseconds: what was held, exactly}
    long total() {
        long sum = useful + startup + pulling + meeting + saving + slowed;
        sum += restart + replacing + spare + stopping + unfinished;
        for (long each : lost.values()) {
            sum += each;
        }
        return sum;
    }

    /// {@return the shares that are not empty: useful first, then the rest, losses by cause last}
    List<HeldShare> shares() {
        List<HeldShare> shares = new ArrayList<>();
        add(shares, "useful", useful);
        add(shares, "runs at the end", unfinished);
        add(shares, "starting", startup);
        add(shares, "pulling images", pulling);
        add(shares, "gangs finding each other", meeting);
        add(shares, "saving", saving);
        add(shares, "slowed by place, heat or neighbours", slowed);
        add(shares, "back to a checkpoint", restart);
        add(shares, "replacing workers", replacing);
        add(shares, "spares", spare);
        add(shares, "stopping", stopping);
        lost.forEach((cause, area) -> add(shares, "lost: " + words(cause), area));
        return shares;
    }

    private static void add(List<HeldShare> shares, String use, long area) {
        if (area != 0) {
            shares.add(new HeldShare(use, area / MILLI_MILLIS_PER_GPU_HOUR));
        }
    }

    /// {@return a cause as people say it}
    static String words(Cause cause) {
        return switch (cause) {
            case SUCCESS -> "done";
            case USER_ERROR -> "the job failed";
            case OUT_OF_MEMORY -> "out of memory";
            case MISSING_OUTPUT -> "an output was missing";
            case NODE -> "node failure";
            case GPU -> "GPU failure";
            case NETWORK -> "network failure";
            case HANG -> "hang";
            case TIMEOUT -> "time limit";
            case DEADLINE -> "deadline passed";
            case PREEMPTED -> "preempted";
            case CANCELLED -> "cancelled";
            case REQUEUED -> "put back by hand";
            case UNSCHEDULABLE -> "cannot be scheduled";
            case RESIZED -> "left its gang";
            case MIGRATED -> "moved";
        };
    }
}
