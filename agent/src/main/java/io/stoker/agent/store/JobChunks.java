package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ChunkIndex;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.store.disk.Disk;
import io.stoker.agent.store.disk.PartFile;
import io.stoker.protocol.proto.CheckpointFile;
import io.stoker.protocol.proto.CheckpointPiece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The chunks of one job on this node, as they were when this was opened and with those added since
/// through it. Safe for use by several threads.
final class JobChunks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobChunks.class);

    /// A file `7.pack.ID.damaged` says that chunk ID in `7.pack` is not to be used.
    private static final String DAMAGED = ".damaged";

    private final Disk disk;
    private final Path directory;
    private final LongSupplier packNumbers;
    private final List<Path> packs = new ArrayList<>();
    private final ChunkIndex index = new ChunkIndex();
    private final Map<Integer, FileChannel> channels = new ConcurrentHashMap<>();

    private JobChunks(Disk disk, Path directory, LongSupplier packNumbers) {
        this.disk = disk;
        this.directory = directory;
        this.packNumbers = packNumbers;
    }

    /// @param directory the job's
    /// @param packNumbers gives each new pack of the store a number of its own
    static JobChunks open(Disk disk, Path directory, LongSupplier packNumbers) throws IOException {
        JobChunks chunks = new JobChunks(disk, directory, packNumbers);
        Set<String> damaged = new HashSet<>();
        List<Path> packs = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (name.endsWith(DAMAGED)) {
                    damaged.add(name);
                } else if (name.endsWith(Pack.SUFFIX)) {
                    packs.add(file);
                }
            }
        }
        packs.sort(null);
        for (Path pack : packs) {
            chunks.read(pack, damaged);
        }
        return chunks;
    }

    private void read(Path file, Set<String> damaged) {
        int number = packs.size();
        packs.add(file);
        try {
            Pack.read(
                    file,
                    (id, offset, storedLength, length) -> {
                        if (damaged.isEmpty() || !damaged.contains(damagedName(file, id))) {
                            index.add(
                                    id, new ChunkIndex.Place(number, offset, storedLength, length));
                        }
                    });
        } catch (IOException unusable) {
            LOG.warn("checkpoints: {}; what is in it counts as lost", unusable.getMessage());
        }
    }

    private static String damagedName(Path pack, ContentId id) {
        return pack.getFileName() + "." + id + DAMAGED;
    }

    ChunkIndex index() {
        return index;
    }

    /// {@return the packs, in the order in which the index counts them}
    synchronized List<Path> packs() {
        return List.copyOf(packs);
    }

    boolean has(ContentId id) {
        return index.find(id) >= 0;
    }

    boolean hasAll(CheckpointFile file) throws IOException {
        boolean[] all = {true};
        for (CheckpointPiece piece : file.getPiecesList()) {
            Manifest.read(piece, (id, _) -> all[0] &= has(id));
        }
        return all[0];
    }

    /// Begins a pack. Its chunks can be found as soon as they are added, and read once it is
    /// published.
    synchronized Pack.Writer newPack() throws IOException {
        String name = packNumbers.getAsLong() + Pack.SUFFIX;
        int number = packs.size();
        packs.add(directory.resolve(name));
        return new Pack.Writer(new PartFile(disk, directory, name), number);
    }

    /// {@return how long a chunk is as it is stored}
    ///
    /// @throws IOException when there is no such chunk
    int storedLength(ContentId id) throws IOException {
        int entry = index.find(id);
        if (entry < 0) {
            throw new MissingChunkException(id);
        }
        return index.place(entry).storedLength();
    }

    /// Reads a chunk as it is stored, from the start of `into` on.
    ///
    /// @return where it lies
    /// @throws MissingChunkException when there is no such chunk, or the disk cannot read it
    ChunkIndex.Place read(ContentId id, byte[] into) throws IOException {
        int entry = index.find(id);
        if (entry < 0) {
            throw new MissingChunkException(id);
        }
        ChunkIndex.Place place = index.place(entry);
        if (place.storedLength() > into.length) {
            throw new IOException("chunk " + id + " is longer than any may be");
        }
        FileChannel pack = channel(place.pack());
        try {
            Pack.readFully(pack, place.offset(), ByteBuffer.wrap(into, 0, place.storedLength()));
        } catch (ClosedChannelException stopped) {
            throw stopped;
        } catch (IOException unreadable) {
            disown(id, place);
            throw new MissingChunkException(id);
        }
        return place;
    }

    /// Remembers that a chunk is not what it should be, so that it is sought elsewhere.
    void disown(ContentId id, ChunkIndex.Place place) {
        Path pack = packs().get(place.pack());
        LOG.error("checkpoints: chunk {} in {} is damaged; the disk may be failing", id, pack);
        try (PartFile mark = new PartFile(disk, directory, damagedName(pack, id))) {
            mark.publish();
        } catch (IOException unwritten) {
            LOG.warn("checkpoints: that could not be recorded: {}", unwritten.toString());
        }
    }

    /// Opens every pack, so that all chunks can be read even after their packs are deleted.
    void openPacks() throws IOException {
        for (int pack = 0; pack < packs().size(); pack++) {
            channel(pack);
        }
    }

    private FileChannel channel(int pack) throws IOException {
        FileChannel open = channels.get(pack);
        if (open != null) {
            return open;
        }
        synchronized (channels) {
            FileChannel meanwhile = channels.get(pack);
            if (meanwhile != null) {
                return meanwhile;
            }
            FileChannel fresh = FileChannel.open(packs().get(pack), StandardOpenOption.READ);
            channels.put(pack, fresh);
            return fresh;
        }
    }

    @Override
    public void close() throws IOException {
        for (FileChannel channel : channels.values()) {
            channel.close();
        }
    }
}
