package io.stoker.agent.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// A file that counts only once it is whole: it has another name until it is published, and what an
/// agent that died left under such a name is deleted by the next one.
public final class PartFile implements AutoCloseable {
    public static final String SUFFIX = ".part";

    /// What waits to be written is kept short, so that others on this disk need not wait for all of
    /// it at the end.
    private static final long FORCE_BYTES = 64 << 20;

    private final Disk disk;
    private final Path directory;
    private final String name;
    private final Disk.NewFile out;
    private long bytes;
    private long forcedBytes;
    private boolean published;

    /// @param name its name once it is whole
    public PartFile(Disk disk, Path directory, String name) throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.name = name;
        this.out = disk.create(part());
    }

    private Path part() {
        return directory.resolve(name + SUFFIX);
    }

    /// {@return how much has been written}
    public long bytes() {
        return bytes;
    }

    public void write(ByteBuffer more) throws IOException {
        bytes += more.remaining();
        out.write(more);
        if (bytes - forcedBytes >= FORCE_BYTES) {
            out.force();
            forcedBytes = bytes;
        }
    }

    /// The file is whole, and outlasts a loss of power once this returns.
    public void publish() throws IOException {
        out.force();
        out.close();
        disk.rename(part(), directory.resolve(name));
        disk.forceDirectory(directory);
        published = true;
    }

    @Override
    public void close() throws IOException {
        if (!published) {
            out.close();
            disk.delete(part());
        }
    }
}
