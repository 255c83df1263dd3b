package io.stoker.cli.verb.attach;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Frames.Type;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/// Runs a command in a worker with this process's standard streams.
///
/// @param argv empty for a shell
/// @param terminal whether the command gets a pseudo-terminal
/// @param holds whether the job is one of [Interactive#HOLD], which ends with this command
public record RemoteCommand(List<String> argv, boolean terminal, boolean holds) {
    private static final byte CTRL_C = 3;

    /// {@return whether standard input is a terminal}
    public static boolean atTerminal(Session session) {
        return LocalTerminal.isInput(session);
    }

    /// {@return the command's exit code}
    public int run(StokerClient client, String job, Query rank, Session session)
            throws IOException {
        boolean raw = terminal && LocalTerminal.hasModes(session);
        if (terminal && !raw && atTerminal(session)) {
            session.say(
                    "note: on Windows, input is sent line by line. For a full terminal, use `ssh` with the host that `stoker ssh %s` writes."
                            .formatted(job));
        }
        // A raw terminal does not return to the start of a line by itself.
        var connection =
                new ExecConnection(
                        client,
                        job,
                        rank,
                        raw
                                ? text -> session.rawErr().print("\r\n" + text + "\r\n")
                                : session::say);
        try (connection) {
            Frames frames = connection.open();
            session.caller().onSignal(connection::interrupt);
            List<String> words = new ArrayList<>();
            String type = session.environment().getOrDefault("TERM", "");
            words.add(!terminal ? "" : type.isEmpty() ? "xterm" : type);
            words.addAll(raw ? List.of(LocalTerminal.size()) : List.of("24", "80"));
            words.add(holds ? "holds" : "");
            words.addAll(argv);
            frames.write(Type.START, words.toArray(String[]::new));
            if (!raw) {
                return converse(connection, frames, session);
            }
            LocalTerminal.onResize(() -> resize(frames));
            try (LocalTerminal _ = LocalTerminal.raw()) {
                return converse(connection, frames, session);
            }
        } catch (IOException lost) {
            if (connection.isInterrupted()) {
                return ExitCode.INTERRUPTED;
            }
            throw new CliFailure(
                    ExitCode.UNREACHABLE,
                    "the connection to job %s was lost, which ends the command%s"
                            .formatted(
                                    job,
                                    connection.failure().isEmpty()
                                            ? ""
                                            : "\n  " + connection.failure()));
        }
    }

    private static void resize(Frames frames) {
        try {
            frames.write(Type.RESIZE, LocalTerminal.size());
        } catch (IOException closed) {
            // The reader reports it.
        }
    }

    private void sendInput(ExecConnection connection, Frames frames, InputStream input) {
        byte[] buffer = new byte[64 << 10];
        try {
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                // A raw terminal sends no signal, so this is the only way to give up.
                if (terminal && connection.isLost() && count == 1 && buffer[0] == CTRL_C) {
                    connection.interrupt();
                }
                frames.write(Type.DATA, buffer, count);
            }
            frames.write(Type.END);
        } catch (IOException closed) {
            // The reader reports it.
        }
    }

    private int converse(ExecConnection connection, Frames frames, Session session)
            throws IOException {
        Thread.ofPlatform()
                .daemon()
                .start(() -> sendInput(connection, frames, LocalTerminal.stream(session)));
        while (true) {
            Frames.Frame frame = frames.read();
            if (frame.type() == Type.EXIT) {
                return Integer.parseInt(frame.text());
            }
            if (frame.type() == Type.FAILED) {
                throw new CliFailure(ExitCode.FAILURE, frame.text());
            }
            PrintStream out = frame.type() == Type.ERRORS ? session.rawErr() : session.rawOut();
            out.writeBytes(frame.bytes());
            if (out.checkError()) {
                return ExitCode.BROKEN_PIPE;
            }
        }
    }
}
