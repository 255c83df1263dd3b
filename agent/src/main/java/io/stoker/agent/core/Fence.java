package io.stoker.agent.core;

import io.stoker.agent.core.AgentInput.Heard;
import io.stoker.agent.core.AgentInput.Refused;
import io.stoker.agent.core.AgentInput.Registered;

/// Lets only the newest leader speak: one that was replaced without knowing it, because it was
/// paused or cut off, says nothing that counts.
///
/// Terms are those of one cluster. Another cluster, or one that was set up again, counts its own;
/// that an agent really belongs to it now is known from its registration, which a majority of the
/// cluster's controllers has written down.
///
/// @param cluster id of the cluster, empty for none yet
/// @param term of the newest leader that was obeyed, 0 for none
record Fence(String cluster, long term) {

    /// {@return whether what was said counts; that it does not lead anybody may say}
    boolean lets(Heard heard) {
        return heard.term() >= term
                || heard.word() instanceof Refused
                || (heard.word() instanceof Registered one
                        && (one.files().newTimeline() || elsewhere(one.cluster())))
                || (heard.word() instanceof AgentInput.StopStrays two
                        && (two.newTimeline() || elsewhere(two.cluster())));
    }

    /// {@return the fence after something was said that counts}
    Fence after(Heard heard) {
        return heard.word() instanceof Registered registered
                ? new Fence(registered.cluster(), heard.term())
                : this;
    }

    private boolean elsewhere(String other) {
        return other.isEmpty() || !other.equals(cluster);
    }
}
