package io.stoker.protocol.files;

import io.stoker.model.edge.ClockSteps;
import io.stoker.model.edge.EarlyDeletions;
import io.stoker.model.edge.Eviction;
import io.stoker.model.edge.Eviction.Item;
import io.stoker.model.edge.Eviction.Kind;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Sha256;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Keeps uploads on disk: a file for each chunk, named by its SHA-256, and for each upload a list
/// of chunks, whose SHA-256 is its id. Each user has a folder, and nothing is shared between them,
/// so a hash tells nothing about another user's files. Safe for any thread.
public final class UploadStore {
    /// How long an upload that nothing needs is kept: as long as the checkpoints of a job that
    /// failed, which cannot resume without it.
    public static final long KEEP_MILLIS = TimeUnit.DAYS.toMillis(3);

    /// The same in a full store: its job may be about to be submitted or started.
    static final long MIN_KEEP_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /// A stalled transfer must not keep others waiting for ever. A repeated one resumes.
    public static final Duration MAX_TRANSFER = Duration.ofMinutes(30);

    private static final String LIST = ".upload";
    private static final int BLOCK_BYTES = 4_096;
    private static final long MIN_FREE_BYTES = 1L << 30;

    private final AtomicLong chunksWritten = new AtomicLong();
    private final Path root;
    private final Limits limits;
    private final Supplier<Optional<Set<Key>>> needed;
    private final Supplier<Set<Key>> ofResults;
    private final Set<Set<Path>> pins = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Path, Long> usedBytes = new HashMap<>();

    /// Sizes of the chunks that have room and may not be on the disk yet.
    private final Map<Path, Long> writing = new HashMap<>();

    private boolean counted;

    public record Key(String user, String id) {}

    /// Maximum sizes of one upload, of all of one user, and of the store.
    public record Limits(long uploadBytes, long userBytes, long storeBytes) {
        public static final Limits DEFAULT =
                new Limits(FolderUpload.MAX_BYTES, 16L << 30, 64L << 30);
    }

    /// @param root made with the first upload
    /// @param needed the uploads that must stay; empty while that is not known
    public UploadStore(Path root, Limits limits, Supplier<Optional<Set<Key>>> needed) {
        this(root, limits, needed, Set::of);
    }

    /// @param ofResults the uploads that stay however old they are, unless the store is full and no
    ///   other can go. Otherwise old results would keep everybody from submitting
    public UploadStore(
            Path root,
            Limits limits,
            Supplier<Optional<Set<Key>>> needed,
            Supplier<Set<Key>> ofResults) {
        this.ofResults = ofResults;
        this.root = root;
        this.limits = limits;
        this.needed = needed;
    }

    public Path root() {
        return root;
    }

    Limits limits() {
        return limits;
    }

    /// Receives an upload up to its `END`. The caller answers that.
    public Key receive(String user, Frames frames) throws IOException {
        Path folder = ownFolder(user);
        Set<Path> pinned = new HashSet<>();
        synchronized (this) {
            pins.add(pinned);
        }
        try {
            return store(user, new ChunkReceiver(this, folder, frames, pinned).receive());
        } finally {
            synchronized (this) {
                pins.remove(pinned);
            }
        }
    }

    /// Gives another user a copy of an upload, which counts for that user's limit.
    public void copy(Key key, String user) throws IOException {
        if (!touch(key)) {
            throw new IOException("this controller does not have it; submit the folder again");
        }
        Path folder = ownFolder(user);
        Set<Path> pinned = new HashSet<>();
        synchronized (this) {
            pins.add(pinned);
        }
        try {
            for (Path chunk : chunksOf(key)) {
                Path copy = folder.resolve(chunk.getFileName());
                if (pin(copy, pinned) == 0) {
                    byte[] bytes = read(key, chunk);
                    reserve(copy, bytes.length);
                    try {
                        write(copy, bytes);
                    } finally {
                        written(copy);
                    }
                }
            }
            store(user, SmallFile.bytes(list(key), Frames.MAX_BYTES));
        } finally {
            synchronized (this) {
                pins.remove(pinned);
            }
        }
    }

