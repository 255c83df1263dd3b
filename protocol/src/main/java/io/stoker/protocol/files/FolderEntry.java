package io.stoker.protocol.files;

import java.nio.file.attribute.BasicFileAttributes;

/// One name in a folder.
///
/// @param type `file`, `folder`, or `other` for a link, pipe, socket or device
public record FolderEntry(String name, String type, long bytes, long modifiedAt) {
    /// The most that are shown of a folder. An agent sends one more, if there is one.
    public static final int MAX_LISTED = 1_000;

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
