package io.stoker.model.command;

import io.stoker.model.VersionName;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.Provenance;
import java.util.List;

/// Commands about named results.
public sealed interface NamedResultCommand extends Command {
    /// {@return the result, with its owner; the number is 0 for all of it}
    VersionName name();

    /// Begins the next version.
    record SaveResult(long at, VersionName name, Provenance from) implements NamedResultCommand {}

    /// @param with users, and queues after `queue:`
    /// @param shares whether they gain access, or lose it
    record ShareResult(long at, VersionName name, List<String> with, boolean shares)
            implements NamedResultCommand {
        public ShareResult {
            with = List.copyOf(with);
        }
    }

    record DeleteResult(long at, VersionName name) implements NamedResultCommand {}

    /// Says that a disk has a whole copy. The first one seals the version.
    record AddCopy(long at, VersionName name, Part.Seal seal, Place place)
            implements NamedResultCommand {}

    record DropCopy(long at, VersionName name, Place place, String why)
            implements NamedResultCommand {}

    /// Says why no copy could be made.
    ///
    /// @param isFinal whether the files to be saved are gone
    record ReportCopyProblem(long at, VersionName name, String why, boolean isFinal)
            implements NamedResultCommand {}
}
