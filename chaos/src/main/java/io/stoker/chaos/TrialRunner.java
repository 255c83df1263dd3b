package io.stoker.chaos;

/// Runs trials with the code that it was loaded with.
public final class TrialRunner implements SeedRunner {

    @Override
    public String run(long seed) {
        return World.run(Trial.of(seed)).violation().orElse("");
    }
}
