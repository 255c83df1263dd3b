package io.stoker.agent.store.disk;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.Descriptor;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Opens one user's plain files and nothing else, for an agent that may read more than those who
/// save. They could put a link or a named pipe into the way at any moment. So a file is first held
/// without being opened, which Java cannot do, and what is held is looked at and then opened.
public final class OwnedFiles implements Opening {

    private final int owner;
    private final UserFiles files;

    /// @param owner the user, by number
    public OwnedFiles(int owner, UserFiles files) {
        this.owner = owner;
        this.files = files;
    }

    @Override
    public UserFiles files() {
        return files;
    }

    @Override
    public FileChannel open(Path file) throws IOException {
        return files.access(() -> {
            try (Descriptor held = Descriptor.hold(file)) {
                if (!Files.readSymbolicLink(held.path()).equals(file)
                        || !Files.isRegularFile(held.path())) {
                    throw new ChangedMeanwhileException(file);
                }
                requireOwner(file, (int) Files.getAttribute(held.path(), "unix:uid"));
                return FileChannel.open(held.path(), StandardOpenOption.READ);
            }
        });
    }

    @Override
    public void requireOwner(Path at, int uid) throws IOException {
        if (uid != owner) {
            throw new IOException(
                    "expected files of the job's user %d, found %s of user %d; save a copy of it"
                            .formatted(owner, at, uid));
        }
    }
}
