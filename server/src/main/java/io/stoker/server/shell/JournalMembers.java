package io.stoker.server.shell;

import io.stoker.raft.AgreedClock;
import io.stoker.raft.Membership;
import io.stoker.raft.api.Admission;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.port.Members;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// The members of the Raft journal.
record JournalMembers(
        Membership membership, AgreedClock clock, Consumer<UntrustedException> refusals)
        implements Members {

    @Override
    public JournalStatus status() {
        return membership.status();
    }

    @Override
    public String self() {
        return membership.self().name();
    }

    @Override
    public Optional<JournalMember> leader() {
        return membership.leader();
    }

    @Override
    public boolean replaying() {
        return membership.replaying();
    }

    @Override
    public LongPredicate catchUp() {
        return membership.catchUp();
    }

    @Override
    public long heardMillis() {
        return membership.heardMillis();
    }

    @Override
    public Admission admit(
            JournalMember newcomer, Optional<String> formerSeat, Optional<Long> clockAt)
            throws JournalException {
        Optional<String> skew =
                clockAt.flatMap(at ->
                        AgreedClock.complaint(
                                newcomer.name(), at - clock.millis(), "the cluster's"));
        // One that comes back may be needed for the next majority, and be the one that is right.
        if (skew.isPresent() && formerSeat.isEmpty()) {
            refusals.accept(new UntrustedException(Refusal.CLOCK_SKEW, skew.get()));
            throw new JournalException(skew.get());
        }
        return membership.admit(newcomer, formerSeat);
    }

    @Override
    public void remove(String name) throws JournalException {
        membership.remove(name);
    }

    @Override
    public long electionMillis() {
        return membership.electionMillis();
    }
}
