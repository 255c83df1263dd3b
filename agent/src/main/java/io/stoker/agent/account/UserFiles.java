package io.stoker.agent.account;

import io.stoker.agent.os.Descriptor;
import io.stoker.agent.os.EffectiveAccess;
import io.stoker.agent.os.ThreadIdentity;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// File access where a job can put links and named pipes into the way: with the rights of the job's
/// account, and without waiting for the other end of a pipe.
///
/// @param account empty for a job that runs as the agent's user
public record UserFiles(Optional<Account> account) {
    /// The agent's own rights.
    public static final UserFiles AGENT = new UserFiles(Optional.empty());

    /// A file is of another kind or owner than expected, or too large.
    public static final class UnexpectedFile extends IOException {
        private static final long serialVersionUID = 1;

        UnexpectedFile(Path file, int maxBytes) {
            super(
                    "%s: expected a plain file of at most %d bytes"
                            .formatted(file.getFileName(), maxBytes));
        }
    }

    /// {@return the rights of the user to whom a root agent has given a folder, without further
    /// groups}
    public static UserFiles ofOwner(Path folder) throws IOException {
        int uid = (int) Files.getAttribute(folder, "unix:uid");
        int gid = (int) Files.getAttribute(folder, "unix:gid");
        return uid == 0 || (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid") != 0
                ? AGENT
                : new UserFiles(
                        Optional.of(
                                new Account(
                                        String.valueOf(uid),
                                        uid,
                                        gid,
                                        folder,
                                        List.of(gid),
                                        List.of())));
    }

    /// Runs file access with these rights: see [ThreadIdentity#as]. It asks about files through
    /// [EffectiveAccess].
    public <T extends @Nullable Object> T access(ThreadIdentity.Action<T> action)
            throws IOException {
        return account.orElse(null) instanceof Account one
                ? ThreadIdentity.as(one.uid(), one.gid(), one.groups(), action)
                : action.run();
    }

    /// {@return whether a test such as `Files::isDirectory` holds with these rights}
    public boolean test(Path path, Predicate<Path> test) {
        try {
            return access(() -> test.test(path));
        } catch (IOException noRights) {
            return false;
        }
    }

    public boolean exists(Path path) {
        return test(path, EffectiveAccess::exists);
    }

    public FileTime modifiedAt(Path path) throws IOException {
        return access(() -> Files.getLastModifiedTime(path));
    }

    /// {@return the content of a regular file} It must be the account's own: a link into
    /// `/proc/self/fd` leads past the folders that guard the files which the agent has open.
    public byte[] read(Path file, int maxBytes) throws IOException {
        return access(() -> {
            try (Descriptor held = Descriptor.hold(file)) {
                int owner = (int) Files.getAttribute(held.path(), "unix:uid");
                if (!Files.isRegularFile(held.path())
                        || Files.size(held.path()) > maxBytes
                        || account.filter(one -> one.uid() != owner).isPresent()) {
                    throw new UnexpectedFile(file, maxBytes);
                }
                return SmallFile.bytes(held.path(), maxBytes);
            }
        });
    }

    public String text(Path file, int maxBytes) throws IOException {
        return new String(read(file, maxBytes), StandardCharsets.UTF_8);
    }

    /// Writes to a regular file that exists.
    ///
    /// @param how `APPEND` or `TRUNCATE_EXISTING`
    public void write(Path file, byte[] bytes, StandardOpenOption how) throws IOException {
        access(() -> {
            try (Descriptor held = Descriptor.hold(file)) {
                if (!Files.isRegularFile(held.path())) {
                    throw new IOException(file + ": expected a regular file");
                }
                return Files.write(held.path(), bytes, how);
            }
        });
    }

    /// Puts a new file in the place of whatever has its name, in one step.
    public void replace(Path file, String text) throws IOException {
        replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    public void replace(Path file, byte[] bytes) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".next");
        access(() -> {
            Files.deleteIfExists(next);
            Files.write(next, bytes, StandardOpenOption.CREATE_NEW);
            return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        });
    }

    /// Writes a short line into a named pipe, and fails when that is full.
    public void send(Path pipe, String line) throws IOException {
        try (Descriptor opened = access(() -> Descriptor.nonBlocking(pipe))) {
            if (!opened.write(line.getBytes(StandardCharsets.US_ASCII))) {
                throw new IOException(pipe + " is full");
            }
        }
    }
}
