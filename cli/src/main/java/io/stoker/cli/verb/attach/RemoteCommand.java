package io.stoker.cli.verb.attach;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Frames.Type;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/// Runs a command in a worker with this process's standard streams.
///
/// @param argv empty for a shell
/// @param terminal whether the command gets a pseudo-terminal
/// @param holds whether the job is one of [Interactive#HOLD], which ends with this command
public record RemoteCommand(List<String> argv, boolean terminal, boolean holds) {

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
        try (Frames frames = client.jobs().tunnel(job, "exec", rank)) {
            List<String> words = new ArrayList<>();
            String type = session.environment().getOrDefault("TERM", "");
            words.add(!terminal ? "" : type.isEmpty() ? "xterm" : type);
            words.addAll(raw ? List.of(LocalTerminal.size()) : List.of("24", "80"));
            words.add(holds ? "holds" : "");
            words.addAll(argv);
            frames.write(Type.START, words.toArray(String[]::new));
            if (!raw) {
                return converse(frames, session);
            }
            LocalTerminal.onResize(() -> resize(frames));
            try (LocalTerminal _ = LocalTerminal.raw()) {
                return converse(frames, session);
            }
        } catch (IOException lost) {
            throw new CliFailure(
                    ExitCode.UNREACHABLE,
                    "the connection to job %s was lost, which ends the command".formatted(job));
        }
    }

    private static void resize(Frames frames) {
        try {
            frames.write(Type.RESIZE, LocalTerminal.size());
        } catch (IOException closed) {
            // The reader reports it.
        }
    }

    private static int converse(Frames frames, Session session) throws IOException {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try {
                        frames.copy(LocalTerminal.stream(session), Type.DATA, () -> {});
                        frames.write(Type.END);
                    } catch (IOException closed) {
                        // The reader reports it.
                    }
                });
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
