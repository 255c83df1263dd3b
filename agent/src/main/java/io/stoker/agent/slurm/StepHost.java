package io.stoker.agent.slurm;

import com.google.protobuf.ByteString;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.ApptainerMounts;
import io.stoker.agent.launch.BatchScript;
import io.stoker.agent.launch.RankStarter.Lines;
import io.stoker.agent.process.StepProcesses;
import io.stoker.agent.process.StepProcesses.NotStarted;
import io.stoker.agent.process.StepProcesses.Part;
import io.stoker.protocol.proto.StepInputPieces;
import io.stoker.protocol.proto.StepLook;
import io.stoker.protocol.proto.StepPrinted;
import io.stoker.protocol.proto.StepSignal;
import io.stoker.protocol.proto.StepStanding;
import io.stoker.protocol.proto.StepStart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Runs parts of steps in this node's workers, for an `srun` on this node or on another one.
final class StepHost {

    /// Makes a task out of the process that the starter made: it knows its own number, and writes
    /// where it was told to.
    private static final List<String> TASK =
            List.of(
                    "/bin/sh",
                    "-c",
                    BatchScript.PROLOGUE
                            + PartInput.OPEN
                            + """
                            [ -z "$STOKER_OUTPUT" ] || exec >>"$(printf %b "$STOKER_OUTPUT")" 2>&1
                            [ -z "$STOKER_ERROR" ] || exec 2>>"$(printf %b "$STOKER_ERROR")"
                            [ -z "$STOKER_INPUT" ] || exec <"$(printf %b "$STOKER_INPUT")"
                            unset STOKER_INPUT STOKER_OUTPUT STOKER_ERROR
                            exec "$@" 5>&- 6>&-
                            """,
                    "srun");

    /// Where a part prints whose output is fetched, below its folder.
    private static final String OUTPUT = StepProcesses.OUTPUT;

    private static final String ERRORS = StepProcesses.ERRORS;

    /// Most bytes of each that are fetched at once.
    private static final int MOST_BYTES = 128 << 10;

    private final StepProcesses processes;
    private final Path tools;
    private final MpiServers mpi;

    /// @param tools programs that workers may call
    StepHost(StepProcesses processes, Path tools) {
        this.processes = processes;
        this.tools = tools;
        this.mpi = new MpiServers(processes);
    }

    /// Starts a part, unless it runs or ran already.
    ///
    /// @param caller the `srun`, when it is on this node: output goes to it, not to the worker's
    ///   log
    /// @return how the part stands now
    synchronized StepStanding start(
            WorkerKey key, int step, StepStart order, Optional<Ask> caller) {
        StepStanding tasks = startTasks(key, step, order, caller);
        if (!order.hasMpi() || tasks.getState() != StepStanding.State.RUNNING) {
            return tasks;
        }
        try {
            mpi.start(key, step, order);
            return look(key, step);
        } catch (IOException | NotStarted | IllegalArgumentException failed) {
            stop(key, step, true);
            return ended(1, "the MPI server could not be started: " + failed.getMessage());
        }
    }

    private StepStanding startTasks(
            WorkerKey key, int step, StepStart order, Optional<Ask> caller) {
        StepStanding now = look(key, step);
        if (now.getState() != StepStanding.State.UNKNOWN) {
            return now;
        }
        Optional<SortedMap<String, String>> own = processes.environment(key);
        if (own.isEmpty()) {
            return now;
        }
        if (processes.stopping(key)) {
            return ended(1, "the job is being stopped");
        }
        List<String> devices =
                StepVariables.list(own.get().getOrDefault("CUDA_VISIBLE_DEVICES", ""));
        if (order.getGpus() > devices.size()) {
            return ended(
                    1,
                    "the step asks for %d GPUs on a worker that has %d"
                            .formatted(order.getGpus(), devices.size()));
        }
        if (processes.awaitsImage(key, order.getArgvList())) {
            return standing(StepStanding.State.WAITING);
        }
        if (!order.getOverlap() && order.getGpus() > 0) {
            devices.removeAll(processes.devicesInUse(key));
        }
        if (order.getGpus() > devices.size()) {
            return standing(StepStanding.State.WAITING);
        }
        List<String> taken = List.copyOf(devices.subList(0, order.getGpus()));
        try {
            processes.start(key, step, part(key, step, order, own.get(), taken, caller));
            if (order.getInputFollows()) {
                input(key, step).begin(order);
            }
            return withInput(key, step, standing(StepStanding.State.RUNNING));
        } catch (NotStarted notStarted) {
            return ended(notStarted.code, String.valueOf(notStarted.getMessage()));
        } catch (IOException | IllegalArgumentException failed) {
            return ended(1, "the step could not be started: " + failed.getMessage());
        }
    }

