package io.stoker.raft;

import io.stoker.raft.api.JournalException;
import io.stoker.raft.storage.Scrubber;
import org.apache.ratis.server.RaftServer;

/// Stores a running member's state anew when one of its files has gone bad.
record LiveRepair(JournalMachine machine, RaftServer.Division division)
        implements Scrubber.Journal {

    @Override
    public void replace(boolean purge) {
        long reached = machine.snapshotNow();
        if (purge) {
            // A follower that lags then gets the snapshot, not the damaged entries.
            machine.purge(reached);
        }
    }

    /// Ratis cannot be made to begin a new file. A member of several may have acknowledged entries
    /// that it has not applied, so a snapshot would not keep its promises. A single one keeps
    /// running until its snapshot is written, because its memory holds the only copy.
    @Override
    public void stop(String problem) {
        boolean alone = division.getRaftConf().getAllPeers().size() == 1;
        if (alone) {
            machine.applyNoMore();
            machine.snapshotNow();
        }
        machine.fail(
                new JournalException(
                        problem
                                + (alone
                                        ? ". Start the controller again: it goes on from a new snapshot"
                                        : ". Move the data directory away, and start this controller with --join")));
    }
}
