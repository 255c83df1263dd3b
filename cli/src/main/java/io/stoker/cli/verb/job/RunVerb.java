package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.Destination;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.WaitNotes;
import io.stoker.cli.verb.attach.JobInput;
import io.stoker.cli.verb.attach.RemoteCommand;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.interactive.Interactive;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker run`: submits a command, shows its output, ends with its exit code. Ctrl-C cancels the
/// job.
public final class RunVerb extends NamedVerb {
    public RunVerb() {
        super(
                "run",
                Group.JOBS,
                "Run a command as a job, show its output, exit with its code.",
                List.of(
                        "stoker run -- nvidia-smi",
                        "stoker run --gpus 1 --pty -- bash",
                        "stoker run --gpus 1 -- python3 train.py --epochs 3",
                        "stoker run --workers 4 --gpus 1 -- sh -c 'echo rank $RANK of $WORLD_SIZE'"));
    }

    @Override
    public boolean takesCommand() {
        return true;
    }

    @Override
    public void declare(CommandSpec spec) {
        JobRequest.declare(spec);
        Options.flag(spec, "Leave the job running on Ctrl-C.", "--detach-on-interrupt");
        Options.flag(
                spec,
                "Give the command a terminal; without a command, a shell. The job ends with this connection.",
                "--pty");
        Options.flag(spec, "Do not pass standard input on.", "--no-stdin");
        Options.server(spec);
        ClusterOption.declareTimeout(spec, "any");
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        if (arguments.has("--pty")) {
            if (arguments.whole("--workers", 1, 100_000).orElse(1L) > 1
                    || arguments.has("--array")) {
                throw CliFailure.usage(
                        "--pty: expected one worker, found more; `salloc` holds several nodes for a shell");
            }
            List<String> command = arguments.command();
            JobRequest named =
                    JobRequest.ofCommand(
                            command.isEmpty() ? List.of("shell") : command, arguments, session);
            JobRequest hold = named.with("run", Json.of("#!/bin/sh\n" + Interactive.HOLD));
            return attach(
                    destination(hold, arguments, session),
                    hold,
                    new RemoteCommand(command, true, true),
                    session);
        }
        if (arguments.command().isEmpty()) {
            throw CliFailure.usage(
                    "expected a command after --, such as `stoker run --gpus 1 -- python3 train.py`");
        }
        JobRequest request = JobRequest.ofCommand(arguments.command(), arguments, session);
        if (arguments.text("--retries").isEmpty()) {
            request = request.with("retries", Json.of(0));
        }
        Destination target = destination(request, arguments, session);
        StokerClient client = target.client();
        boolean input =
                !arguments.has("--no-stdin")
                        && !arguments.has("--array")
                        && JobInput.exists(session);
        String id = (input ? withInput(request) : request).submit(target, session);
        boolean cancels = !arguments.has("--detach-on-interrupt");
        if (!input) {
            return watch(new Reconnect(client, session), id, cancels, false, session);
        }
        JobInput stdin =
                JobInput.start(new StokerClient(client.connection().copy()), id, !cancels, session);
        try {
            int code =
                    watch(
                            new Reconnect(client, session::say, stdin::reconnectTimeout),
                            id,
                            cancels,
                            false,
                            session);
            if (code == 0) {
                stdin.warnIfIncomplete(client);
            }
            return code;
        } catch (ClientException failure) {
            if (failure.kind().unanswered() && stdin.reconnectTimeout().isZero()) {
                session.say(
                        "job %s may have received only part of its standard input. If it needs none, run it with --no-stdin."
                                .formatted(id));
            }
            throw failure;
        }
    }

    private static Destination destination(
            JobRequest request, Arguments arguments, Session session) {
        return Destination.of(arguments, session, () -> request.withoutUpload(session), false);
    }

    /// Submits a job of [Interactive#HOLD], and runs a command in it once it has started.
    ///
    /// @return the command's exit code
    public static int attach(
            StokerClient client, JobRequest request, RemoteCommand command, Session session)
            throws IOException {
        return attach(new Destination(client), request, command, session);
    }

    private static int attach(
            Destination target, JobRequest request, RemoteCommand command, Session session)
            throws IOException {
        StokerClient client = target.client();
        String id = withInput(request.with("retries", Json.of(0))).submit(target, session);
        session.say(session.errInk().dim("job " + id));
        AtomicBoolean over = new AtomicBoolean();
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> cancel(client, id, over, session), "cancel"));
        Job job =
                JobInput.awaitStart(
                        new Reconnect(client, session), id, new WaitNotes(session)::note);
        int code =
                JobWatch.ended(job)
                        ? new JobWatch(client, session).exitCode(job)
                        : command.run(client, id, Query.NONE, session);
        over.set(true);
        return code;
    }

    private static JobRequest withInput(JobRequest request) {
        Map<String, Json> labels =
                new LinkedHashMap<>(JsonReader.read(request.body()).at("labels").fields());
        labels.put(Interactive.INPUT, Json.of("client"));
        return request.with("labels", new Json.Obj(labels));
    }

    /// Shows the output of a job, and ends with its exit code.
    ///
    /// @param cancels whether Ctrl-C cancels it
    /// @param firstOnly whether only the first worker's output is shown, as it is
    public static int watch(
            StokerClient client, String id, boolean cancels, boolean firstOnly, Session session)
            throws IOException {
        return watch(new Reconnect(client, session), id, cancels, firstOnly, session);
    }

    private static int watch(
            Reconnect reconnect, String id, boolean cancels, boolean firstOnly, Session session)
            throws IOException {
        session.say(session.errInk().dim("job " + id));
        AtomicBoolean over = new AtomicBoolean();
        Thread cancel = new Thread(() -> cancel(reconnect.client(), id, over, session), "cancel");
        if (cancels) {
            Runtime.getRuntime().addShutdownHook(cancel);
        }
        LogFollower follower = new LogFollower(reconnect, session);
        int code = follower.followNew(id, firstOnly ? LineChoice.ALL.ofRanks("0") : LineChoice.ALL);
        over.set(true);
        return code;
    }

    private static void cancel(
            StokerClient client, String id, AtomicBoolean over, Session session) {
        if (over.get()) {
            return;
        }
        try {
            client.jobs().cancel(id, "interrupted at the terminal");
        } catch (ClientException gone) {
            if (gone.kind().unanswered()) {
                session.say(
                        "warning: job %s may still be running; cancel it with `stoker cancel %1$s` when a controller is back"
                                .formatted(id));
            }
        }
    }
}
