package io.stoker.agent.notify;

import io.stoker.agent.account.UserFiles;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Where one worker speaks, and where it may save.
///
/// @param notifications the file that `$STOKER_NOTIFY` names
/// @param progress the file that `$STOKER_PROGRESS_FILE` names
/// @param workingDirectory where its paths start when they are relative
/// @param checkpoints the directory that `$STOKER_CHECKPOINT_DIR` names
/// @param writable whether it may save at a path without links
/// @param startedAt when the worker was started
/// @param log takes lines that explain to the job's owner what was wrong
/// @param printed what it prints
/// @param progressPattern how it prints its progress, empty for the usual ways
/// @param searchMetric by which its sweep compares it; empty for none
/// @param files access with its rights
/// @param replaceableRank its `STOKER_RANK`, if its job has `retries.scope: worker`
public record Places(
        Path notifications,
        Path progress,
        Path workingDirectory,
        Path checkpoints,
        Predicate<Path> writable,
        FileTime startedAt,
        Consumer<String> log,
        Path printed,
        String progressPattern,
        String searchMetric,
        UserFiles files,
        Optional<Integer> replaceableRank) {

    /// {@return whether the worker may save here}
    ///
    /// @param real a path without links, so that none leads out
    public boolean hold(Path real) {
        return writable.test(real);
    }

    /// {@return the file that tells the next agent that the worker has joined its gang}
    Path joined() {
        return notifications.resolveSibling("joined");
    }
}
