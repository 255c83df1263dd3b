package io.stoker.agent.pipe;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.PartialInput;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.Frames;
import io.stoker.model.interactive.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pipes of a node's workers, and the tunnels that lead to them. Safe for any thread.
public final class WorkerPipes implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WorkerPipes.class);
    private static final String CUT_OFF =
            "killed: the connection was lost in the middle of its standard input";

    private final Path workers;
    private final BiConsumer<WorkerKey, String> kill;
    private final Map<WorkerKey, InputPipe> inputs = new ConcurrentHashMap<>();
    private final Map<WorkerKey, OutputPipes> outputs = new ConcurrentHashMap<>();

    /// @param workers the folder of the workers' directories
    /// @param kill kills a worker, and tells it why
    public WorkerPipes(Path workers, BiConsumer<WorkerKey, String> kill) {
        this.workers = workers;
        this.kill = kill;
    }

    /// Makes the pipes of a worker that is about to start.
    public void create(WorkerKey key, Streams streams) throws IOException {
        if (streams.output() != Streams.Output.LOG) {
            OutputPipes.create(directory(key), streams.output());
            outputs.put(key, OutputPipes.open(directory(key)));
        } else {
            new LogPipes(directory(key)).createMerged();
        }
        if (streams.input()) {
            inputs.put(key, InputPipe.create(directory(key)));
        }
    }

    /// {@return what a worker reads}
    public Path input(WorkerKey key) {
        return Optional.ofNullable(inputs.get(key))
                .map(InputPipe::path)
                .orElse(Path.of("/dev/null"));
    }

    /// Opens the pipes of a worker that an earlier agent has started.
    public void adopt(WorkerKey key) throws IOException {
        InputPipe.adopt(directory(key)).ifPresent(pipe -> inputs.put(key, pipe));
        if (Files.exists(directory(key).notes())) {
            outputs.put(key, OutputPipes.open(directory(key)));
        }
    }

    /// Completes the log of a worker whose program has ended while no agent ran.
    public static void recover(WorkerDirectory directory) {
        try {
            if (Files.exists(directory.notes())) {
                OutputPipes.recover(directory);
            }
        } catch (IOException diskFull) {
            LOG.warn("{}: its last output is lost: {}", directory.path(), diskFull.toString());
        }
    }

    /// Completes the log of a worker whose program has ended.
    public void drain(WorkerKey key) {
        Optional.ofNullable(outputs.get(key)).ifPresent(OutputPipes::drain);
    }

    /// Closes the pipes of a worker that has no process left.
    public void end(WorkerKey key) {
        Optional.ofNullable(outputs.get(key)).ifPresent(OutputPipes::end);
        outputs.remove(key);
        Optional.ofNullable(inputs.remove(key)).ifPresent(WorkerPipes::close);
    }

    /// Gives up the inputs whose clients have not come in time.
    public void expire() {
        inputs.forEach((key, pipe) -> {
            try {
                if (pipe.expire()) {
                    kill.accept(key, CUT_OFF);
                }
            } catch (IOException diskFull) {
                LOG.warn("{}: its input could not be ended: {}", key, diskFull.toString());
            }
        });
    }

    /// {@return a worker's standard input, once; the caller closes it}
    public Optional<OutputStream> claimInput(WorkerKey key) throws IOException {
        InputPipe pipe = inputs.get(key);
        return pipe != null && pipe.claim() ? Optional.of(pipe.stream()) : Optional.empty();
    }

    /// Passes `DATA` frames on to a worker until `END`. The answer `EXIT` means that the program
    /// reads, or has read, no other input than the client's.
    ///
    /// @param used runs for each frame
    public void receiveInput(WorkerKey key, Frames frames, Runnable used) throws IOException {
        InputPipe pipe = inputs.get(key);
        var state = new PartialInput(directory(key));
        if (pipe != null && pipe.claim()) {
            receive(key, pipe, frames, used);
        } else if (!Files.exists(directory(key).path())
                || !state.isIntact()
                || pipe != null && !state.isComplete()) {
            throw new IOException("the job waits for no input");
        }
        frames.write(Frames.Type.EXIT, "0");
    }

    private void receive(WorkerKey key, InputPipe pipe, Frames frames, Runnable used)
            throws IOException {
        var open = new AtomicBoolean(true);
        // On close, because a write blocks for as long as the program does not read.
        frames.onClose(() -> {
            if (open.getAndSet(false) && !pipe.isUnread()) {
                kill.accept(key, CUT_OFF);
            }
        });
        try {
            long offset = 0;
            for (Frames.Frame frame = frames.read();
                    frame.type() == Frames.Type.DATA;
                    frame = frames.read()) {
                used.run();
                pipe.write(offset, frame.bytes(), open::get);
                offset += frame.bytes().length;
            }
            if (open.getAndSet(false)) {
                pipe.end();
            }
        } finally {
            pipe.unclaim();
        }
    }

    /// Sends a worker's output until the client closes the tunnel: see [OutputSession].
    public void sendOutput(WorkerKey key, Frames frames) throws IOException {
        OutputPipes live = outputs.get(key);
        WorkerDirectory directory = directory(key);
        if (directory.spec().isEmpty()) {
            // It was never started, so its log has only the agent's lines.
            frames.write(Frames.Type.READY);
            if (Files.exists(directory.log())) {
                try (InputStream log = Files.newInputStream(directory.log())) {
                    frames.copy(log, Frames.Type.NOTES, () -> {});
                }
            }
            frames.write(Frames.Type.FAILED, "its node has no files of it");
            return;
        }
        if (!Files.exists(directory.notes())) {
            throw new IOException("the worker prints only into its log");
        }
        new OutputSession(live == null ? new OutputPipes(directory) : live, directory, frames)
                .run();
    }

    private WorkerDirectory directory(WorkerKey key) {
        return WorkerDirectory.of(workers, key);
    }

    private static void close(InputPipe pipe) {
        try {
            pipe.close();
        } catch (IOException broken) {
            LOG.debug("{}: {}", pipe.path(), broken.toString());
        }
    }

    /// Leaves the pipes to the next agent.
    @Override
    public void close() {
        outputs.values().forEach(OutputPipes::leave);
        inputs.values().forEach(WorkerPipes::close);
    }
}
