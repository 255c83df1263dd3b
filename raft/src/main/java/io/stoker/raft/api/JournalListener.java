package io.stoker.raft.api;

import io.stoker.model.command.Command;
import io.stoker.model.image.StateImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// What the journal tells its owner, in order, on the journal's apply thread. Calls should hand
/// over and return.
public interface JournalListener {

    /// The state is replaced by that of a snapshot. Comes before any command, when one is found on
    /// opening; and later, when this member had fallen so far behind that the leader sent it one.
    ///
    /// @param image the state; `appliedIndex` counts the commands in it
    void restored(StateImage image);

    /// A batch was committed: it is on the disks of a majority.
    ///
    /// @param firstIndex index of the first command; the others follow without gaps. The first
    ///   command of a journal has index 1, and after [#restored] the next one is
    ///   `image.appliedIndex() + 1`.
    /// @param commands the batch
    /// @param requestIds as given to [RatisJournal#append], one a command; zeros when the batch was
    ///   replayed or proposed elsewhere
    /// @return completes when the batch was applied. The journal holds back when too many are open.
    CompletableFuture<Void> committed(long firstIndex, List<Command> commands, long[] requestIds);

    /// Asks for the state after exactly those batches that were handed to [#committed] before this
    /// call.
    CompletableFuture<StateImage> image();

    /// {@return whether a restart must replay commands that this state, from [#image], holds} A
    /// regular snapshot is then left out, up to a limit. Called on the snapshot's thread.
    default boolean needsReplay(StateImage image) {
        return false;
    }

    /// This member may append from now on (all older commands were handed over), or no longer.
    ///
    /// @param term Raft's term in which it leads or led. Each term has one leader at most, and a
    ///   later leader has a higher term: whoever obeys only the highest it has seen is never told
    ///   what to do by two.
    void leading(boolean leading, long term);

    /// All members understand a newer feature level than the state has. The leader is told, again
    /// and again until it has proposed [io.stoker.model.command.Command.RaiseFeatureLevel].
    default void understood(int level) {}

    /// The journal cannot go on: the disk is full or broken, or an entry cannot be read. Nothing
    /// follows; the process should stop.
    void failed(JournalException why);
}
