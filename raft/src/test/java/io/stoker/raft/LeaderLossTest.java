package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class LeaderLossTest {

    private static String after(String leader, LeaderLoss.Standing... members) {
        return Stream.of(members).min(LeaderLoss.Standing.after(leader)).orElseThrow().id();
    }

    private static LeaderLoss.Standing at(long index, String name) {
        return new LeaderLoss.Standing(TermIndex.valueOf(1, index), name);
    }

    @Test
    void theLeadGoesRoundAmongEquals() {
        assertThat(after("a", at(7, "b"), at(7, "c"))).isEqualTo("b");
        assertThat(after("b", at(7, "a"), at(7, "c"))).isEqualTo("c");
        assertThat(after("c", at(7, "a"), at(7, "b"))).isEqualTo("a");
    }

    @Test
    void aLongerLogGoesBeforeTheTurn() {
        assertThat(after("a", at(7, "b"), at(8, "c"))).isEqualTo("c");
    }
}
