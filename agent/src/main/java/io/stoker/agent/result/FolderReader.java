package io.stoker.agent.result;

import com.google.protobuf.ByteString;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.Descriptor;
import io.stoker.model.edge.BulkInputStream;
import io.stoker.model.edge.Sha256;
import io.stoker.protocol.files.FileRights;
import io.stoker.protocol.files.OpenFolder;
import io.stoker.protocol.files.SparseFiles;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.result.FileStream;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultPaths;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Reads the files of manifest entries with their owner's rights, and follows no link. For one
/// thread.
final class FolderReader implements Closeable {

    /// Finds the folder in which an entry's path begins.
    private final Function<ResultEntry, Path> roots;

    private final Optional<UserFiles> rights;

    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private final MessageDigest digest = Sha256.newDigest();

    /// Holds what the file that was opened last has needed.
    private final OwnerAccess access = new OwnerAccess();

    // Neighbours in a manifest mostly share their folder.
    private @Nullable OpenFolder folder;
    private @Nullable Path root;
    private UserFiles files = UserFiles.AGENT;

    FolderReader(Function<ResultEntry, Path> roots) {
        this(roots, Optional.empty());
    }

    /// @param rights in place of the owner's
    FolderReader(Function<ResultEntry, Path> roots, Optional<UserFiles> rights) {
        this.roots = roots;
        this.rights = rights;
    }

