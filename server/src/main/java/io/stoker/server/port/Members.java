package io.stoker.server.port;

import io.stoker.raft.api.Admission;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongPredicate;

/// The controllers of this cluster, as one of them knows them. Safe to call from any thread.
public interface Members {

    /// {@return who they are and how far each one is}
    JournalStatus status();

    /// {@return the name of this one}
    String self();

    /// {@return who leads, as far as this controller has heard; empty while nobody does}
    Optional<JournalMember> leader();

    /// {@return whether there is more than one}
    default boolean several() {
        return status().members().size() > 1;
    }

    /// {@return milliseconds since this controller last heard from the leader: at least so old is
    /// what its views show; 0 for the leader itself}
    long heardMillis();

    /// {@return how long a leader may be silent before another is elected}
    default long electionMillis() {
        return 0;
    }

    /// {@return whether this controller has much of its journal still to apply, as after a start:
    /// its views may be of any age}
    default boolean replaying() {
        return false;
    }

    /// {@return a test of whether a follower's views with this index show what the leader has
    /// committed by now; false until a leader is heard} One thread polls it.
    default LongPredicate catchUp() {
        return _ -> false;
    }

    /// Lets another controller in; only the leader can.
    ///
    /// @param formerSeat where it sat before, when its directory is not empty
    /// @param clockAt what its wall clock shows; older versions do not say
    /// @throws JournalException when it cannot come in; the message says what to do
    Admission admit(JournalMember newcomer, Optional<String> formerSeat, Optional<Long> clockAt)
            throws JournalException;

    /// Removes a controller; only the leader can.
    ///
    /// @throws JournalException when there is no such one, or it must stay; the message says why
    void remove(String name) throws JournalException;

    /// A controller over a journal that nobody else can reach.
    Members ALONE =
            new Members() {
                private final JournalMember self =
                        new JournalMember("controller", "127.0.0.1:1", "", "");

                @Override
                public JournalStatus status() {
                    return new JournalStatus(
                            new UUID(0, 0),
                            self.name(),
                            1,
                            Optional.of(self.name()),
                            List.of(new JournalStatus.Seen(self, 0, 0, OptionalLong.empty())));
                }

                @Override
                public String self() {
                    return self.name();
                }

                @Override
                public Optional<JournalMember> leader() {
                    return Optional.of(self);
                }

                @Override
                public long heardMillis() {
                    return 0;
                }

                @Override
                public Admission admit(
                        JournalMember newcomer, Optional<String> formerSeat, Optional<Long> clockAt)
                        throws JournalException {
                    throw new JournalException("this controller cannot be joined");
                }

                @Override
                public void remove(String name) throws JournalException {
                    throw new JournalException("this controller is the only one");
                }
            };
}