    private Part part(
            WorkerKey key,
            int step,
            StepStart order,
            SortedMap<String, String> own,
            List<String> taken,
            Optional<Ask> caller)
            throws IOException {
        SortedMap<String, String> variables =
                StepVariables.onWorker(
                        order,
                        own,
                        taken.isEmpty() ? Optional.empty() : Optional.of(taken),
                        tools.toString());
        ApptainerMounts.addToStep(variables, own);
        Path log = processes.log(key).orElseThrow();
        Path folder = processes.folder(key, step).orElseThrow();
        boolean relayed = order.getRelayed();
        Path asked = processes.outside(key, Path.of(order.getDirectory()));
        boolean there = processes.files(key).test(asked.resolve("."), Files::isDirectory);
        return new Part(
                mpi.before(key, step, order, TASK),
                new ArrayList<>(order.getArgvList()),
                variables,
                there ? asked : processes.workingDirectory(key).orElseThrow(),
                StepVariables.ofTasks(order, variables, folder),
                order.getGoOn() ? -1 : order.getGraceMillis(),
                order.getLabel()
                        ? Lines.LABELLED
                        : order.getTasksCount() > 1 && !order.getUnbuffered()
                                ? Lines.WHOLE
                                : Lines.DIRECT,
                order.getOverlap() ? List.of() : taken,
                order.getInputData(),
                caller.map(Ask::output).orElse(relayed ? folder.resolve(OUTPUT) : log),
                caller.map(Ask::errors).orElse(relayed ? folder.resolve(ERRORS) : log));
    }

    /// {@return how a part stands}
    StepStanding look(WorkerKey key, int step) {
        return withInput(key, step, mpi.look(key, step, lookAtTasks(key, step)));
    }

    /// Gives a part more of the input that follows it.
    void feed(WorkerKey key, int step, StepInputPieces pieces) throws IOException {
        input(key, step).store(pieces);
    }

    private PartInput input(WorkerKey key, int step) throws IOException {
        return new PartInput(
                processes
                        .folder(key, step)
                        .orElseThrow(() -> new IOException("the worker has ended")),
                processes.files(key));
    }

    private StepStanding withInput(WorkerKey key, int step, StepStanding standing) {
        try {
            return input(key, step)
                    .standing()
                    .map(input -> standing.toBuilder().setInput(input).build())
                    .orElse(standing);
        } catch (IOException ended) {
            return standing;
        }
    }

    private StepStanding lookAtTasks(WorkerKey key, int step) {
        return switch (processes.look(key, step)) {
            case StepProcesses.Standing.Unknown() -> standing(StepStanding.State.UNKNOWN);
            case StepProcesses.Standing.Running() -> standing(StepStanding.State.RUNNING);
            case StepProcesses.Standing.Ended(int code) ->
                    ended(code, "").toBuilder()
                            .setMemoryKill(processes.hadMemoryKill(key, step))
                            .build();
        };
    }

    /// {@return how a part stands, with what it printed since it was last looked at; nothing where
    /// that is not relayed, or where it ended before it could print}
    StepStanding look(WorkerKey key, int step, StepLook look) throws IOException {
        if (look.hasInput() && processes.folder(key, step).isPresent()) {
            feed(key, step, look.getInput());
        }
        StepStanding now = look(key, step);
        Optional<Path> folder = processes.folder(key, step);
        if (folder.isEmpty()) {
            return now;
        }
        ByteString output = read(folder.get().resolve(OUTPUT), look.getOutputFrom());
        ByteString errors = read(folder.get().resolve(ERRORS), look.getErrorsFrom());
        boolean running = now.getState() == StepStanding.State.RUNNING;
        return now.toBuilder()
                .setPrinted(
                        StepPrinted.newBuilder()
                                .setOutputFrom(look.getOutputFrom())
                                .setOutput(wholeLines(output, running))
                                .setErrorsFrom(look.getErrorsFrom())
                                .setErrors(wholeLines(errors, running))
                                .setMore(
                                        output.size() == MOST_BYTES || errors.size() == MOST_BYTES))
                .build();
    }

    /// Leaves an unfinished last line for the next fetch, because the output of another node may
    /// come between. Text without any line end, such as a prompt, passes.
    static ByteString wholeLines(ByteString text, boolean running) {
        int end = text.toString(StandardCharsets.ISO_8859_1).lastIndexOf('\n') + 1;
        return end > 0 && (running || text.size() == MOST_BYTES) ? text.substring(0, end) : text;
    }

    private static ByteString read(Path file, long from) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate(MOST_BYTES);
            while (bytes.hasRemaining() && channel.read(bytes, from + bytes.position()) > 0) {
                // Until there is no more, or enough.
            }
            return ByteString.copyFrom(bytes.flip());
        } catch (NoSuchFileException nothingYet) {
            return ByteString.EMPTY;
        }
    }

    void signal(WorkerKey key, int step, StepSignal signal) {
        processes.signal(key, step, signal);
    }

    void stop(WorkerKey key, int step, boolean kill) {
        processes.stop(key, step, kill);
        mpi.stop(key, step, kill);
    }

    private static StepStanding standing(StepStanding.State state) {
        return StepStanding.newBuilder().setState(state).build();
    }

    private static StepStanding ended(int code, String message) {
        return StepStanding.newBuilder()
                .setState(StepStanding.State.ENDED)
                .setCode(code)
                .setMessage(message)
                .build();
    }
}