    /// Opens a folder that its user may have replaced by a link.
    static OpenFolder open(Path root) throws IOException {
        OpenFolder opened = OpenFolder.of(root, FileRights.OWN);
        try {
            Object named =
                    Files.readAttributes(root, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                            .fileKey();
            if (!opened.attributes(Path.of(".")).fileKey().equals(named)) {
                throw new IOException(root + ": expected a folder, found a link");
            }
            return opened;
        } catch (IOException failed) {
            opened.close();
            throw failed;
        }
    }

    private SeekableByteChannel open(ResultEntry entry) throws IOException {
        Path path = ResultPaths.toPath(ResultPaths.requireInside(entry.getPath()));
        Path start = roots.apply(entry);
        if (!access.isEmpty()) {
            close();
        }
        if (!start.equals(root)) {
            files = rights.isPresent() ? rights.get() : UserFiles.ofOwner(start);
            root = start;
        }
        return files.access(() -> {
            try {
                // Holes are found by the path, which must stay readable.
                return open(start, path, entry.getSparse());
            } catch (AccessDeniedException closed) {
                return open(start, path, true);
            }
        });
    }

    /// @param grants whether the owner gets the permissions that it lacks on the way
    private SeekableByteChannel open(Path start, Path path, boolean grants) throws IOException {
        OpenFolder at = folder;
        if (grants || at == null || !at.path().equals(start.resolve(path).resolveSibling(""))) {
            closeFolder();
            if (grants) {
                access.grant(OwnerAccess.find(start));
            }
            at = open(start);
            for (int i = 0; i < path.getNameCount() - 1; i++) {
                try (OpenFolder outer = at) {
                    if (grants) {
                        access.grant(OwnerAccess.find(outer, path.getName(i)));
                    }
                    at = outer.folder(path.getName(i));
                }
            }
            folder = at;
        }
        // Opening a named pipe would wait for its other end.
        if (!at.attributes(path.getFileName()).isRegularFile()) {
            throw new NoSuchFileException(ResultPaths.of(path));
        }
        if (grants) {
            access.grant(OwnerAccess.find(at, path.getFileName()));
        }
        return at.file(path.getFileName());
    }

    private ByteBuffer chunk(SeekableByteChannel file, ResultEntry entry, long size, long chunk)
            throws IOException {
        int length = FileStream.chunkLength(size, chunk);
        if (buffer.capacity() < length) {
            buffer = ByteBuffer.allocate(FileStream.CHUNK_BYTES);
        }
        return fill(buffer.clear().limit(length), file, entry, chunk);
    }

    private static ByteBuffer fill(
            ByteBuffer into, SeekableByteChannel file, ResultEntry entry, long chunk)
            throws IOException {
        file.position(chunk * FileStream.CHUNK_BYTES);
        while (into.hasRemaining()) {
            if (file.read(into) < 0) {
                throw changed(entry);
            }
        }
        return into.flip();
    }

    private static ResultException changed(ResultEntry entry) {
        return entry.getHashed()
                ? FileStream.damaged(entry)
                : new ResultException(
                        ResultException.Kind.AWAY,
                        "'%s' changed while it was read; try again"
                                .formatted(ResultPaths.text(entry.getPath())));
    }

    /// {@return a file's entry with the hashes of its chunks}
    ResultEntry hashed(ResultEntry entry) throws IOException {
        ResultEntry.Builder hashed = entry.toBuilder().setHashed(true).clearChunks();
        ByteString.Output hashes = ByteString.newOutput();
        try (SeekableByteChannel file = open(entry)) {
            for (long chunk = nextData(entry, 0);
                    chunk < Math.ceilDiv(entry.getSize(), FileStream.CHUNK_BYTES);
                    chunk = nextData(entry, chunk + 1)) {
                if (!SparseFiles.isZero(chunk(file, entry, entry.getSize(), chunk))) {
                    digest.update(buffer);
                    hashes.write(digest.digest());
                    hashed.addChunks(chunk);
                }
            }
        } catch (NoSuchFileException gone) {
            throw changed(entry);
        }
        return hashed.setHashes(hashes.toByteString()).build();
    }

    byte[] read(FileChunk wanted) throws IOException {
        ResultEntry entry = wanted.file();
        try (SeekableByteChannel file = open(entry)) {
            if (file.size() != entry.getSize()) {
                throw changed(entry);
            }
            return fill(ByteBuffer.allocate(wanted.length()), file, entry, wanted.number()).array();
        }
    }

    /// The map of a database can have a terabyte of holes.
    private long nextData(ResultEntry entry, long chunk) throws IOException {
        if (!entry.getSparse() || entry.getPath().contains("\0")) {
            return chunk;
        }
        Path file = roots.apply(entry).resolve(entry.getPath());
        return files.access(() -> Descriptor.nextData(file, chunk * FileStream.CHUNK_BYTES))
                / FileStream.CHUNK_BYTES;
    }

    /// {@return these files as a [FileStream]} Closing it closes this reader.
    InputStream stream(List<ResultEntry> entries) {
        return new Stream(entries.iterator());
    }

    private final class Stream extends BulkInputStream {
        private final Iterator<ResultEntry> entries;
        private ByteBuffer piece = ByteBuffer.allocate(0);
        private ResultEntry entry = ResultEntry.getDefaultInstance();
        private Iterator<Long> chunks = Collections.emptyIterator();
        private long size;
        private @Nullable SeekableByteChannel file;

        Stream(Iterator<ResultEntry> entries) {
            this.entries = entries;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            while (!piece.hasRemaining()) {
                if (chunks.hasNext()) {
                    piece = chunk(Objects.requireNonNull(file), entry, size, chunks.next());
                } else if (entries.hasNext()) {
                    next();
                } else {
                    return -1;
                }
            }
            int count = Math.min(length, piece.remaining());
            piece.get(into, offset, count);
            return count;
        }

        private void next() throws IOException {
            closeFile();
            entry = entries.next();
            try {
                file = open(entry);
                size = file.size();
            } catch (NoSuchFileException | NotDirectoryException gone) {
                size = -1;
            }
            if (!entry.getHashed()) {
                piece = ByteBuffer.allocate(Long.BYTES).putLong(size).flip();
                chunks = LongStream.range(0, Math.ceilDiv(size, FileStream.CHUNK_BYTES)).iterator();
            } else if (size == entry.getSize()) {
                chunks = entry.getChunksList().iterator();
            } else {
                throw changed(entry);
            }
        }

        private void closeFile() throws IOException {
            if (file != null) {
                file.close();
                file = null;
            }
        }

        @Override
        public void close() throws IOException {
            closeFile();
            FolderReader.this.close();
        }
    }

    @Override
    public void close() throws IOException {
        access.close(files);
        closeFolder();
    }

    private void closeFolder() throws IOException {
        if (folder != null) {
            folder.close();
            folder = null;
        }
    }
}
