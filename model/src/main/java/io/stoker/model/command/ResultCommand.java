package io.stoker.model.command;

import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import java.util.List;

/// Commands about the files that jobs leave.
public sealed interface ResultCommand extends Command {

    /// Says that a worker's folder has files.
    ///
    /// @param inherited the parts that its node has copied there
    record ReportFiles(long at, long jobId, long epoch, int rank, List<Part.Id> inherited)
            implements ResultCommand {
        public ReportFiles {
            inherited = List.copyOf(inherited);
        }
    }

    /// Records the manifests that nodes have made.
    record SealParts(long at, List<Sealed> parts) implements ResultCommand {
        public SealParts {
            parts = List.copyOf(parts);
        }
    }

    /// @param seal `NONE` for a folder without files, which is then no part
    record Sealed(long jobId, Part.Id part, Part.Seal seal) {}

    /// Says that a disk has a checked copy of a part.
    record AddPlace(long at, long jobId, Part.Id part, Place place) implements ResultCommand {}

    /// Says that a disk has lost a part.
    record DropPlace(long at, long jobId, Part.Id part, Place place, String why)
            implements ResultCommand {}

    /// Gives up the parts of an ended job, or of an array's tasks, that cannot be read now.
    record AcceptPartial(long at, long jobId, String by) implements ResultCommand {}

    /// Frees the GPUs of an attempt whose start cannot get an input now. It uses no retry.
    record AwaitInput(long at, long jobId, long epoch, String why) implements ResultCommand {}
}
