package io.stoker.simulator.learn;

/// One choice of an episode, and what followed it.
///
/// @param features of all candidates
/// @param chances with which each candidate would have been chosen
/// @param cost the discounted mean number of waiting jobs from `before` until `after`
/// @param discount what costs from `after` on count; 0 at the end of the episode
record Transition(
        float[] features,
        double[] chances,
        int chosen,
        Situation before,
        double cost,
        Situation after,
        double discount) {}
