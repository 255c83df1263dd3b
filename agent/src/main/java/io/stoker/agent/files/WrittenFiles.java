package io.stoker.agent.files;

import io.stoker.agent.workdir.Retention;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.protocol.files.FileRights;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Tells the files that a job wrote into its own directory from those of its upload.
public final class WrittenFiles {
    private static final String MARKER = "unpacked";
    private static final List<String> CACHES =
            List.of("__pycache__", ".cache", ".git", "node_modules");

    /// File times advance with the kernel's tick, which is at most 10 ms.
    private static final long TICK_NANOS = 11_000_000;

    private final Path work;
    private final FileRights rights;
    private final FileTime since;

    public WrittenFiles(WorkerDirectory directory, FileRights rights) throws IOException {
        Path marker = directory.path().resolve(MARKER);
        this.work = directory.work();
        this.rights = rights;
        this.since =
                Files.exists(marker) ? Files.getLastModifiedTime(marker) : FileTime.fromMillis(0);
    }

    /// Called after the agent's last change to the upload.
    public static void begin(WorkerDirectory directory) throws IOException {
        LockSupport.parkNanos(TICK_NANOS);
        Files.writeString(directory.path().resolve(MARKER), "");
    }

    /// {@return whether an entry of a folder is, or holds, such a file}
    boolean includes(String folder, String entry) throws IOException {
        return rights.run(() -> holdsAny(work.resolve(folder).resolve(entry), 0));
    }

    /// {@return whether a file is one, or a folder is searched for them}
    public boolean mayHold(Path path, boolean folder) throws IOException {
        return folder ? !isInstalled(path) : holdsAny(path, 0);
    }

    private boolean holdsAny(Path path, int depth) throws IOException {
        try {
            if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                // Unlike the time of modification, `mv` and `tar` do not keep this one.
                return Files.getAttribute(path, "unix:ctime", LinkOption.NOFOLLOW_LINKS)
                                instanceof FileTime changed
                        && changed.compareTo(since) >= 0;
            }
            if (depth > 100 || isInstalled(path)) {
                return false;
            }
            try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                for (Path child : children) {
                    if (holdsAny(child, depth + 1)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (NoSuchFileException | AccessDeniedException notReadable) {
            return false;
        }
    }

    private static boolean isInstalled(Path folder) {
        return CACHES.contains(String.valueOf(folder.getFileName()))
                || Retention.isEnvironment(folder);
    }
}
