package io.stoker.agent.tunnel;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Pty;
import io.stoker.agent.os.Signals;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.process.WorkerAccess;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Frames.Type;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// One command in a worker. Its whole session is ended when the client goes or the worker stops.
///
/// The client's first frame has the words: `TERM` or nothing, rows, columns, `holds` or nothing,
/// and the command. With `holds`, the exit code goes to the input of the job, which ends with it.
/// That happens when the client closes, because no client can connect to a job that has ended.
record ExecSession(WorkerAccess workers, WorkerKey key, Frames frames, Runnable used) {

    private static final int HANG_UP = 1;
    private static final long POLL_MILLIS = 200;
    private static final long KILL_MILLIS = 2_000;
    private static final int COMMAND = 4;

    /// A started command.
    ///
    /// @param outputs threads that end when its output has been sent
    private record Started(
            long pid, CompletableFuture<Integer> code, List<Thread> outputs, Input input) {}

    @FunctionalInterface
    private interface Input {
        void take(Frames.Frame frame) throws IOException;
    }

    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    void run(List<String> words) throws IOException {
        List<String> argv = words.subList(COMMAND, words.size());
        Optional<OutputStream> job =
                words.get(3).isEmpty() ? Optional.empty() : workers.pipes().claimInput(key);
        var code = new CompletableFuture<String>();
        job.ifPresent(input -> frames.onClose(() -> endJob(input, code.getNow(""))));
        used.run();
        Started started = words.getFirst().isEmpty() ? withPipes(argv) : withTerminal(words, argv);
        AtomicBoolean connected = new AtomicBoolean(true);
        frames.onClose(() -> connected.set(false));
        background(() -> finish(started, connected, code));
        while (true) {
            Frames.Frame frame = frames.read();
            used.run();
            started.input().take(frame);
        }
    }

    /// @param code empty if the command had not ended
    private static void endJob(OutputStream job, String code) {
        try (job) {
            if (!code.isEmpty()) {
                job.write((code + "\n").getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException ended) {
            // The job has ended for another reason.
        }
    }

    private void finish(Started started, AtomicBoolean connected, CompletableFuture<String> code)
            throws IOException {
        try {
            while (!ended(started, POLL_MILLIS)) {
                if (!connected.get() || !workers.runs(key)) {
                    hangUp(started);
                }
            }
            if (!connected.get()) {
                hangUp(started);
            }
            for (Thread output : started.outputs()) {
                // A process in the background may keep the output open, as under ssh.
                while (!output.join(Duration.ofMillis(POLL_MILLIS))) {
                    if (!connected.get() || !workers.runs(key)) {
                        hangUp(started);
                        output.join(KILL_MILLIS);
                        break;
                    }
                }
            }
        } catch (InterruptedException closing) {
            hangUp(started);
        }
        code.complete(started.code().join().toString());
        frames.write(Type.EXIT, code.join());
    }

    private static boolean ended(Started started, long millis) {
        return started.code()
                .thenApply(_ -> true)
                .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
                .join();
    }

    /// Also ends descendants in other sessions, such as the processes of a container's engine.
    private void hangUp(Started started) {
        Set<ProcessStat> all = new HashSet<>(ProcessStat.ofSession(started.pid()));
        if (!started.code().isDone()) {
            ProcessHandle.of(started.pid()).stream()
                    .flatMap(ProcessHandle::descendants)
                    .forEach(one -> ProcessStat.of(one.pid()).ifPresent(all::add));
        }
        workers.signal(key, all, HANG_UP);
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KILL_MILLIS);
        while (System.nanoTime() < end && all.stream().anyMatch(ProcessStat::alive)) {
            java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
        }
        all.addAll(ProcessStat.ofSession(started.pid()));
        workers.signal(key, all.stream().filter(ProcessStat::alive).toList(), Signals.KILL);
    }

    private Started withPipes(List<String> argv) throws IOException {
        Process process = workers.start(key, argv);
        List<Thread> outputs =
                List.of(
                        background(() -> frames.copy(process.getInputStream(), Type.DATA, used)),
                        background(() -> frames.copy(process.getErrorStream(), Type.ERRORS, used)));
        OutputStream input = process.getOutputStream();
        return new Started(
                process.pid(),
                process.onExit().thenApply(Process::exitValue),
                outputs,
                frame -> {
                    try {
                        if (frame.type() == Type.END) {
                            input.close();
                        } else if (frame.type() == Type.DATA) {
                            input.write(frame.bytes());
                            input.flush();
                        }
                    } catch (IOException readsNoMore) {
                        // The command decides how much it reads.
                    }
                });
    }

    private Started withTerminal(List<String> words, List<String> argv) throws IOException {
        Pty pty = new Pty();
        frames.onClose(() -> Thread.startVirtualThread(pty::close));
        pty.resize(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)));
        Spawn.Child child = workers.start(key, pty, words.getFirst(), argv);
        Thread output =
                background(() -> {
                    byte[] buffer = new byte[16 << 10];
                    boolean over;
                    int count;
                    do {
                        over = child.code().isDone();
                        count = pty.read(buffer);
                        if (count > 0) {
                            frames.write(Type.DATA, buffer, count);
                            used.run();
                        } else if (count < 0 && !over) {
                            // The command has closed the terminal, and may open it again.
                            child.code()
                                    .copy()
                                    .completeOnTimeout(0, POLL_MILLIS, TimeUnit.MILLISECONDS)
                                    .join();
                        }
                    } while (count > 0 || !over);
                });
        return new Started(
                child.pid(),
                child.code(),
                List.of(output),
                frame -> {
                    if (frame.type() == Type.RESIZE) {
                        pty.resize(
                                Integer.parseInt(frame.words().get(0)),
                                Integer.parseInt(frame.words().get(1)));
                    } else {
                        // Ctrl-D ends the input of a terminal.
                        pty.write(frame.type() == Type.END ? new byte[] {4} : frame.bytes());
                    }
                });
    }

    private static Thread background(Task task) {
        return Thread.ofPlatform()
                .daemon()
                .name("stoker-exec")
                .start(() -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // The tunnel is closed, which ends the session.
                    }
                });
    }
}
