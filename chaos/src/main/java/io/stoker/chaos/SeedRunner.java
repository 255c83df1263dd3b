package io.stoker.chaos;

/// Runs trials. Changed copies of the code are reached through this door alone.
public interface SeedRunner {

    /// Runs the trial of a seed.
    ///
    /// @return what did not hold, empty when all did
    String run(long seed);
}
