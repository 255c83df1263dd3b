package io.stoker.cli.verb.attach;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.RoleOption;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.WaitNotes;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Frames.Type;
import io.stoker.spec.document.FieldMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker port-forward`: a local port that leads to a port of a worker.
public final class PortForwardVerb extends NamedVerb {

    private static final Pattern MAPPING =
            Pattern.compile("(?:(\\d{0,5}):)?(\\d{1,5}|[a-z][a-z0-9]*)");
    private static final int MAX_PORT = 65_535;

    public PortForwardVerb() {
        super(
                "port-forward",
                Group.JOBS,
                "Forward a port of this machine to a port that a running job listens on.",
                List.of(
                        "stoker port-forward 12 8888:jupyter",
                        "stoker port-forward 12 6006 --rank 1"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "JOB [LOCAL:]PORT",
                "PORT is a number or a name from the job's `ports`. LOCAL is the same number by default, and any free one for a name or 0.");
        Options.text(spec, "N", "A rank, or a member such as m4; default the first.", "--rank");
        RoleOption.declare(spec);
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        List<String> words = arguments.positionals();
        Matcher mapping = MAPPING.matcher(words.size() == 2 ? words.get(1) : "");
        if (!mapping.matches()) {
            throw CliFailure.usage(
                    "expected a job and a port, such as `stoker port-forward 12 8888:jupyter`, found "
                            + String.join(" ", words));
        }

        String port = mapping.group(2);
        String local =
                Objects.requireNonNullElse(mapping.group(1), port.matches("\\d+") ? port : "");
        Query query =
                Query.NONE.with("port", port).with("rank", RoleOption.rank(arguments).orElse(null));
        StokerClient client = Servers.client(arguments, session);
        String id = new JobNames(client, session).one(words.getFirst(), JobNames.Match.UNFINISHED);
        JobInput.awaitStart(new Reconnect(client, session), id, new WaitNotes(session)::note);
        // Refusals come now. The server in the job may still be starting.
        try (Frames probe = client.jobs().tunnel(id, "port", query)) {
            Frames.Frame first = probe.read();
            if (first.type() == Type.FAILED
                    && FieldMessage.of(first.text()).field().equals("port")) {
                throw CliFailure.usage(first.text());
            } else if (first.type() == Type.FAILED) {
                session.say("warning: " + first.text());
            }
        }
        try (ServerSocket listener = listen(local.isEmpty() ? 0 : Integer.parseInt(local))) {
            session.out()
                    .printf(
                            "Forwarding 127.0.0.1:%d to port %s of job %s. Ctrl-C ends it.%n",
                            listener.getLocalPort(), port, id);
            session.out().flush();
            Thread.startVirtualThread(() ->
                    accept(
                            listener,
                            () ->
                                    Servers.client(arguments, session)
                                            .jobs()
                                            .tunnel(id, "port", query),
                            session));
            Job job = client.jobs().monitor(id, _ -> {});
            session.say("job %s ended %s".formatted(id, job.status().state()));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }

    private static ServerSocket listen(int port) {
        try {
            return new ServerSocket(port, 64, InetAddress.getLoopbackAddress());
        } catch (IOException | IllegalArgumentException taken) {
            throw CliFailure.usage(
                    "local port: expected a free one up to %d, found %d (%s); choose another with LOCAL:PORT, or 0:PORT for any"
                            .formatted(MAX_PORT, port, taken.getMessage()));
        }
    }

    private static void accept(ServerSocket listener, Supplier<Frames> tunnels, Session session) {
        try {
            while (true) {
                Socket socket = listener.accept();
                Thread.startVirtualThread(() -> {
                    try (socket;
                            Frames frames = tunnels.get()) {
                        forward(socket, frames, session);
                    } catch (ClientException refused) {
                        session.say("warning: " + refused.getMessage());
                    } catch (IOException closed) {
                        // One end has closed its connection.
                    }
                });
            }
        } catch (IOException closed) {
            // The command ends.
        }
    }

    private static void forward(Socket socket, Frames frames, Session session) throws IOException {
        socket.setTcpNoDelay(true);
        Thread.startVirtualThread(() -> {
            try {
                frames.copy(socket.getInputStream(), Type.DATA, () -> {});
                frames.write(Type.END);
            } catch (IOException reset) {
                frames.close();
            }
        });
        for (Frames.Frame frame = frames.read(); frame.type() != Type.EXIT; frame = frames.read()) {
            if (frame.type() == Type.DATA) {
                socket.getOutputStream().write(frame.bytes());
            } else if (frame.type() == Type.END) {
                socket.shutdownOutput();
            } else if (frame.type() == Type.FAILED) {
                session.say("warning: " + frame.text());
                return;
            }
        }
    }
}
