package io.stoker.agent.files;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.cleanup.DiskUse;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.Trees;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.FileRights;
import io.stoker.protocol.files.PieceInput;
import io.stoker.protocol.proto.EndedJob;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// The copies of other nodes' outputs that jobs here read, in `inputs/JOB/VERSION`. A copy gets its
/// name once it is whole. Safe for any thread.
public final class InputCopies {
    private static final long POLL_MILLIS = 50;
    private static final long DISK_CHECK_BYTES = 4 << 20;

    private final Path root;
    private final OutputSpace space;
    private final Set<Path> copying = ConcurrentHashMap.newKeySet();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicLong receivedFrames = new AtomicLong();

    /// This node has no room for a copy; another may.
    static final class NoRoomException extends IOException {
        private static final long serialVersionUID = 1;

        NoRoomException(String message) {
            super(message);
        }
    }

    public InputCopies(Directories directories, OutputSpace space) {
        this.root = directories.workers().resolveSibling("inputs");
        this.space = space;
    }

    /// {@return a number that grows while any copy gets on}
    long progress() {
        return receivedFrames.get();
    }

    /// {@return a whole copy, which is made unless it is here}
    ///
    /// @param source opens a call whose offer has been read
    /// @param wanted throws once the start is aborted
    Path copy(
            long input,
            String version,
            Optional<JobUser> user,
            FileRights.Call<Frames> source,
            Runnable wanted)
            throws IOException, InterruptedException {
        String name = Long.toString(input);
        Path place =
                root.resolve(name)
                        .resolve(
                                UUID.nameUUIDFromBytes(version.getBytes(StandardCharsets.UTF_8))
                                        .toString());
        while (!copying.add(place)) {
            wanted.run();
            Thread.sleep(POLL_MILLIS);
        }
        Path partial = place.resolveSibling("partial-" + place.getFileName());
        try {
            if (!Files.isDirectory(place)) {
                create(partial, name, user);
                try (Frames frames = source.run()) {
                    receive(frames, partial.resolve(name), user, wanted);
                }
                Files.move(partial, place, StandardCopyOption.ATOMIC_MOVE);
            }
            return place.resolve(name);
        } finally {
            delete(partial);
            copying.remove(place);
        }
    }

    /// Other accounts may pass through to their own copies.
    private void create(Path partial, String name, Optional<JobUser> user) throws IOException {
        delete(partial);
        for (Path above : List.of(root, root.resolve(name), partial)) {
            Files.setPosixFilePermissions(
                    Files.createDirectories(above), PosixFilePermissions.fromString("rwx--x--x"));
        }
        Path folder =
                Files.createDirectory(
                        partial.resolve(name),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
        if (user.isPresent()) {
            user.get().own(folder);
        }
    }

    private void receive(Frames frames, Path folder, Optional<JobUser> user, Runnable wanted)
            throws IOException {
        var transfer = new Transfer(frames, wanted);
        frames.write(Frames.Type.READY);
        for (Frames.Frame frame = transfer.next();
                frame.type() != Frames.Type.END;
                frame = transfer.next()) {
            String below = ChunkSender.require(frame, Frames.Type.START).text();
            if (!below.matches("\\d{0,10}")) {
                throw new IOException(
                        "expected the index of a task, found '%.50s'".formatted(below));
            }
            var archive =
                    new PieceInput(() ->
                            Optional.of(
                                    ChunkSender.require(transfer.next(), Frames.Type.DATA)
                                            .bytes()));
            new ArchiveReader(archive, new UserRights(user)).unpack(folder.resolve(below));
            ChunkSender.require(transfer.next(), Frames.Type.EXIT);
        }
    }

    /// Reads the frames of one copy while there is room, also for the copies beside it.
    private final class Transfer {
        private final Frames frames;
        private final Runnable wanted;
        private final long limitBytes = space.mostBytes(DiskSpace.of(root).totalBytes());
        private final long otherBytes = DiskUse.bytes(root) - receivedBytes.get();
        private long nextCheckBytes;

        Transfer(Frames frames, Runnable wanted) {
            this.frames = frames;
            this.wanted = wanted;
        }

        Frames.Frame next() throws IOException {
            Frames.Frame frame;
            do {
                wanted.run();
                frame = frames.read();
                receivedFrames.incrementAndGet();
            } while (frame.type() == Frames.Type.READY);
            if (frame.type() == Frames.Type.ERRORS) {
                throw new IOException(frame.text());
            }
            requireRoom(receivedBytes.addAndGet(frame.bytes().length));
            return frame;
        }

        private void requireRoom(long received) throws NoRoomException {
            if (limitBytes > 0 && otherBytes + received > limitBytes) {
                throw new NoRoomException(
                        "this node's copies of inputs would take more than the %s that nodeOutputLimit allows"
                                .formatted(Cleanup.size(limitBytes)));
            }
            if (received >= nextCheckBytes) {
                nextCheckBytes = received + DISK_CHECK_BYTES;
                if (DiskSpace.of(root).nearlyFull()) {
                    throw new NoRoomException("this node's disk is nearly full");
                }
            }
        }
    }

    /// {@return the jobs whose outputs have copies here}
    public List<Long> jobs() {
        return names().filter(name -> name.matches("\\d{1,18}")).map(Long::valueOf).toList();
    }

    private Stream<String> names() {
        return Stream.of(Objects.requireNonNullElse(root.toFile().list(), new String[0]));
    }

    /// Deletes the copies of these jobs' outputs, which no unfinished job reads.
    ///
    /// @return how many jobs had copies
    public int prune(Collection<EndedJob> unneeded) throws IOException {
        Set<Long> copied = Set.copyOf(jobs());
        int removed = 0;
        for (EndedJob job : unneeded) {
            Path folder = root.resolve(Long.toString(job.getJobId()));
            if (copied.contains(job.getJobId())
                    && copying.stream().noneMatch(place -> place.startsWith(folder))) {
                // First, so that no job finds a part of a copy.
                Files.move(folder, root.resolve(Cleanup.REMOVED + UUID.randomUUID()));
                removed++;
            }
        }
        names().filter(name -> name.startsWith(Cleanup.REMOVED))
                .forEach(name -> delete(root.resolve(name)));
        return removed;
    }

    private static void delete(Path folder) {
        if (Files.exists(folder)) {
            Trees.deleteIfPossible(folder);
        }
    }
}
