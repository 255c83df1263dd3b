package io.stoker.agent.store;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.chunk.ContentHash;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.protocol.proto.CheckpointEntry;
import io.stoker.protocol.proto.CheckpointFile;
import io.stoker.protocol.proto.CheckpointManifest;
import io.stoker.protocol.proto.CheckpointPiece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/// What a checkpoint consists of, under the name that its bytes give it. Whoever holds one knows
/// that it is as it was written, and that it names no place outside the checkpoint.
///
/// @param bytes as they are in the file, and on the wire
record Manifest(ContentId id, CheckpointManifest content, byte[] bytes) {
    static final String SUFFIX = ".manifest";

    /// Hears of each chunk that a manifest names.
    interface Reader {

        /// A chunk.
        void chunk(ContentId id, int length) throws IOException;
    }

    /// {@return the manifest that says this}
    static Manifest of(CheckpointManifest content) {
        byte[] bytes = content.toByteArray();
        return new Manifest(new ContentHash().of(bytes), content, bytes);
    }

    /// {@return the manifest in a file that is called by its id}
    ///
    /// @throws IOException also when the file is damaged
    static Manifest read(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        String id = name.substring(0, name.length() - SUFFIX.length());
        try {
            return parse(ContentId.parse(id), Files.readAllBytes(file));
        } catch (IllegalArgumentException strange) {
            throw new IOException(file + ": " + strange.getMessage(), strange);
        }
    }

    /// {@return the manifest that is called `id`}
    ///
    /// @throws IOException when these are not its bytes, or it names a place outside the checkpoint
    static Manifest parse(ContentId id, byte[] bytes) throws IOException {
        if (!new ContentHash().of(bytes).equals(id)) {
            throw new IOException("the manifest of checkpoint " + id + " is damaged");
        }
        CheckpointManifest content;
        try {
            content = CheckpointManifest.parseFrom(bytes);
        } catch (InvalidProtocolBufferException strange) {
            throw new IOException(
                    "checkpoint " + id + " has no manifest in a known format", strange);
        }
        if (!content.getName().isEmpty()) {
            requireInside(content.getName());
        }
        Set<String> paths = new HashSet<>();
        Set<String> folders = new HashSet<>();
        for (CheckpointEntry entry : content.getEntriesList()) {
            check(entry);
            requireInFolder(entry.getPath(), folders);
            if (entry.hasDirectory()) {
                folders.add(entry.getPath());
            }
            if (!paths.add(entry.getPath())) {
                throw new IOException("checkpoint " + id + " has two of " + entry.getPath());
            }
        }
        return new Manifest(id, content, bytes);
    }

    /// Links that each seem to stay inside can lead out together, so nothing lies below one.
    private static void requireInFolder(String path, Set<String> folders) throws IOException {
        String parent = path.substring(0, Math.max(0, path.lastIndexOf('/')));
        if (!path.isEmpty() && !folders.contains(parent)) {
            throw new IOException(
                    "expected each entry of a checkpoint after its directory, found '%s' in no directory"
                            .formatted(path));
        }
    }

    private static void check(CheckpointEntry entry) throws IOException {
        String path = entry.getPath();
        if (!path.isEmpty()) {
            requireInside(path);
        }
        switch (entry.getKindCase()) {
            case DIRECTORY -> {}
            case LINK -> requireInsideLink(path, entry.getLink());
            case FILE -> check(path, entry.getFile());
            case KIND_NOT_SET -> throw new IOException("the checkpoint has something new: " + path);
        }
    }

    private static void check(String path, CheckpointFile file) throws IOException {
        long size = 0;
        for (CheckpointPiece piece : file.getPiecesList()) {
            boolean even = piece.getChunks().size() == piece.getSizesCount() * ContentId.BYTES;
            for (int length : piece.getSizesList()) {
                even &= 0 < length && length <= ChunkSizes.MOST;
                size += length;
            }
            if (!even) {
                throw new IOException("the chunks of " + path + " do not add up");
            }
        }
        if (size != file.getSize()) {
            throw new IOException("the chunks of " + path + " do not make its size");
        }
    }

    /// @throws IOException when a link at `path` leads out of the checkpoint
    static void requireInsideLink(String path, String link) throws IOException {
        requireInside(path);
        String parent = path.substring(0, path.lastIndexOf('/') + 1);
        try {
            requireInside(
                    link.startsWith("/") ? link : Path.of(parent + link).normalize().toString());
        } catch (InvalidPathException noPath) {
            throw new IOException(
                    "the link %s names no path: %s".formatted(path, noPath.getReason()), noPath);
        }
    }

    /// @throws IOException when a path leads out of the directory in which it is looked up
    static void requireInside(String path) throws IOException {
        boolean inside = !path.startsWith("/") && path.indexOf('\0') < 0;
        for (String part : path.split("/", -1)) {
            inside &= !part.isEmpty() && !part.equals(".") && !part.equals("..");
        }
        if (!inside) {
            throw new IOException(
                    "expected a path inside the checkpoint, found '%s'".formatted(path));
        }
    }

    /// Tells the reader of each chunk, in the order in which they make up the files.
    void read(Reader reader) throws IOException {
        for (CheckpointEntry entry : content.getEntriesList()) {
            for (CheckpointPiece piece : entry.getFile().getPiecesList()) {
                read(piece, reader);
            }
        }
    }

    static void read(CheckpointPiece piece, Reader reader) throws IOException {
        ByteBuffer ids = piece.getChunks().asReadOnlyByteBuffer();
        for (int i = 0; i < piece.getSizesCount(); i++) {
            reader.chunk(ContentId.read(ids), piece.getSizes(i));
        }
    }

    /// {@return the sizes of the checkpoint's files}
    long size() {
        return content.getEntriesList().stream()
                .mapToLong(entry -> entry.getFile().getSize())
                .sum();
    }

    Kept kept() {
        Origin origin =
                new Origin(
                        content.getJobId(),
                        content.getEpoch(),
                        content.getRank(),
                        content.getStep(),
                        content.getPart(),
                        content.getParts());
        return new Kept(id, origin, content.getName(), content.getSavedAtMillis(), size());
    }

    String fileName() {
        return id + SUFFIX;
    }
}
