package io.stoker.protocol.files;

import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/// One name in a folder.
///
/// @param type `file`, `folder`, or `other` for a link, pipe, socket or device
public record FolderEntry(String name, String type, long bytes, long modifiedAt) {
    /// The most that are shown of a folder. An agent sends one more, if there is one.
    public static final int MAX_LISTED = 1_000;

    /// Begins the word of a [#deletion], and no path in an archive.
    private static final String DELETION = "other/0/0//";

    /// {@return an entry that says when and why files are missing} Readers before 0.5.0 show it as
    /// a name.
    public static FolderEntry deletion(String explanation) {
        return parse(DELETION + explanation);
    }

    /// {@return the explanation, if this is the word of a [#deletion]}
    public static Optional<String> deletionIn(String word) {
        return word.startsWith(DELETION)
                ? Optional.of(word.substring(DELETION.length()))
                : Optional.empty();
    }

    static FolderEntry of(String name, BasicFileAttributes found) {
        String type = found.isRegularFile() ? "file" : found.isDirectory() ? "folder" : "other";
        return new FolderEntry(
                name,
                type,
                found.isRegularFile() ? found.size() : 0,
                found.lastModifiedTime().toMillis());
    }

    /// {@return the entry as one word of a frame}
    public String word() {
        return type + "/" + bytes + "/" + modifiedAt + "/" + name;
    }

    /// Reads a [#word()].
    public static FolderEntry parse(String word) {
        String[] parts = word.split("/", 4);
        return new FolderEntry(
                parts[3], parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    }
}
