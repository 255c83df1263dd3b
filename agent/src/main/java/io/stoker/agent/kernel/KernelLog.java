package io.stoker.agent.kernel;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Periodic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows `/dev/kmsg`, or a file that may be rotated, on a thread of its own.
///
/// A cursor file says how far it has read, so that a restarted agent misses no error and reports no
/// old one again. Without a cursor it starts at the present: an older error may have been repaired.
public final class KernelLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KernelLog.class);
    private static final long POLL_MILLIS = 200;

    private static final int MAX_FAILED_READS = 100;
    private static final Pattern RECORD = Pattern.compile("\\d+,\\d+,(\\d{1,18}),");

    private final Path log;
    private final Path cursor;
    private final Incidents incidents;
    private final Thread thread;

    /// What [#position] counts in: the boot for the device, the inode for a file.
    private String source = "";

    /// Microseconds since boot for the device, bytes for a file.
    private long position;

    private boolean unsaved;

    /// @param uptimeMillis how long ago the machine started
    /// @param listener as for [Incidents], on this log's thread
    public KernelLog(
            Path log, Path cursor, long uptimeMillis, BiConsumer<KernelEvent, Incident> listener) {
        this.log = log;
        this.cursor = cursor;
        this.incidents =
                new Incidents((event, incident) -> {
                    listener.accept(event, incident);
                    unsaved = true;
                });
        try {
            String[] saved = Files.readString(cursor).strip().split(" ", 2);
            position = Math.max(0, Long.parseLong(saved[0]));
            source = saved[saved.length - 1];
        } catch (IOException | NumberFormatException none) {
            startAtPresent(uptimeMillis);
        }
        this.thread = Thread.ofPlatform().daemon().name("stoker-kernel-log").unstarted(this::run);
    }

    /// Starts to follow the log.
    public void start() {
        thread.start();
    }

    private void startAtPresent(long uptimeMillis) {
        try {
            source = source();
            position = Files.isRegularFile(log) ? Files.size(log) : uptimeMillis * 1_000;
        } catch (IOException notYet) {
            source = "none";
        }
        unsaved = true;
        save();
    }

    private String source() throws IOException {
        BasicFileAttributes file = Files.readAttributes(log, BasicFileAttributes.class);
        return file.isRegularFile()
                ? Objects.toString(file.fileKey())
                : Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    }

    private void run() {
        boolean warned = false;
        try {
            while (true) {
                try {
                    followAndClose(FileChannel.open(log));
                } catch (IOException unreadable) {
                    if (!warned && !Thread.currentThread().isInterrupted()) {
                        LOG.warn(
                                "kernelLog: {} cannot be read ({}); /dev/kmsg needs root or CAP_SYSLOG. Name another file, or use --kernel-log off",
                                log,
                                unreadable.toString());
                    }
                    warned = true;
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException closed) {
            // The thread ends.
        }
    }

    /// The lock lets [#close] wait for the reading, but not for an `open` that blocks.
    private synchronized void followAndClose(FileChannel channel)
            throws IOException, InterruptedException {
        try (channel) {
            follow(channel);
        }
    }

    /// @param file false for the device, which has no size
    private boolean wasReplaced(FileChannel channel, boolean file) throws IOException {
        return !source().equals(source) || file && channel.size() < position;
    }

    /// Returns when the file was replaced or cut.
    private void follow(FileChannel channel) throws IOException, InterruptedException {
        boolean file = Files.isRegularFile(log);
        if (wasReplaced(channel, file)) {
            source = source();
            position = 0;
        }
        if (file) {
            channel.position(position);
        }
        long seenMicros = position;
        Consumer<String> reader = file ? incidents::add : line -> record(line, seenMicros);
        // An exception for one line must not end the reading.
        Lines lines = new Lines(line -> new Periodic(() -> reader.accept(line)).run());
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        int failedReads = 0;
        while (true) {
            int count;
            try {
                count = channel.read(buffer.clear());
                failedReads = 0;
            } catch (IOException overrun) {
                // The device fails one read when records were overwritten before they were read.
                if (file || !channel.isOpen() || ++failedReads > MAX_FAILED_READS) {
                    throw overrun;
                }
                continue;
            }
            position += file ? Math.max(0, count) : 0;
            lines.add(buffer.array(), count);
            save();
            if (count < 0) {
                if (file && wasReplaced(channel, true)) {
                    return;
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    private void record(String line, long seenMicros) {
        Matcher record = RECORD.matcher(line);
        long micros = record.lookingAt() ? Long.parseLong(record.group(1)) : Long.MAX_VALUE;
        if (micros > seenMicros) {
            position = micros == Long.MAX_VALUE ? position : micros;
            incidents.add(line);
        }
    }

    private void save() {
        if (unsaved) {
            unsaved = false;

            try {
                AtomicFile.of(cursor).write(position + " " + source + "\n");
            } catch (IOException diskFull) {
                LOG.debug("{} could not be written", cursor, diskFull);
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        synchronized (this) {
            save();
        }
    }
}
