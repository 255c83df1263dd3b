package io.stoker.agent.core;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Whom an agent calls when it looks for the leader, and how soon: whoever is said to lead, then
/// all controllers that it was started with or heard of, in turn. One writer.
final class Controllers {
    private final List<String> given;
    private final long firstPauseMillis;
    private final long mostPauseMillis;
    private List<String> all;
    private int turn;
    private String hint = "";
    private String called = "";
    private final Set<String> unanswered = new LinkedHashSet<>();
    private boolean followsHint;
    private long pauseMillis;

    /// @param given those that the agent was started with, at least one
    Controllers(List<String> given, long firstPauseMillis, long mostPauseMillis) {
        if (given.isEmpty()) {
            throw new IllegalArgumentException("controllers: expected at least one, found none");
        }
        this.given = List.copyOf(given);
        this.all = this.given;
        this.firstPauseMillis = firstPauseMillis;
        this.mostPauseMillis = mostPauseMillis;
        this.pauseMillis = firstPauseMillis;
    }

    /// {@return whom to call now}
    String next() {
        followsHint = !hint.isEmpty();
        if (hint.isEmpty()) {
            called = all.get(turn);
            turn = (turn + 1) % all.size();
        } else {
            called = hint;
            hint = "";
        }
        return called;
    }

    /// {@return how long to wait before the next call. Pauses grow, but only after each controller
    /// was called as often as the others}
    long pauseMillis() {
        long pause = pauseMillis;
        if (turn == 0) {
            pauseMillis = Math.min(pauseMillis * 2, mostPauseMillis);
        }
        return pause;
    }

    /// {@return the controller that was called last}
    String called() {
        return called;
    }

    /// Has the next call go to the same controller as the last.
    void again() {
        hint = called;
    }

    /// Somebody says who leads.
    ///
    /// @return whether that is worth a call at once: it is not the one that was just called, and
    ///   who says so is not himself one who was said to lead. While a leader is chosen two may each
    ///   name the other
    boolean led(String leader) {
        if (leader.isEmpty() || leader.equals(called)) {
            return false;
        }
        hint = leader;
        return !followsHint;
    }

    /// The leader was found, and says who the controllers are.
    void found(List<String> controllers) {
        learn(controllers);
        unanswered.clear();
        pauseMillis = firstPauseMillis;
    }

    /// The leader says who the controllers are. Those that the agent was started with stay: they
    /// may be names for places to which controllers move.
    void learn(List<String> controllers) {
        Set<String> together = new LinkedHashSet<>(controllers);
        together.addAll(given);
        all = new ArrayList<>(together);
        // After the loss of its leader the agent asks somebody else first.
        turn = (Math.max(0, all.indexOf(called)) + 1) % all.size();
    }

    /// {@return whether another one may lead when one is silent}
    boolean several() {
        return all.size() > 1;
    }

    /// The controller that was called last did not answer in time.
    void timedOut() {
        unanswered.add(called);
    }

    /// {@return whether another controller names the called one as leader after it timed out} Then
    /// it is not frozen, but needs longer to write a registration.
    boolean callsSlowLeader() {
        return followsHint && unanswered.contains(called);
    }
}
