package io.stoker.dist.resident;

import io.stoker.cli.core.Caller;
import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.net.ExtendedSocketOptions;

/// One command of a launcher. The verb runs in a thread group of its own, while [#serve] watches
/// the launcher. A process's exit would stop all that the verb does; here its sockets are closed,
/// its threads are interrupted, and a thread that connects again ends with [Ended].
final class Call {
    /// An error, because verbs retry after exceptions.
    private static final class Ended extends Error {}

    private static final int HEARTBEAT_MILLIS = 2_000;

    private final Socket control;
    private final Streams streams;
    private final List<CallerStream> standard = List.of(stream(0), stream(1), stream(2));
    private final List<Runnable> signalActions = new CopyOnWriteArrayList<>();
    private final AtomicBoolean answered = new AtomicBoolean();
    private final ThreadGroup threads =
            new ThreadGroup(Thread.currentThread().getThreadGroup().getParent(), "call") {
                @Override
                public void uncaughtException(Thread thread, Throwable failure) {
                    if (!(failure instanceof Ended)) {
                        super.uncaughtException(thread, failure);
                    }
                }
            };

    private final List<Socket> sockets = new ArrayList<>();
    private boolean ended;

    Call(Socket control, Streams streams) {
        this.control = control;
        this.streams = streams;
    }

    private CallerStream stream(int number) {
        return new CallerStream(connection -> tell(number + " " + streams.expect(connection)));
    }

    /// Returns when the launcher has closed its connection.
    void serve(String proof, CommandTree tree) throws IOException {
        tell(proof);
        // Bash sends a long request in parts, each of which would wait 40 ms for an
        // acknowledgement.
        control.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
        InputStream in = new BufferedInputStream(control.getInputStream());
        try {
            CallRequest request = CallRequest.read(in);
            Session session = session(request);
            Thread.ofPlatform()
                    .group(threads)
                    .daemon()
                    .start(() -> run(tree, request.words(), session));
            if (awaitSignal(in)) {
                Thread.ofPlatform().group(threads).daemon().start(this::signalled);
                while (awaitSignal(in)) {
                    // The first signal has begun all that there is to do.
                }
            }
        } finally {
            stopVerb();
            standard.forEach(CallerStream::close);
        }
    }

    /// {@return whether the launcher has sent a signal; false once it has closed its connection}
    private boolean awaitSignal(InputStream in) throws IOException {
        control.setSoTimeout(HEARTBEAT_MILLIS);
        while (true) {
            try {
                return in.read() >= 0;
            } catch (SocketTimeoutException due) {
                tell("alive");
            }
        }
    }

    private Session session(CallRequest request) {
        Caller caller =
                new Caller() {
                    @Override
                    public Optional<Path> descriptor(int number) {
                        return Optional.of(request.process().resolve("fd/" + number));
                    }

                    @Override
                    public void onSignal(Runnable action) {
                        signalActions.add(action);
                    }

                    @Override
                    public Socket newSocket() {
                        return Call.this.newSocket();
                    }
                };
        // One connection keeps the order of two outputs that go to one file.
        int errors = caller.mergesOutputs() ? 1 : 2;
        return request.session(
                new BufferedInputStream(standard.get(0).input()),
                Session.printing(standard.get(1).output(), false),
                Session.printing(standard.get(errors).output(), true),
                caller);
    }

    private void run(CommandTree tree, List<String> words, Session session) {
        int code = ExitCode.FAILURE;
        try {
            code = tree.run(words, session);
        } catch (LinkageError | VirtualMachineError | AssertionError bug) {
            bug.printStackTrace(session.err());
        }
        session.out().flush();
        session.err().flush();
        // As at a process's exit: `run` cancels its job after an error too.
        runSignalActions();
        answer("exit " + code);
    }

    private void signalled() {
        if (signalActions.isEmpty()) {
            answer("stop");
        } else {
            runSignalActions();
            answer("exit " + ExitCode.FAILURE);
        }
    }

    /// A second thread waits here until the actions are done.
    private void runSignalActions() {
        synchronized (signalActions) {
            signalActions.forEach(Runnable::run);
            signalActions.clear();
        }
    }

    private void answer(String line) {
        if (answered.compareAndSet(false, true)) {
            standard.get(1).finish();
            standard.get(2).finish();
            stopVerb();
            tell(line);
        }
    }

    private Socket newSocket() {
        synchronized (sockets) {
            if (ended) {
                throw new Ended();
            }
            sockets.removeIf(Socket::isClosed);
            sockets.add(new Socket());
            return sockets.getLast();
        }
    }

    private void stopVerb() {
        synchronized (sockets) {
            ended = true;
            sockets.forEach(Streams::close);
        }
        threads.interrupt();
    }

    private synchronized void tell(String line) {
        try {
            control.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException gone) {
            Streams.close(control);
        }
    }
}
