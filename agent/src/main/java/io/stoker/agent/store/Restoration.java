package io.stoker.agent.store;

import io.stoker.agent.account.Account;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.Trees;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.protocol.proto.CheckpointEntry;
import io.stoker.protocol.proto.CheckpointFile;
import io.stoker.protocol.proto.CheckpointPiece;
import io.stoker.protocol.proto.FileStamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Puts a checkpoint back where it was. Its files are made in a directory of their own and moved
/// into place once each chunk has been found to be the right one, so whoever looks for checkpoints
/// finds no half one.
///
/// That directory lies beside the job's, in the agent's own. In the job's another of its user's
/// programs could put a link to anything into the way while an agent writes there that may do more
/// than that user.
final class Restoration {
    private static final String ASIDE = Survey.OWN_PREFIX + "restoring-";
    private static final Path FRESH = Path.of("fresh");
    private static final Path FOLDER = Path.of("folder");

    private final String name;
    private final ContentId id;
    private final List<CheckpointEntry> entries;
    private final Lanes lanes;
    private final Path directory;

    /// @param name where it lies below `directory`; empty for all of that
    /// @param parts of one checkpoint: what several have counts once
    /// @param directory the job's checkpoint directory
    Restoration(String name, List<Manifest> parts, Lanes lanes, Path directory) {
        Map<String, CheckpointEntry> merged = new LinkedHashMap<>();
        for (Manifest part : parts) {
            part.content()
                    .getEntriesList()
                    .forEach(entry -> merged.putIfAbsent(entry.getPath(), entry));
        }
        this.name = name;
        this.id = parts.getFirst().id();
        this.entries = List.copyOf(merged.values());
        this.lanes = lanes;
        this.directory = directory;
    }

    private record Stretch(Path file, long from, CheckpointPiece piece) {}

    /// {@return the parts of a checkpoint by the names that they get}
    ///
    /// Workers on several nodes may have saved different files under one name. Then the first keeps
    /// it, and the others lie below `part-1`, `part-2` and so on.
    static Map<String, List<Manifest>> named(List<Manifest> parts) {
        Map<String, List<Manifest>> named = new LinkedHashMap<>();
        for (Manifest part : parts) {
            String name = part.content().getName();
            if (!fits(named.getOrDefault(name, List.of()), part)) {
                String own = "part-" + part.content().getPart();
                name = name.isEmpty() ? own : own + "/" + name;
            }
            named.computeIfAbsent(name, _ -> new ArrayList<>()).add(part);
        }
        return named;
    }

    private static boolean fits(List<Manifest> alike, Manifest other) {
        Map<String, CheckpointEntry> known = new HashMap<>();
        for (Manifest one : alike) {
            one.content().getEntriesList().forEach(entry -> known.put(entry.getPath(), entry));
        }
        return known.isEmpty()
                || other.content().getEntriesList().stream()
                        .allMatch(entry -> {
                            CheckpointEntry there = known.getOrDefault(entry.getPath(), entry);
                            return there.getLink().equals(entry.getLink())
                                    && there.hasDirectory() == entry.hasDirectory()
                                    && there.getFile()
                                            .getPiecesList()
                                            .equals(entry.getFile().getPiecesList());
                        });
    }

    private Path target() {
        return name.isEmpty() ? directory : directory.resolve(name);
    }

    /// {@return whether the checkpoint lies there as it was saved}
    ///
    /// @param restored its files as they were when it was put back, if it was
    boolean isThere(List<CheckpointEntry> restored) throws IOException {
        Survey survey;
        try {
            survey = survey();
        } catch (NoSuchFileException | AccessDeniedException gone) {
            return false;
        }
        return same(survey, entries) || same(survey, restored);
    }

