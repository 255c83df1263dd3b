package io.stoker.agent.store.disk;

import io.stoker.agent.account.UserFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// How the files of a checkpoint are opened.
public sealed interface Opening permits Opening.ByPath, OwnedFiles {

    /// @param file an absolute path without links
    FileChannel open(Path file) throws IOException;

    /// @throws IOException when what this user owns is not the job's to save
    void requireOwner(Path at, int uid) throws IOException;

    /// {@return the rights with which they are listed}
    default UserFiles files() {
        return UserFiles.AGENT;
    }

    /// For jobs that may read all that their agent may.
    record ByPath() implements Opening {
        @Override
        public FileChannel open(Path file) throws IOException {
            return FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        }

        @Override
        public void requireOwner(Path at, int uid) {}
    }
}
