package io.stoker.server.agents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// What a leader does only after the others agreed that it leads.
class LeadProofTest {

    private final ArrayDeque<CompletableFuture<Void>> rounds = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final LeadProof proof =
            new LeadProof(() -> {
                rounds.add(new CompletableFuture<>());
                return rounds.getLast();
            });

    @Test
    void countsOnlyRoundsThatBeganAfterwards() {
        proof.then(() -> done.add("first"));
        proof.then(() -> done.add("second"));
        proof.then(() -> done.add("third"));

        assertThat(rounds).hasSize(1);
        rounds.remove().complete(null);
        assertThat(done).containsExactly("first");
        rounds.remove().complete(null);
        assertThat(done).containsExactly("first", "second", "third");
        assertThat(rounds).isEmpty();
    }

    @Test
    void goesOnBehindWorkThatFails() {
        proof.then(() -> {
            throw new IllegalStateException("a mistake of its own");
        });
        proof.then(() -> done.add("next"));
        rounds.remove().complete(null);
        rounds.remove().complete(null);

        assertThat(done).containsExactly("next");
    }

    @Test
    void doesNothingWhereTheOthersHaveAnotherLeader() {
        proof.then(() -> done.add("too late"));
        rounds.remove().completeExceptionally(new IllegalStateException("another one leads"));
        proof.then(() -> done.add("elected again"));
        rounds.remove().complete(null);

        assertThat(done).containsExactly("elected again");
    }
}
