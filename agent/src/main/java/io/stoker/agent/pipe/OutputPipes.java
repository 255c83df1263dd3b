package io.stoker.agent.pipe;

import io.stoker.agent.os.Descriptor;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.interactive.Streams;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A worker's standard output and standard error. A thread copies their pipes into the log and into
/// a [Spool] each. It stops reading while a spool is full, which makes the program wait for a slow
/// client. Safe for any thread.
public final class OutputPipes {

    private static final Logger LOG = LoggerFactory.getLogger(OutputPipes.class);
    private static final int POLL_MILLIS = 100;

    /// The shim knows these names, and `NAME.rest`: what the pipe held when the program ended.
    private static final List<String> NAMES = List.of("out", "err");

    private final WorkerDirectory directory;
    private final List<Spool> spools = new ArrayList<>();
    private final List<Descriptor> pipes = new ArrayList<>();
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition changed = lock.newCondition();
    private int clients;
    private long clientSeenAtNanos = System.nanoTime();
    private boolean copying;
    private boolean ended;

    /// Reads what is stored, as of a worker that has ended.
    OutputPipes(WorkerDirectory directory) throws IOException {
        this.directory = directory;
        for (String name : NAMES) {
            spools.add(new Spool(directory.pipes().resolve(name)));
        }
        this.ended = true;
    }

    static void create(WorkerDirectory directory, Streams.Output output) throws IOException {
        NamedPipes.createFolder(directory.pipes());
        Files.write(directory.notes(), new byte[0]);
        for (String name : output == Streams.Output.MERGED ? NAMES.subList(0, 1) : NAMES) {
            NamedPipes.create(directory.pipes().resolve(name), "rw-rw-rw-");
        }
    }

    /// Opens the pipes, and starts to copy them.
    static OutputPipes open(WorkerDirectory directory) throws IOException {
        var output = new OutputPipes(directory);
        for (Spool spool : output.spools) {
            if (Files.exists(spool.pipe())) {
                output.pipes.add(Descriptor.nonBlocking(spool.pipe()));
            }
        }
        output.ended = false;
        output.copying = true;
        Thread.ofPlatform().daemon().name("stoker-output").start(output::copy);
        return output;
    }

    private void copy() {
        try {
            while (true) {
                var wanted = new ArrayList<Descriptor>();
                lock.lock();
                try {
                    if (!copying) {
                        return;
                    }
                    copyOnce(wanted);
                    if (wanted.size() < pipes.size()) {
                        changed.awaitNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
                        continue;
                    }
                } finally {
                    lock.unlock();
                }
                Descriptor.awaitReadable(wanted, POLL_MILLIS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            lock.lock();
            copying = false;
            pipes.forEach(Descriptor::close);
            pipes.clear();
            lock.unlock();
        }
    }

    /// @param wanted gets the pipes that have room in their spool
    private void copyOnce(List<Descriptor> wanted) {
        for (int i = 0; i < pipes.size(); i++) {
            Spool spool = spools.get(i);
            try {
                if (spool.isFull() && isAbandoned()) {
                    spool.release(spool.end());
                }
                if (!spool.isFull()) {
                    long from = spool.end();
                    if (spool.take(pipes.get(i))) {
                        log(spool, from);
                    }
                    wanted.add(pipes.get(i));
                }
            } catch (IOException diskFull) {
                // The bytes stay in the pipe, and the program waits until there is room.
                LOG.debug("{}: {}", spool.pipe(), diskFull.toString());
            }
        }
    }

    /// A worker that is told to stop must be able to save, also when its client has gone.
    private boolean isAbandoned() {
        return clients == 0
                && (System.nanoTime() - clientSeenAtNanos > Streams.TIMEOUT.toNanos()
                        || directory.stopped().isPresent());
    }

    private void log(Spool spool, long from) {
        changed.signalAll();
        try {
            for (long at = from; at < spool.end(); ) {
                byte[] bytes = spool.read(at);
                Files.write(
                        directory.log(),
                        bytes,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
                at += bytes.length;
            }
        } catch (IOException diskFull) {
            LOG.debug("{}: {}", directory.log(), diskFull.toString());
        }
    }

    /// Takes the last output of a program that has ended, however full the spools are.
    void drain() {
        lock.lock();
        try {
            for (int i = 0; i < pipes.size(); i++) {
                Spool spool = spools.get(i);
                long from = spool.end();
                spool.take(rest(spool));
                spool.take(pipes.get(i));
                log(spool, from);
            }
        } catch (IOException diskFull) {
            LOG.warn("{}: its last output is lost: {}", directory.path(), diskFull.toString());
            copying = false;
        } finally {
            lock.unlock();
        }
    }

    /// Takes the last output of a worker that ended while no agent ran.
    static void recover(WorkerDirectory directory) throws IOException {
        var output = new OutputPipes(directory);
        boolean whole = Files.exists(output.wholeMarker());
        boolean saved = directory.exitCode().isPresent();
        output.lock.lock();
        try {
            for (Spool spool : output.spools) {
                saved &= !Files.exists(spool.pipe()) || Files.exists(rest(spool));
                long from = spool.end();
                spool.take(rest(spool));
                output.log(spool, from);
            }
        } finally {
            output.lock.unlock();
        }
        if (saved && !whole) {
            Files.createFile(output.wholeMarker());
        }
    }

    private static Path rest(Spool spool) {
        return spool.pipe().resolveSibling(spool.pipe().getFileName() + ".rest");
    }

    private Path wholeMarker() {
        return directory.pipes().resolve("whole");
    }

    /// The worker has no process left.
    void end() {
        lock.lock();
        try {
            drain();
            if (copying) {
                Files.write(wholeMarker(), new byte[0]);
            }
        } catch (IOException diskFull) {
            LOG.warn("{}: {}", wholeMarker(), diskFull.toString());
        } finally {
            ended = true;
            copying = false;
            changed.signalAll();
            lock.unlock();
        }
    }

    /// Stops copying, and leaves the pipes to the next agent.
    void leave() {
        lock.lock();
        copying = false;
        lock.unlock();
    }

    /// What a client has not got yet.
    ///
    /// @param last whether nothing follows it
    record News(byte[] output, byte[] errors, boolean last) {}

    /// Waits for a short time unless there is output behind these offsets.
    News read(long outputOffset, long errorsOffset) throws IOException, InterruptedException {
        lock.lock();
        try {
            Spool output = spools.getFirst();
            Spool errors = spools.getLast();
            if (!ended && outputOffset == output.end() && errorsOffset == errors.end()) {
                changed.awaitNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            }
            boolean last = ended && outputOffset == output.end() && errorsOffset == errors.end();
            return new News(output.read(outputOffset), errors.read(errorsOffset), last);
        } finally {
            lock.unlock();
        }
    }

    /// {@return whether the spools of an ended worker have had all that it printed}
    boolean isWhole() {
        return Files.exists(wholeMarker());
    }

    /// A client has passed on everything before these offsets.
    void confirm(long outputOffset, long errorsOffset) throws IOException {
        lock.lock();
        try {
            spools.getFirst().release(outputOffset);
            spools.getLast().release(errorsOffset);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// @param change 1 for a client that comes, -1 for one that goes
    void countClients(int change) {
        lock.lock();
        clients += change;
        clientSeenAtNanos = System.nanoTime();
        lock.unlock();
    }
}
