package io.stoker.agent.store.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// What the store asks of the disk that it writes to. What was not forced may be lost or half there
/// after the machine has lost its power, in any order; a test makes that happen.
public interface Disk {

    /// Makes a file that is not there yet.
    NewFile create(Path file) throws IOException;

    /// Gives a file another name in one step, in place of what has that name. Lasts once the
    /// directory is forced.
    void rename(Path from, Path to) throws IOException;

    /// Deletes a file if it is there. Lasts once the directory is forced.
    void delete(Path file) throws IOException;

    /// Deletes an empty directory if it is there. Lasts once its parent is forced.
    void deleteDirectory(Path directory) throws IOException;

    /// Returns when the names in a directory will outlast a loss of power.
    void forceDirectory(Path directory) throws IOException;

    /// A file that is being written.
    interface NewFile extends Closeable {

        /// Adds all of the buffer's bytes.
        void write(ByteBuffer bytes) throws IOException;

        /// Returns when everything written will outlast a loss of power.
        void force() throws IOException;
    }
}
