package io.stoker.scheduler.network;

/// Chooses among candidates: trained [Weights] in production, an explorer in training.
public interface Chooser {
    /// {@return the index of the chosen candidate}
    ///
    /// @param features [Weights#FEATURES] numbers for each candidate; the caller reuses the array
    int choose(float[] features, int candidates);
}
