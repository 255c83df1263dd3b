package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.raft.api.JournalException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.junit.jupiter.api.Test;

class ProposalsTest {

    private static final JournalException LOST = new JournalException("the lead was lost");

    private final Proposals proposals = new Proposals();
    private final Proposals.Proposal proposal = proposals.add(List.of(), new long[] {7});

    @Test
    void refusesAtOnceWhatNeverGotIntoTheLog() {
        proposals.refused(proposal, LOST);
        assertThat(outcome()).isSameAs(LOST);
        assertThat(outcome().maybeCommitted()).isFalse();
    }

    @Test
    void waitsForTheLogToTellWhatBecameOfAnEntryInIt() {
        proposals.appended(proposal.call(), 3);
        proposals.refused(proposal, LOST);
        assertThat(proposal.committed()).isNotDone();
        assertThat(proposals.take(entryOf(proposals), 1)).isSameAs(proposal);
    }

    @Test
    void knowsThatNoOlderEntryFollowsTheFirstOfALaterTerm() {
        proposals.appended(proposal.call(), 3);
        proposals.refused(proposal, LOST);
        proposals.settle(3);
        assertThat(proposal.committed()).isNotDone();
        proposals.settle(4);
        assertThat(outcome().maybeCommitted()).isFalse();
        assertThat(outcome()).hasMessageContaining("try again");
    }

    @Test
    void saysThatItDoesNotKnowWhenNobodyWillTell() {
        proposals.appended(proposal.call(), 3);
        proposals.failAll(LOST);
        assertThat(outcome().maybeCommitted()).isTrue();
    }

    @Test
    void takesNobodyElsesEntryForItsOwn() {
        assertThat(proposals.take(entryOf(new Proposals()), 1)).isNotSameAs(proposal);
        assertThat(proposal.committed()).isNotDone();
    }

    private StateMachineLogEntryProto entryOf(Proposals owner) {
        return StateMachineLogEntryProto.newBuilder()
                .setClientId(owner.client().toByteString())
                .setCallId(proposal.call())
                .build();
    }

    private JournalException outcome() {
        return (JournalException) proposal.committed().exceptionNow();
    }
}