    private static boolean same(Survey survey, List<CheckpointEntry> entries) {
        Map<String, CheckpointEntry> byPath = new HashMap<>();
        entries.forEach(entry -> byPath.put(entry.getPath(), entry));
        return survey.found().size() == entries.size()
                && survey.found().stream()
                        .allMatch(found ->
                                Optional.ofNullable(byPath.get(found.path()))
                                        .filter(entry -> same(found, entry))
                                        .isPresent());
    }

    /// {@return its files as they are now}
    List<CheckpointEntry> found() throws IOException {
        try {
            return survey().entries();
        } catch (AccessDeniedException closed) {
            return List.of();
        }
    }

    private Survey survey() throws IOException {
        return UserFiles.ofOwner(directory).access(() -> Survey.of(target()));
    }

    private static boolean same(Survey.Found found, CheckpointEntry entry) {
        return found.path().equals(entry.getPath())
                && found.mode() == entry.getMode()
                && switch (found.kind()) {
                    case Survey.Kind.Folder() -> entry.hasDirectory();
                    case Survey.Kind.Link(String to) ->
                            entry.hasLink() && to.equals(entry.getLink());
                    // After a loss of power a file may be shorter, with the times that it had.
                    case Survey.Kind.Plain(long size, FileStamp stamp) ->
                            entry.hasFile()
                                    && size == entry.getFile().getSize()
                                    && stamp.equals(entry.getFile().getStamp());
                };
    }

    /// Makes the files and moves them into place.
    void run(JobChunks chunks) throws IOException {
        Files.createDirectories(directory);
        Path aside = directory.resolveSibling(ASIDE + id);
        if (Files.exists(aside, LinkOption.NOFOLLOW_LINKS)) {
            Trees.delete(aside);
        }
        Files.createDirectory(
                aside,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try {
            make(chunks, aside.resolve(FRESH));
            place(aside);
        } finally {
            Trees.delete(aside);
        }
    }

    /// Deletes what an agent left that died while it put checkpoints back.
    ///
    /// @param jobs where the jobs' checkpoint directories are
    static void deleteHalfDone(Path jobs) throws IOException {
        List<Path> left = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(jobs, ASIDE + "*")) {
            all.forEach(left::add);
        }
        for (Path one : left) {
            Trees.delete(one);
        }
    }

    private void make(JobChunks chunks, Path fresh) throws IOException {
        List<Stretch> stretches = new ArrayList<>();
        for (CheckpointEntry entry : entries) {
            make(entry, at(fresh, entry), stretches);
        }
        lanes.run(stretches.size(), () -> new Lane(chunks, stretches));
        for (CheckpointEntry entry : entries.reversed()) {
            if (!entry.hasLink()) {
                Files.setPosixFilePermissions(at(fresh, entry), permissions(entry.getMode()));
            }
            handOver(at(fresh, entry));
        }
    }

