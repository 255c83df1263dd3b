package io.stoker.kubernetes.gang;

import java.util.Optional;
import java.util.OptionalLong;

/// Where a gang is between waiting and running, with the timeouts that apply there. [Gang] has the
/// transitions. Any phase becomes [Waiting] when the job's attempt ends.
///
/// ```
/// Waiting -> Binding -> Running <-> Replacing
///                          |            |
///                          +------------+--> Restarting
/// ```
public sealed interface GangPhase {
    /// How long a gang may run below its minimum.
    long REPLACEMENT_MILLIS = 30_000;

    /// Longer than kube-scheduler waits for volumes and devices.
    long PREPARE_MILLIS = 660_000;

    /// Time in which the watches were behind does not count.
    record Timeout(long since, long millis) {}

    /// {@return until when a restarted gang may be placed without its pods} It stays present after
    /// that time, until the new pods are bound or the gang gives up its places.
    default OptionalLong keptTurn() {
        return OptionalLong.empty();
    }

    /// The job has a live attempt.
    sealed interface Placed extends GangPhase {
        long epoch();

        long since();
    }

    /// The gang's pods are gathering, or its job waits for room.
    ///
    /// @param podlessSince present while its job has neither pods nor workers
    /// @param partialSince present while too few of its further pods run without it
    record Waiting(OptionalLong keptTurn, OptionalLong podlessSince, OptionalLong partialSince)
            implements GangPhase {
        Waiting(OptionalLong keptTurn) {
            this(keptTurn, OptionalLong.empty(), OptionalLong.empty());
        }

        public Optional<Timeout> podlessTimeout(long returnMillis) {
            return podlessSince.stream().mapToObj(at -> new Timeout(at, returnMillis)).findAny();
        }

        public Optional<Timeout> partialTimeout() {
            return partialSince.stream()
                    .mapToObj(at -> new Timeout(at, REPLACEMENT_MILLIS))
                    .findAny();
        }
    }

    /// Workers have nodes, and their pods are not all bound.
    ///
    /// @param since the last progress, such as a node that kube-scheduler accepted
    record Binding(long epoch, long since, OptionalLong keptTurn) implements Placed {
        /// Longer than kube-scheduler's maximum backoff.
        private static final long FILTER_MILLIS = 45_000;

        /// @param busyUntil until when kube-scheduler was working through earlier pods
        /// @param preparing whether it prepares volumes or devices
        public Timeout timeout(OptionalLong busyUntil, boolean preparing) {
            return new Timeout(
                    Math.clamp(busyUntil.orElse(since), since, since + PREPARE_MILLIS),
                    preparing ? PREPARE_MILLIS : FILTER_MILLIS);
        }
    }

    record Running(long epoch, long since) implements Placed {}

    /// The gang runs below its minimum, and keeps the places of lost pods for their replacements.
    record Replacing(long epoch, long since) implements Placed {
        /// @param arriving whether a replacement has a place, and may wait for victims or volumes
        public Timeout timeout(boolean arriving) {
            return new Timeout(since, arriving ? PREPARE_MILLIS : REPLACEMENT_MILLIS);
        }
    }

    /// The attempt's pods are deleted, so that the gang starts again as a whole.
    ///
    /// @param since when the deletion begins, which may be ahead
    record Restarting(long epoch, long since, String why, OptionalLong keptTurn) implements Placed {
        /// How long the gang holds all its places for its slowest pod.
        private static final long STOP_MILLIS = 60_000;

        public Timeout timeout() {
            return new Timeout(since, STOP_MILLIS);
        }
    }
}
