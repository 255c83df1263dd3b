package io.stoker.protocol.result;

import io.stoker.protocol.files.ArchiveReader;
import java.io.IOException;

/// Why the files of a result cannot be had.
public final class ResultException extends IOException {
    private static final long serialVersionUID = 1;

    public enum Kind {
        /// A node or the store does not answer now.
        AWAY,
        /// The disk no longer has the folder.
        GONE,
        /// The files differ from their manifest.
        DAMAGED,
        /// The receiving node lacks room; another may have it.
        NO_ROOM,
        /// Repeating the request would not help.
        REFUSED
    }

    private final Kind kind;

    public ResultException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    /// {@return a failure, as one of this kind unless it has its own}
    public static ResultException of(IOException failed, Kind otherwise) {
        return failed instanceof ResultException known
                ? known
                : new ResultException(otherwise, ArchiveReader.describe(failed));
    }

    public Kind kind() {
        return kind;
    }
}
