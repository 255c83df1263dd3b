package io.stoker.model.recovery;

import java.util.List;
import java.util.Locale;

/// The way that was chosen for a job to go on after a failure.
///
/// @param options each strategy that was possible, with its lowest cost; the chosen one with the
///   cost of the place that the job got
public record Recovery(Strategy chosen, List<Option> options) {
    public Recovery {
        options = List.copyOf(options);
    }

    /// The journal holds the position, so a new strategy goes last.
    public enum Strategy {
        /// Surviving ranks keep their places, and lost ranks get free ones.
        SPARE,
        /// An elastic gang goes on with its survivors.
        SHRINK,
        /// The whole gang is placed anew.
        RESTART,
        /// The job returns to its queue.
        WAIT,
        /// Lost workers are replaced while the others keep running.
        REPLACE;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param lostGpuSeconds expected GPU time that the job loses
    public record Option(Strategy strategy, long lostGpuSeconds) {}
}
