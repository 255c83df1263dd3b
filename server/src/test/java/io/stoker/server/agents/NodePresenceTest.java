package io.stoker.server.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.protocol.proto.Register;
import io.stoker.server.agents.NodePresence.Verdict;
import org.junit.jupiter.api.Test;

class NodePresenceTest {

    private final NodePresence presence = new NodePresence(1_000);

    private static Register from(String address, long place) {
        Register.Builder message = Register.newBuilder().setPlace(place);
        message.getNodeBuilder().setAddress(address);
        return message.build();
    }

    @Test
    void aRestartedAgentIsTakenAtOnceAlsoAfterAnUpgrade() {
        presence.registers(from("a", 0), 0);
        assertThat(presence.judge(from("a", 7), 10)).isEqualTo(Verdict.SAME_NODE);
        presence.registers(from("a", 7), 20);
        assertThat(presence.judge(from("a", 7), 30)).isEqualTo(Verdict.SAME_NODE);
    }

    @Test
    void aNodeThatMovedReturnsWhenItsOldStreamIsSilent() {
        presence.registers(from("a", 7), 0);
        assertThat(presence.judge(from("b", 7), 100)).isEqualTo(Verdict.UNDECIDED);
        presence.heard(300);
        assertThat(presence.judge(from("b", 7), 4_000)).isEqualTo(Verdict.UNDECIDED);
        assertThat(presence.judge(from("b", 7), 5_400)).isEqualTo(Verdict.SAME_NODE);
    }

    @Test
    void aSecondDirectoryIsACopyWhenTheFirstGoesOnSpeakingAlsoAtTheSameAddress() {
        presence.registers(from("a", 7), 0);
        assertThat(presence.judge(from("a", 8), 100)).isEqualTo(Verdict.UNDECIDED);
        presence.heard(2_000);
        assertThat(presence.judge(from("a", 8), 2_100)).isEqualTo(Verdict.COPY);
    }
}