    private Path ownFolder(String user) throws IOException {
        return Files.createDirectories(
                folder(user),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /// Completes an upload whose chunks are on disk.
    private Key store(String user, byte[] list) throws IOException {
        Key key = new Key(user, hash(list));
        if (!touch(key)) {
            Path folder = folder(user);
            reserve(folder, list.length);
            sync(folder);
            write(list(key), list);
            sync(folder);
            sync(root);
        }
        return key;
    }

    /// {@return whether the upload is here} If so, it counts as used now.
    public synchronized boolean touch(Key key) throws IOException {
        try {
            if (!intact(list(key))) {
                Files.deleteIfExists(list(key));
                return false;
            }
            Files.setLastModifiedTime(list(key), FileTime.fromMillis(System.currentTimeMillis()));
            return true;
        } catch (NoSuchFileException absent) {
            return false;
        }
    }

    /// {@return the files of an upload, its list last; none unless all are here and intact}
    public List<Path> filesOf(Key key) throws IOException {
        return filesOf(key, new HashSet<>());
    }

    /// The same for one of many uploads, which share most of their chunks.
    ///
    /// @param checked the files that were found intact; it adds to them
    public List<Path> filesOf(Key key, Set<Path> checked) throws IOException {
        if (!Files.exists(list(key))) {
            return List.of();
        }
        var files = new ArrayList<>(chunks(list(key)));
        files.add(list(key));
        try {
            for (Path file : files) {
                if (!checked.contains(file) && !intact(file)) {
                    return List.of();
                }
                checked.add(file);
            }
            return files;
        } catch (IOException missingOrUnreadable) {
            return List.of();
        }
    }

    /// A chunk and a list are both named by their hash.
    private static boolean intact(Path file) throws IOException {
        return String.valueOf(file.getFileName())
                .startsWith(hash(SmallFile.bytes(file, Frames.MAX_BYTES)));
    }

    /// A list that has lost its end would give a part of the upload as the whole.
    private List<Path> chunksOf(Key key) throws IOException {
        if (!intact(list(key))) {
            throw damaged(key, list(key));
        }
        return chunks(list(key));
    }

    /// A damaged upload is deleted, so that it is received again.
    private IOException damaged(Key key, Path file) throws IOException {
        Files.deleteIfExists(list(key));
        Files.deleteIfExists(file);
        return new IOException(
                "the upload's stored file %s is damaged or missing; submit the job again"
                        .formatted(file));
    }

    /// Sends an upload to another store.
    public void send(Key key, Frames frames) throws IOException {
        ChunkSender sender = new ChunkSender(frames);
        for (Path chunk : chunksOf(key)) {
            sender.add(
                    String.valueOf(chunk.getFileName()), () -> ByteBuffer.wrap(read(key, chunk)));
        }
        sender.finish();
    }

    /// {@return the archive of an upload}
    public InputStream open(Key key) throws IOException {
        Iterator<Path> chunks = chunksOf(key).iterator();
        return new PieceInput(
                () -> chunks.hasNext() ? Optional.of(read(key, chunks.next())) : Optional.empty());
    }

    private byte[] read(Key key, Path chunk) throws IOException {
        byte[] bytes = Files.exists(chunk) ? SmallFile.bytes(chunk, Frames.MAX_BYTES) : new byte[0];
        if (!chunk.endsWith(hash(bytes))) {
            throw damaged(key, chunk);
        }
        return bytes;
    }

    /// {@return the size of a chunk, 0 when it is not here}
    synchronized long pin(Path chunk, Set<Path> pinned) throws IOException {
        pinned.add(chunk);
        return Files.exists(chunk) ? Files.size(chunk) : 0;
    }

    /// Makes room for a chunk until [#written].
    synchronized void reserve(Path chunk, long size) throws IOException {
        Path folder = chunk.resolveSibling("");
        long bytes = Math.max(BLOCK_BYTES, size);
        if (!counted) {
            sweep(KEEP_MILLIS);
        }
        if (shortage(folder, bytes).isPresent()) {
            makeRoom(folder, bytes);
            Optional<String> shortage = shortage(folder, bytes);
            if (shortage.isPresent()) {
                throw new IOException(
                        shortage.get()
                                + "; room is made 10 minutes after the jobs of older uploads have ended");
            }
        }
        usedBytes.merge(folder, bytes, Long::sum);
        writing.put(chunk, bytes);
    }

    synchronized void written(Path chunk) {
        writing.remove(chunk);
        chunksWritten.incrementAndGet();
    }

    /// {@return how many chunks have arrived} Does not block.
    public long chunksWritten() {
        return chunksWritten.get();
    }

    private void makeRoom(Path folder, long bytes) throws IOException {
        sweep(KEEP_MILLIS, MIN_KEEP_MILLIS);
        long own = usedBytes.getOrDefault(folder, 0L) + bytes;
        // Other users' uploads gain nothing against the limit of this one.
        evict(List.of(folder), own - limits.userBytes(), 0);
        if (usedBytes.getOrDefault(folder, 0L) + bytes <= limits.userBytes()) {
            long lackingBytes = Math.max(0, MIN_FREE_BYTES - root.toFile().getUsableSpace());
            long excessBytes = allBytes() + bytes - limits.storeBytes();
            evict(files(root), Math.max(excessBytes, lackingBytes), lackingBytes);
        }
    }

    private void evict(List<Path> folders, long excessBytes, long lackingBytes) throws IOException {
        if (excessBytes <= 0 || needed.get().isEmpty()) {
            return;
        }
        List<Item<Path>> uploads = uploads(folders);
        long limitBytes = Eviction.bytes(uploads) - excessBytes;
        List<Item<Path>> chosen = Eviction.choose(uploads, limitBytes, lackingBytes);
        for (Item<Path> one : chosen) {
            Files.deleteIfExists(one.subject());
            System.getLogger(UploadStore.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "deleted the unused upload %s early, to make room for a new one"
                                    .formatted(one.subject()));
        }
        if (!chosen.isEmpty()) {
            new EarlyDeletions(root.resolveSibling("")).note(EarlyDeletions.Subject.UPLOADS);
            sweep(KEEP_MILLIS, MIN_KEEP_MILLIS);
        }
    }

    /// A sweep has just touched the uploads that are needed.
    private List<Item<Path>> uploads(List<Path> folders) throws IOException {
        long before = System.currentTimeMillis() - ClockSteps.SYSTEM.extend(MIN_KEEP_MILLIS);
        List<Item<Path>> uploads = new ArrayList<>();
        Set<Path> kept = listsOfResults();
        for (Path folder : folders) {
            Map<Path, Long> sizes = new HashMap<>();
            files(folder).forEach(file -> sizes.put(file, bytes(file)));
            for (Path file : sizes.keySet()) {
                if (file.toString().endsWith(LIST)) {
                    Map<Path, Long> blocks = new HashMap<>(Map.of(file, bytes(file)));
                    chunks(file).forEach(chunk -> blocks.put(chunk, sizes.getOrDefault(chunk, 0L)));
                    long usedAt = file.toFile().lastModified();
                    Kind kind =
                            usedAt > before
                                    ? Kind.PINNED
                                    : kept.contains(file) ? Kind.RESULT : Kind.CACHE;
                    uploads.add(new Item<>(file, folder.toString(), kind, usedAt, blocks));
                }
            }
            sizes.keySet().removeIf(file -> pins.stream().noneMatch(one -> one.contains(file)));
            uploads.add(new Item<>(folder, folder.toString(), Kind.PINNED, 0, sizes));
        }
        return uploads;
    }

    private Set<Path> listsOfResults() {
        return ofResults.get().stream().map(this::list).collect(Collectors.toSet());
    }

    private long allBytes() {
        return usedBytes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static long bytes(Path file) {
        return Math.max(BLOCK_BYTES, file.toFile().length());
    }

    private Optional<String> shortage(Path folder, long bytes) {
        if (usedBytes.getOrDefault(folder, 0L) + bytes > limits.userBytes()) {
            return Optional.of(
                    "the uploads of one user may take %d MiB".formatted(limits.userBytes() >> 20));
        }
        if (allBytes() + bytes > limits.storeBytes()) {
            return Optional.of(
                    "all uploads together may take %d MiB".formatted(limits.storeBytes() >> 20));
        }
        // The journal is on the same disk.
        return root.toFile().getUsableSpace() < MIN_FREE_BYTES
                ? Optional.of("the disk for uploads has less than 1 GiB free")
                : Optional.empty();
    }

    /// Deletes the uploads that nothing has needed for `keepMillis`, and chunks that belong to
    /// none.
    public void sweep(long keepMillis) throws IOException {
        sweep(keepMillis, keepMillis);
    }

    /// @param chunkMillis how long a chunk of no upload stays
    private synchronized void sweep(long keepMillis, long chunkMillis) throws IOException {
        List<Path> folders = files(root);
        if (folders.isEmpty()) {
            return;
        }
        Optional<Set<Key>> known = needed.get();
        Set<Path> stay = new HashSet<>(listsOfResults());
        pins.forEach(stay::addAll);
        for (Key key : known.orElse(Set.of())) {
            touch(key);
            stay.add(list(key));
        }
        long now = System.currentTimeMillis();
        long before = known.isPresent() ? now - ClockSteps.SYSTEM.extend(keepMillis) : 0;
        long chunksBefore = known.isPresent() ? now - ClockSteps.SYSTEM.extend(chunkMillis) : 0;
        for (Path folder : folders) {
            List<Path> files = files(folder);
            long bytes = sweep(files, stay, before, chunksBefore);
            for (var chunk : writing.entrySet()) {
                if (chunk.getKey().startsWith(folder) && !files.contains(chunk.getKey())) {
                    bytes += chunk.getValue();
                }
            }
            usedBytes.put(folder, bytes);
        }
        counted = true;
    }

    private static long sweep(List<Path> files, Set<Path> stay, long before, long chunksBefore)
            throws IOException {
        for (Path file : files) {
            if (file.toString().endsWith(LIST)
                    && (stay.contains(file) || file.toFile().lastModified() > before)) {
                stay.add(file);
                stay.addAll(chunks(file));
            }
        }
        long bytes = 0;
        // Lists go first: after a crash, none may name a chunk that is gone.
        for (Path file :
                files.stream()
                        .sorted(Comparator.comparing(one -> !one.toString().endsWith(LIST)))
                        .toList()) {
            // A recent chunk of no upload lets a broken transfer resume.
            if (stay.contains(file) || file.toFile().lastModified() > chunksBefore) {
                bytes += bytes(file);
            } else {
                Files.deleteIfExists(file);
            }
        }
        return bytes;
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    private Path folder(String user) {
        return root.resolve(hash(user.getBytes(StandardCharsets.UTF_8)));
    }

    /// {@return the file that lists the chunks of an upload}
    public Path list(Key key) {
        return folder(key.user())
                .resolve(HexFormat.of().formatHex(HexFormat.of().parseHex(key.id())) + LIST);
    }

    private static List<Path> chunks(Path list) throws IOException {
        return chunks(list.resolveSibling(""), SmallFile.bytes(list, Frames.MAX_BYTES));
    }

    static List<Path> chunks(Path folder, byte[] hashes) {
        return IntStream.range(0, hashes.length / 32)
                .mapToObj(
                        i -> folder.resolve(HexFormat.of().formatHex(hashes, 32 * i, 32 * i + 32)))
                .toList();
    }

    /// A file has its name only once it is on disk.
    static void write(Path file, byte[] bytes) throws IOException {
        Path part = Files.createTempFile(file.resolveSibling(""), "", ".part");
        try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
            Channels.newOutputStream(channel).write(bytes);
            channel.force(false);
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void sync(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder)) {
            channel.force(true);
        }
    }

    /// {@return the SHA-256, in hexadecimal digits}
    public static String hash(byte[] bytes) {
        return Sha256.hex(bytes);
    }

    static String hash(ByteBuffer bytes) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(bytes.duplicate());
        return HexFormat.of().formatHex(digest.digest());
    }
}
