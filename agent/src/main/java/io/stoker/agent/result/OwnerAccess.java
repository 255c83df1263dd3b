package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.Descriptor;
import io.stoker.protocol.files.FileRights;
import io.stoker.protocol.files.OpenFolder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;

/// Lets the agent read what a job has closed to its own user, as with `chmod 000`. The owner gets
/// the permission until [#close], and other threads are still told the job's mode. For one thread,
/// which calls it with the owner's rights.
final class OwnerAccess implements Closeable {

    private static final int READ = 0400;
    private static final int READ_AND_SEARCH = 0500;

    /// The permissions that are given now. A file has one mode for all its readers, also for those
    /// of another agent in this process, so the process has one table.
    private static final class Grants {
        static final Grants OF_PROCESS = new Grants();

        final Map<Object, Grant> byFileKey = new ConcurrentHashMap<>();
        final AtomicLong revoked = new AtomicLong();
    }

    private final Deque<Found> held = new ArrayDeque<>();

    private record Grant(int bits, int readers) {}

    /// @param mode as the job has set it
    record Found(Path path, PosixFileAttributes attributes, int mode) {}

    static Found find(OpenFolder folder, Path name) throws IOException {
        return find(
                folder.path().resolve(name), () -> (PosixFileAttributes) folder.attributes(name));
    }

    static Found find(Path path) throws IOException {
        return find(
                path,
                () ->
                        Files.readAttributes(
                                path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
    }

    private static Found find(Path path, FileRights.Call<PosixFileAttributes> stat)
            throws IOException {
        while (true) {
            long revoked = Grants.OF_PROCESS.revoked.get();
            PosixFileAttributes found = stat.run();
            int mode = found.permissions().stream().mapToInt(one -> 0400 >> one.ordinal()).sum();
            if (Grants.OF_PROCESS.byFileKey.get(found.fileKey()) instanceof Grant grant) {
                return new Found(path, found, mode & ~grant.bits());
            }
            // Otherwise the mode may be that of a grant which has just ended.
            if (revoked == Grants.OF_PROCESS.revoked.get()) {
                return new Found(path, found, mode);
            }
        }
    }

    /// Makes a file or folder readable, unless it is.
    void grant(Found file) {
        int bits = (file.attributes().isDirectory() ? READ_AND_SEARCH : READ) & ~file.mode();
        if (bits != 0) {
            Grants.OF_PROCESS.byFileKey.merge(
                    file.attributes().fileKey(),
                    new Grant(bits, 1),
                    (others, _) -> new Grant(others.bits(), others.readers() + 1));
            held.push(file);
            change(file, mode -> mode | bits);
        }
    }

    /// The descriptor keeps a link that has taken the file's place from being followed.
    private static void change(Found file, IntUnaryOperator change) {
        try (Descriptor same = Descriptor.hold(file.path())) {
            Map<String, Object> now = Files.readAttributes(same.path(), "unix:fileKey,mode");
            if (file.attributes().fileKey().equals(now.get("fileKey"))
                    && now.get("mode") instanceof Integer mode) {
                Files.setAttribute(same.path(), "unix:mode", change.applyAsInt(mode & 07777));
            }
        } catch (IOException goneOrAnotherUsers) {
            // Reading it then fails, and names it.
        }
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /// The same as [#close], for a thread that has the agent's rights.
    void close(UserFiles owner) throws IOException {
        if (!held.isEmpty()) {
            owner.access(() -> {
                close();
                return null;
            });
        }
    }

    /// Restores the modes, the innermost first. More may be granted afterwards.
    @Override
    public void close() {
        while (held.poll() instanceof Found file) {
            Grants.OF_PROCESS.byFileKey.computeIfPresent(
                    file.attributes().fileKey(),
                    (_, grant) -> {
                        if (grant.readers() > 1) {
                            return new Grant(grant.bits(), grant.readers() - 1);
                        }
                        change(file, mode -> mode & ~grant.bits());
                        Grants.OF_PROCESS.revoked.incrementAndGet();
                        return null;
                    });
        }
    }
}
