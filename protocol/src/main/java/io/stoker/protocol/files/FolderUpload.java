package io.stoker.protocol.files;

import io.stoker.model.edge.Frames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Uploads a folder, and does not read it when it is unchanged and the receiver still has it.
public final class FolderUpload {
    public static final long MAX_BYTES = 4L << 30;

    /// A smaller folder is read as quickly as it is checked.
    static final long MIN_CACHED_BYTES = 4 << 20;

    /// Two edits within one tick of a file system's clock (at most 16 ms) get the same change time.
    /// Reading begins this long after the listing, so an edit that it misses gets a later one. No
    /// clocks are compared, so a file server's may be wrong.
    private static final Duration CLOCK_TICK = Duration.ofMillis(40);

    private final Supplier<Frames> connect;
    private final Path cacheDirectory;
    private final Listener listener;

    /// Hears what the sender should know.
    @FunctionalInterface
    public interface Listener {

        /// @param path of a pipe, socket or device
        void skipped(String path);

        /// @param links each as `link -> target`; they are sent, and their targets are not
        default void linksWithoutTarget(List<String> links) {}

        /// May throw, to spare the time of an upload that would not be used.
        default void beforeLongRead() {}
    }

    /// @param bytes the archive's size
    /// @param read whether the files were read
    public record Result(String id, long bytes, long sentBytes, boolean read) {}

    public FolderUpload(Supplier<Frames> connect, Path cacheDirectory, Listener listener) {
        this.connect = connect;
        this.cacheDirectory = cacheDirectory;
        this.listener = listener;
    }

    /// Refuses a folder that is over a limit, and reads none of its files.
    public static void check(Path folder, ArchiveWriter.Filter filter) throws IOException {
        UploadListing.of(folder, filter).requireAtMost(MAX_BYTES);
    }

    /// @param folder a path without links
    public Result send(Path folder, ArchiveWriter.Filter filter) throws IOException {
        if (!FolderState.supported(folder)) {
            return read(
                    folder,
                    accepted(UploadListing.of(folder, filter)),
                    new ByteArrayOutputStream());
        }
        var state = new FolderState(folder, filter);
        UploadListing listing = accepted(state.listing());
        if (listing.bytes() < MIN_CACHED_BYTES || !state.reliable()) {
            return read(folder, listing, new ByteArrayOutputStream());
        }
        var cache = new UploadCache(cacheDirectory, folder);
        Optional<UploadCache.Entry> known = cache.read(state);
        Optional<Result> renewed = known.isPresent() ? renew(known.get()) : Optional.empty();
        if (renewed.isPresent()) {
            state.special().forEach(listener::skipped);
            return renewed.get();
        }
        awaitClockTick();
        var hashes = new ByteArrayOutputStream();
        Result result = read(folder, listing, hashes);
        if (unchanged(folder, state)) {
            cache.write(state, result.bytes(), hashes.toByteArray());
        }
        return result;
    }

    private Optional<Result> renew(UploadCache.Entry known) throws IOException {
        try (Frames frames = connect.get()) {
            return ChunkSender.offer(frames, known.hashes())
                    .map(id -> new Result(id, known.bytes(), known.hashes().limit(), false));
        }
    }

    private UploadListing accepted(UploadListing listing) throws IOException {
        listing.requireAtMost(MAX_BYTES);
        List<String> links = listing.linksWithoutTarget();
        if (!links.isEmpty()) {
            listener.linksWithoutTarget(links);
        }
        return listing;
    }

    private Result read(Path folder, UploadListing listing, ByteArrayOutputStream hashes)
            throws IOException {
        if (listing.bytes() >= MIN_CACHED_BYTES) {
            listener.beforeLongRead();
        }
        try (Frames frames = connect.get()) {
            var sender = new ChunkSender(frames);
            var chunks = new ChunkOutput(sender);
            new ArchiveWriter(chunks, FileRights.OWN, listing.selected(), listener::skipped)
                    .write(folder, "");
            String id = chunks.finish();
            hashes.writeBytes(sender.hashes());
            return new Result(id, chunks.bytes(), sender.sentBytes(), true);
        }
    }

    private static boolean unchanged(Path folder, FolderState before) {
        try {
            return before.sameAs(new FolderState(folder, before.selected()));
        } catch (IOException changed) {
            return false;
        }
    }

    private static void awaitClockTick() throws InterruptedIOException {
        try {
            Thread.sleep(CLOCK_TICK);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
