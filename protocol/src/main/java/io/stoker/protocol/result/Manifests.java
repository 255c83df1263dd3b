package io.stoker.protocol.result;

import io.stoker.model.edge.Sha256;
import io.stoker.model.result.Part;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import java.io.IOException;
import java.util.List;

/// What follows from a manifest.
public final class Manifests {

    private Manifests() {}

    /// {@return its summary; `NONE` if it names nothing}
    public static Part.Seal seal(ResultManifest manifest) {
        List<ResultEntry> files = files(manifest);
        return manifest.getEntriesCount() == 0
                ? Part.Seal.NONE
                : new Part.Seal(
                        Sha256.hex(manifest.toByteArray()),
                        files.size(),
                        files.stream().mapToLong(ResultEntry::getSize).sum());
    }

    public static List<ResultEntry> files(ResultManifest manifest) {
        return manifest.getEntriesList().stream()
                .filter(entry -> entry.getKind() == ResultEntry.Kind.FILE)
                .toList();
    }

    /// {@return the manifest, if it is the one that the journal has for this folder}
    public static ResultManifest checked(ResultFolder folder, ResultManifest manifest)
            throws IOException {
        if (!folder.getDigest().isEmpty() && !folder.getDigest().equals(seal(manifest).digest())) {
            throw new ResultException(
                    ResultException.Kind.DAMAGED,
                    "its list of files is not the one that was sealed");
        }
        return manifest;
    }

    /// {@return whether two entries stand for the same content, as far as they tell}
    public static boolean areAlike(ResultEntry one, ResultEntry other) {
        if (one.getKind() != other.getKind() || one.getKind() != ResultEntry.Kind.FILE) {
            return one.getKind() == other.getKind() && one.getTarget().equals(other.getTarget());
        }
        return one.getSize() == other.getSize()
                && (one.getHashed() && other.getHashed()
                        ? one.getChunksList().equals(other.getChunksList())
                                && one.getHashes().equals(other.getHashes())
                        : one.getModifiedNanos() == other.getModifiedNanos());
    }

    /// {@return where an entry lies in a whole copy of its part}
    public static String storedPath(ResultEntry entry) {
        return (entry.getBeside() == 0 ? "outputs/" : "beside/" + (entry.getBeside() - 1) + "/")
                + entry.getPath();
    }
}