    /// Gives a file to the owner of the job's directory while it is still out of that user's reach.
    private void handOver(Path file) throws IOException {
        if (UserFiles.ofOwner(directory).account().orElse(null) instanceof Account owner) {
            Files.setAttribute(file, "unix:gid", owner.gid(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(file, "unix:uid", owner.uid(), LinkOption.NOFOLLOW_LINKS);
        }
    }

    private static Path at(Path root, CheckpointEntry entry) {
        return entry.getPath().isEmpty() ? root : root.resolve(entry.getPath());
    }

    private static void make(CheckpointEntry entry, Path at, List<Stretch> stretches)
            throws IOException {
        if (entry.hasDirectory()) {
            Files.createDirectory(at);
        } else if (entry.hasLink()) {
            Files.createSymbolicLink(at, Path.of(entry.getLink()));
        } else {
            Files.createFile(at);
            CheckpointFile file = entry.getFile();
            long from = 0;
            for (CheckpointPiece piece : file.getPiecesList()) {
                stretches.add(new Stretch(at, from, piece));
                from += piece.getSizesList().stream().mapToLong(Integer::longValue).sum();
            }
        }
    }

    /// Moves the files to where they belong; what is there already comes here. Each folder is
    /// opened from the one above it, past no link.
    private void place(Path aside) throws IOException {
        Path old = Files.createDirectory(aside.resolve("old"));
        try (SecureDirectoryStream<Path> to = open(directory);
                SecureDirectoryStream<Path> away = open(old)) {
            if (!name.isEmpty()) {
                try (SecureDirectoryStream<Path> from = open(aside)) {
                    place(from, to, away, Path.of(name), aside);
                }
                return;
            }
            List<Path> inside = new ArrayList<>();
            try (DirectoryStream<Path> all = Files.newDirectoryStream(aside.resolve(FRESH))) {
                all.forEach(each -> inside.add(each.getFileName()));
            }
            try (SecureDirectoryStream<Path> from = open(aside.resolve(FRESH))) {
                for (Path each : inside) {
                    replace(from, each, to, each, away);
                }
            }
        }
    }

    /// @param way from the folder `to` to the checkpoint
    private void place(
            SecureDirectoryStream<Path> from,
            SecureDirectoryStream<Path> to,
            SecureDirectoryStream<Path> away,
            Path way,
            Path aside)
            throws IOException {
        Path first = way.getName(0);
        if (way.getNameCount() == 1) {
            replace(from, FRESH, to, first, away);
            return;
        }
        if (!isFolder(to, first)) {
            handOver(Files.createDirectory(aside.resolve(FOLDER)));
            replace(from, FOLDER, to, first, away);
        }
        try (SecureDirectoryStream<Path> next =
                to.newDirectoryStream(first, LinkOption.NOFOLLOW_LINKS)) {
            place(from, next, away, way.subpath(1, way.getNameCount()), aside);
        }
    }

    private static boolean isFolder(SecureDirectoryStream<Path> in, Path name) throws IOException {
        try {
            return in.getFileAttributeView(
                            name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .readAttributes()
                    .isDirectory();
        } catch (NoSuchFileException nothing) {
            return false;
        }
    }

    private static void replace(
            SecureDirectoryStream<Path> from,
            Path fresh,
            SecureDirectoryStream<Path> to,
            Path target,
            SecureDirectoryStream<Path> away)
            throws IOException {
        try {
            to.move(target, away, target);
        } catch (NoSuchFileException nothing) {
            // Then nothing has to go.
        }
        from.move(fresh, to, target);
    }

    private static SecureDirectoryStream<Path> open(Path folder) throws IOException {
        DirectoryStream<Path> opened = Files.newDirectoryStream(folder);
        if (opened instanceof SecureDirectoryStream<Path> secure) {
            return secure;
        }
        opened.close();
        throw new IOException("this system cannot move files from folder to folder");
    }

    private static Set<PosixFilePermission> permissions(int mode) {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        for (PosixFilePermission one : PosixFilePermission.values()) {
            if ((mode >> 8 - one.ordinal() & 1) == 1) {
                permissions.add(one);
            }
        }
        return permissions;
    }

    /// One thread's buffers.
    private static final class Lane implements Lanes.Lane {
        private final List<Stretch> stretches;
        private final ChunkReader reader;

        Lane(JobChunks chunks, List<Stretch> stretches) {
            this.reader = new ChunkReader(chunks);
            this.stretches = stretches;
        }

        @Override
        public void take(int task) throws IOException {
            Stretch stretch = stretches.get(task);
            try (FileChannel file = FileChannel.open(stretch.file(), StandardOpenOption.WRITE)) {
                file.position(stretch.from());
                Manifest.read(
                        stretch.piece(),
                        (id, length) -> {
                            ByteBuffer bytes = ByteBuffer.wrap(reader.read(id, length), 0, length);
                            while (bytes.hasRemaining()) {
                                file.write(bytes);
                            }
                        });
            }
        }

        @Override
        public void finish() {}

        @Override
        public void close() {
            reader.close();
        }
    }
}
