package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.DiskSpace;
import io.stoker.model.edge.FileModes;
import io.stoker.protocol.files.SparseFiles;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.result.FileStream;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultPaths;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// Writes a [MergedResult] into an empty folder, with its times, modes, links and holes. Links are
/// made last, so nothing is written through one.
///
/// @param files the rights with which it writes
/// @param sources gives the source of a layer
/// @param progress runs for each chunk and file, and throws to end the copy
record TreeCopy(
        Path target,
        UserFiles files,
        Function<ResultLayer, ResultSource> sources,
        Runnable progress) {

    private static final long ROOM_CHECK_BYTES = 16 << 20;

    /// A copy has failed, for the files of this layer.
    static final class LayerFailure extends IOException {
        private static final long serialVersionUID = 1;

        final transient ResultLayer layer;
        final ResultException failure;

        LayerFailure(ResultLayer layer, IOException cause) {
            super(cause.getMessage(), cause);
            this.layer = layer;
            this.failure = ResultException.of(cause, ResultException.Kind.AWAY);
        }
    }

    /// {@return about how much room a copy of these items takes}
    static long bytes(List<MergedResult.Item> items) {
        var inodes = new HashSet<List<Object>>();
        return items.stream()
                .filter(one ->
                        one.entry().getInode() == 0
                                || inodes.add(List.of(one.layer(), one.entry().getInode())))
                .map(MergedResult.Item::entry)
                .mapToLong(one ->
                        one.getSparse() && one.getHashed() ? FileStream.length(one) : one.getSize())
                .sum();
    }

    /// @param linkable the folder of a layer whose files may be hard-linked and need no copy
    void write(List<MergedResult.Item> items, Map<ResultLayer, PartFolder> linkable)
            throws IOException {
        for (MergedResult.Item item : items) {
            if (item.is(ResultEntry.Kind.FOLDER)) {
                files.access(() -> Files.createDirectory(place(item)));
            }
        }
        for (var layer : MergedResult.filesByLayer(items).entrySet()) {
            var copied = new ArrayList<MergedResult.Item>();
            for (MergedResult.Item file : layer.getValue()) {
                if (!(linkable.get(layer.getKey()) instanceof PartFolder part)
                        || !link(part, file)) {
                    copied.add(file);
                }
            }
            copy(layer.getKey(), copied);
        }
        for (MergedResult.Item item : items.reversed()) {
            if (item.is(ResultEntry.Kind.LINK)) {
                Path to = ResultPaths.toPath(item.entry().getTarget());
                files.access(() -> Files.createSymbolicLink(place(item), to));
            } else if (item.is(ResultEntry.Kind.FOLDER)) {
                finish(item);
            }
        }
    }

    private Path place(MergedResult.Item item) {
        return target.resolve(ResultPaths.toPath(item.path()));
    }

    private boolean link(PartFolder part, MergedResult.Item file) {
        progress.run();
        Path original = part.root(file.entry()).resolve(ResultPaths.toPath(file.entry().getPath()));
        try {
            files.access(() -> Files.createLink(place(file), original));
            return true;
        } catch (IOException otherDiskOrOwner) {
            return false;
        }
    }

    private void copy(ResultLayer layer, List<MergedResult.Item> all) throws IOException {
        if (all.isEmpty()) {
            return;
        }
        var firstNames = new HashMap<Integer, MergedResult.Item>();
        var distinct = new ArrayList<MergedResult.Item>();
        for (MergedResult.Item file : all) {
            if (file.entry().getInode() == 0
                    || firstNames.putIfAbsent(file.entry().getInode(), file) == null) {
                distinct.add(file);
            }
        }
        List<ResultEntry> entries = distinct.stream().map(MergedResult.Item::entry).toList();
        try (InputStream bytes = sources.apply(layer).read(layer.getFolder(), entries)) {
            var stream = new FileStream(bytes);
            var unchecked = new AtomicLong();
            for (MergedResult.Item file : distinct) {
                write(file, stream, unchecked);
            }
            stream.finish();
        } catch (IOException failed) {
            requireRoom();
            throw new LayerFailure(layer, failed);
        }
        for (MergedResult.Item file : all) {
            if (firstNames.get(file.entry().getInode()) instanceof MergedResult.Item first
                    && first != file) {
                files.access(() -> Files.createLink(place(file), place(first)));
            }
        }
    }

    private void write(MergedResult.Item item, FileStream stream, AtomicLong uncheckedBytes)
            throws IOException {
        progress.run();
        ResultEntry entry = item.entry();
        long size = stream.begin(entry);
        if (size < 0) {
            throw FileStream.damaged(entry);
        }
        try (SeekableByteChannel file =
                files.access(() ->
                        Files.newByteChannel(
                                place(item),
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.WRITE))) {
            stream.copy(
                    entry,
                    size,
                    (offset, bytes, length) -> {
                        progress.run();
                        if (uncheckedBytes.addAndGet(length) > ROOM_CHECK_BYTES) {
                            uncheckedBytes.set(0);
                            requireRoom();
                        }
                        fill(file, offset, entry);
                        SparseFiles.write(
                                file, offset, ByteBuffer.wrap(bytes, 0, length), entry.getSparse());
                    });
            fill(file, size, entry);
            SparseFiles.extend(file, size);
        }
        finish(item);
    }

    /// Zeros do not travel, but a file without holes gets none.
    private static void fill(SeekableByteChannel file, long until, ResultEntry entry)
            throws IOException {
        while (!entry.getSparse() && file.position() < until) {
            file.write(ByteBuffer.allocate((int) Math.min(until - file.position(), 64 << 10)));
        }
    }

    private void requireRoom() throws ResultException {
        if (DiskSpace.of(target).nearlyFull()) {
            throw new ResultException(
                    ResultException.Kind.NO_ROOM, "this node's disk is nearly full");
        }
    }

    private void finish(MergedResult.Item item) throws IOException {
        long nanos = item.entry().getModifiedNanos();
        files.access(() -> {
            if (nanos != 0) {
                Files.setLastModifiedTime(place(item), FileTime.from(nanos, TimeUnit.NANOSECONDS));
            }
            FileModes.set(place(item), item.entry().getMode());
            return null;
        });
    }
}
