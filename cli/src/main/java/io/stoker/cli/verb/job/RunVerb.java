package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.Destination;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.WaitNotes;
import io.stoker.cli.verb.attach.JobInput;
import io.stoker.cli.verb.attach.JobOutput;
import io.stoker.cli.verb.attach.RemoteCommand;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.cli.verb.log.LinePages;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.interactive.Streams;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker run`: submits a command, shows its output, ends with its exit code. Ctrl-C cancels the
/// job.
public final class RunVerb extends NamedVerb {
    /// The exit codes after HUP, KILL and TERM, which a shell gets when its job is stopped.
    private static final List<Integer> STOPPED = List.of(129, 137, 143);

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
                "Give the command a terminal; without a command, a shell. The job ends with it.",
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
        Streams streams =
                streams(
                        !arguments.has("--no-stdin") && !arguments.has("--array"),
                        !arguments.has("--array")
                                && arguments.whole("--workers", 1, 100_000).orElse(1L) == 1,
                        session);
        String id = attaching(request, streams).submit(target, session);
        return watch(
                target.client(),
                id,
                streams,
                !arguments.has("--detach-on-interrupt"),
                LineChoice.ALL,
                session);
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
        String id =
                attaching(
                                request.with("retries", Json.of(0)),
                                new Streams(true, Streams.Output.LOG))
                        .submit(target, session);
        AtomicBoolean over = announce(client, id, true, session);
        Job job =
                JobInput.awaitStart(
                        new Reconnect(client, session), id, new WaitNotes(session)::note);
        var watch = new JobWatch(client, session);
        boolean ended = JobStates.ended(job);
        int code = ended ? watch.exitCode(job) : command.run(client, id, Query.NONE, session);
        over.set(true);
        if (!ended && STOPPED.contains(code)) {
            watch.explainStop(id);
        }
        return code;
    }

    /// {@return the streams that a job gets from this command}
    ///
    /// @param input whether it may get standard input
    /// @param oneWorker whether only one worker's output is shown
    public static Streams streams(boolean input, boolean oneWorker, Session session) {
        return new Streams(
                input && JobInput.exists(session),
                oneWorker ? JobOutput.wanted(session) : Streams.Output.LOG);
    }

    /// {@return the job, whose first worker gets these streams}
    public static JobRequest attaching(JobRequest request, Streams streams) {
        if (streams.equals(Streams.NONE)) {
            return request;
        }
        Map<String, Json> labels =
                new LinkedHashMap<>(JsonReader.read(request.body()).at("labels").fields());
        labels.put(Interactive.INPUT, Json.of(streams.label()));
        return request.with("labels", new Json.Obj(labels));
    }

    /// Connects a job's streams to this command's, and ends with its exit code.
    ///
    /// @param streams as the job was submitted with them
    /// @param cancels whether Ctrl-C cancels it, and a reader that has gone
    /// @param lines what is shown of its log, if the output comes from there
    public static int watch(
            StokerClient client,
            String id,
            Streams streams,
            boolean cancels,
            LineChoice lines,
            Session session)
            throws IOException {
        Optional<JobInput> input =
                streams.input()
                        ? Optional.of(JobInput.start(client, id, !cancels, session))
                        : Optional.empty();
        AtomicBoolean over = announce(client, id, cancels, session);
        var reconnect = new Reconnect(client, session);
        var pipes = new JobOutput(reconnect, id, session);
        boolean piped = streams.output() != Streams.Output.LOG;
        var loss = new LinePages.Loss(piped);
        var log = new LogFollower(reconnect, loss, session);
        JobOutput.Result result = piped ? pipes.copy() : JobOutput.Result.ONLY_LOG;
        int code = ExitCode.OK;
        Optional<JobStatus> end = Optional.empty();
        if (result == JobOutput.Result.ONLY_LOG) {
            if (piped && input.isEmpty()) {
                JobInput.sendNone(client, id);
            }
            code = log.followNew(id, lines);
            end = log.end();
        } else if (result == JobOutput.Result.ENDED) {
            code = new JobWatch(client, session).exitCode(pipes.job());
            end = Optional.of(pipes.job().status());
        }
        if (session.rawOut().checkError()) {
            if (cancels && end.isEmpty()) {
                cancel(client, id, "its output was closed", session);
            }
            over.set(true);
            return ExitCode.BROKEN_PIPE;
        }
        over.set(true);
        if (input.isPresent() && end.isPresent()) {
            input.get().requireDelivered(client, end.get());
        }
        String lost = result == JobOutput.Result.ENDED ? pipes.loss() : loss.why();
        if (code == ExitCode.OK && !lost.isEmpty() && !session.terminal().outInteractive()) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "the output of job %s is not whole: %s. Run it again, or let it write a file"
                            .formatted(id, lost));
        }
        return code;
    }

    /// Names the job, and lets Ctrl-C cancel it.
    ///
    /// @return what the caller sets when there is nothing left to cancel
    private static AtomicBoolean announce(
            StokerClient client, String id, boolean cancels, Session session) {
        session.say(session.errInk().dim("job " + id));
        AtomicBoolean over = new AtomicBoolean();
        Runnable cancel =
                () -> {
                    if (!over.get()) {
                        cancel(client, id, "interrupted at the terminal", session);
                    }
                };
        if (cancels) {
            session.caller().onSignal(cancel);
        }
        return over;
    }

    private static void cancel(StokerClient client, String id, String why, Session session) {
        try {
            client.jobs().cancel(id, why);
        } catch (ClientException gone) {
            if (gone.kind().unanswered()) {
                session.say(
                        "warning: job %s may still be running; cancel it with `stoker cancel %1$s` when a controller is back"
                                .formatted(id));
            }
        }
    }
}
