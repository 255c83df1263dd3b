package io.stoker.control.forecast;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// When a waiting job is expected to get its place: the times by which it did in 10, 50 and 90 of
/// 100 forecasts, epoch ms. Empty where it did in fewer.
///
/// @param samples forecasts made
/// @param basis what the run times in them were drawn from, and how many of each
/// @param expired which bound ended the work early, when one did
/// @param madeAt when the forecasts were made, epoch ms
public record StartEstimate(
        OptionalLong p10At,
        OptionalLong p50At,
        OptionalLong p90At,
        int samples,
        Map<RunTimeBasis, Integer> basis,
        Optional<String> expired,
        long madeAt) {

    private static final long LATE_MILLIS = 5_000;

    /// {@return whether a job that still waits has missed even the latest time, as behind a stuck
    /// worker}
    public boolean isMissed(long now) {
        return p90At.isPresent() && now > p90At.getAsLong() + LATE_MILLIS;
    }

    /// {@return what the estimate rests on, for people}
    public String basisWords() {
        StringBuilder words = new StringBuilder();
        basis.forEach((each, count) ->
                words.append(words.isEmpty() ? "" : ", ")
                        .append(count)
                        .append(count == 1 ? " job " : " jobs ")
                        .append(
                                each == RunTimeBasis.UNKNOWN
                                        ? "without a time limit or history, assumed never to end"
                                        : "from " + each.words()));
        String runTimes = words.isEmpty() ? "none drawn" : words.toString();
        return "%d simulations; run times: %s; later jobs and failures are not included"
                .formatted(samples, runTimes);
    }

    /// {@return a percentile for a job that still waits at `now`, which cannot have started
    /// earlier; 0 for none}
    public static long notBefore(OptionalLong at, long now) {
        return at.isPresent() ? Math.max(at.getAsLong(), now) : 0;
    }
}
