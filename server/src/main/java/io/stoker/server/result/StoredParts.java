package io.stoker.server.result;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stoker.protocol.files.PieceInput;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.FileStream;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import io.stoker.server.result.store.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// Parts in the `resultStore`. One is its manifest, and the [FileStream] of its files cut into
/// numbered objects. The manifest is written last. For one thread.
final class StoredParts implements ResultSource {
    private static final int OBJECT_BYTES = 16 << 20;

    private final ObjectStore store;

    // Files are read in the order of their objects.
    private String lastKey = "";
    private byte[] lastObject = new byte[0];

    StoredParts(ObjectStore store) {
        this.store = store;
    }

    /// {@return the files that are stored} Further names of a file are not.
    private static List<ResultEntry> distinct(ResultManifest manifest) {
        var inodes = new HashSet<Integer>();
        return Manifests.files(manifest).stream()
                .filter(file -> file.getInode() == 0 || inodes.add(file.getInode()))
                .toList();
    }

    /// Copies a sealed part, and checks it on the way.
    void write(ResultFolder folder, ResultSource source) throws IOException {
        ResultManifest manifest = source.list(folder, ResultRequest.Listing.SEALED);
        List<ResultEntry> files = distinct(manifest);
        var object = new ByteArrayOutputStream();
        var number = new AtomicInteger();
        try (InputStream bytes = source.read(folder, files)) {
            var stream = new FileStream(bytes);
            for (ResultEntry file : files) {
                stream.copy(
                        file,
                        stream.begin(file),
                        (_, chunk, length) -> {
                            int first = Math.min(length, OBJECT_BYTES - object.size());
                            object.write(chunk, 0, first);
                            if (object.size() == OBJECT_BYTES) {
                                store.put(
                                        folder.getDigest() + "/" + number.getAndIncrement(),
                                        object.toByteArray());
                                object.reset();
                                object.write(chunk, first, length - first);
                            }
                        });
            }
            stream.finish();
        }
        if (object.size() > 0) {
            store.put(folder.getDigest() + "/" + number.get(), object.toByteArray());
        }
        store.put(folder.getDigest() + "/manifest", manifest.toByteArray());
    }

    /// An empty or another store may be a mistake in the setting, so a missing part is never gone
    /// for good.
    private byte[] get(String key) throws IOException {
        if (!key.equals(lastKey)) {
            try {
                lastObject = store.get(key);
                lastKey = key;
            } catch (NoSuchFileException missing) {
                throw new ResultException(
                        ResultException.Kind.REFUSED,
                        "%s has no object %s".formatted(store.description(), key));
            }
        }
        return lastObject;
    }

    @Override
    public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
            throws IOException {
        try {
            return ResultManifest.parseFrom(get(folder.getDigest() + "/manifest"));
        } catch (InvalidProtocolBufferException damaged) {
            throw new ResultException(ResultException.Kind.DAMAGED, "its list of files is damaged");
        }
    }

    @Override
    public InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException {
        var offsets = new HashMap<Object, Long>();
        long offset = 0;
        for (ResultEntry file : distinct(list(folder, ResultRequest.Listing.SEALED))) {
            offsets.put(identity(file), offset);
            offset += FileStream.length(file);
        }
        var ranges = new ArrayDeque<long[]>();
        for (ResultEntry file : files) {
            long from =
                    Optional.ofNullable(offsets.get(identity(file)))
                            .orElseThrow(() -> FileStream.damaged(file));
            if (FileStream.length(file) > 0) {
                ranges.add(new long[] {from, from + FileStream.length(file)});
            }
        }
        return new PieceInput(
                () -> ranges.isEmpty() ? Optional.empty() : Optional.of(next(folder, ranges)));
    }

    private static Object identity(ResultEntry file) {
        return file.getInode() != 0 ? file.getInode() : Manifests.storedPath(file);
    }

    /// @param ranges the first and the last offset of what is left of each file
    private byte[] next(ResultFolder folder, Deque<long[]> ranges) throws IOException {
        long[] range = ranges.getFirst();
        byte[] object = get(folder.getDigest() + "/" + range[0] / OBJECT_BYTES);
        int from = (int) (range[0] % OBJECT_BYTES);
        int length =
                (int)
                        Math.min(
                                range[1] - range[0],
                                Math.min(FileStream.CHUNK_BYTES, OBJECT_BYTES - from));
        if (object.length < from + length) {
            throw new ResultException(
                    ResultException.Kind.DAMAGED, "an object in the store is too short");
        }
        range[0] += length;
        if (range[0] == range[1]) {
            ranges.removeFirst();
        }
        return Arrays.copyOfRange(object, from, from + length);
    }

    void delete(String digest) throws IOException {
        store.deleteAll(digest);
    }
}
