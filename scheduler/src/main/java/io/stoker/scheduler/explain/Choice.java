package io.stoker.scheduler.explain;

import java.util.Optional;
import java.util.OptionalInt;

/// Why a gang got the place it got, as far as the one who chose it can say. About its first worker,
/// and the cluster as it was when its turn came.
///
/// @param by who chose
/// @param placement the placement that was asked, such as `best-fit`; empty where none was
/// @param room how many workers like the first had room then, itself included; 0 where nobody
///   counted
/// @param freeGpus whole GPUs that were free on its node
/// @param score points that the placement gave the node; empty for placements that give none
/// @param next the node that would have been taken otherwise, where the placement gives points
public record Choice(
        By by, String placement, long room, int freeGpus, OptionalInt score, Optional<Next> next) {

    /// Who chose a place.
    public enum By {
        /// The placement in force.
        PLACEMENT,
        /// The search for domains, for gangs whose workers stand together or want different things.
        DOMAINS,
        /// An earlier plan, which kept the place until its holders were gone.
        CLAIM,
        /// A promise about a deadline, whose time has come.
        PROMISE
    }

    /// The second best.
    ///
    /// @param nodeId the node
    /// @param score its points
    public record Next(int nodeId, int score) {}

    static Choice by(By by) {
        return new Choice(by, "", 0, 0, OptionalInt.empty(), Optional.empty());
    }
}
