package io.stoker.chaos.edge;

import io.stoker.chaos.Verdict;
import java.util.SortedMap;
import java.util.SortedSet;

/// What came of many trials.
///
/// @param seeds how many ended
/// @param steps happenings in them
/// @param violations verdicts of those in which something did not hold, by seed
/// @param commands the kinds of commands that took effect
/// @param cpuSeconds processor time that they took
/// @param digest of all that ended, in the order of their seeds: equal on any machine
/// @param interrupted whether somebody ended it early
public record Tally(
        long seeds,
        long steps,
        SortedMap<Long, Verdict> violations,
        SortedSet<String> commands,
        double cpuSeconds,
        String digest,
        boolean interrupted) {

    /// {@return trials in a second of one processor}
    public double seedsPerCpuSecond() {
        return cpuSeconds == 0 ? 0 : seeds / cpuSeconds;
    }
}
