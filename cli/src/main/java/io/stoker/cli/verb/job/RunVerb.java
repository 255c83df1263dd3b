package io.stoker.cli.verb.job;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Servers;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.spec.json.JsonWriter;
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
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        if (arguments.command().isEmpty()) {
            throw CliFailure.usage(
                    "expected a command after --, such as `stoker run --gpus 1 -- python3 train.py`");
        }
        JobRequest request = JobRequest.ofCommand(arguments.command(), arguments, session);
        if (arguments.text("--retries").isEmpty()) {
            request = withoutRetries(request);
        }
        StokerClient client = Servers.client(arguments, session);
        return watch(client, request, !arguments.has("--detach-on-interrupt"), false, session);
    }

    /// Submits a job, shows its output and ends with its exit code.
    ///
    /// @param cancels whether Ctrl-C cancels it
    /// @param firstOnly whether only the first worker's output is shown, as it is
    public static int watch(
            StokerClient client,
            JobRequest request,
            boolean cancels,
            boolean firstOnly,
            Session session)
            throws IOException {
        String id = request.submit(client, session);
        session.say(session.errInk().dim("job " + id));
        AtomicBoolean over = new AtomicBoolean();
        Thread cancel = new Thread(() -> cancel(client, id, over), "cancel");
        if (cancels) {
            Runtime.getRuntime().addShutdownHook(cancel);
        }
        LogFollower follower = new LogFollower(client, session);
        int code = follower.follow(id, firstOnly ? LineChoice.ALL.ofRanks("0") : LineChoice.ALL);
        over.set(true);
        return code;
    }

    /// A person watches: a command that fails has failed.
    private static JobRequest withoutRetries(JobRequest request) {
        Map<String, Json> job = new LinkedHashMap<>(JsonReader.read(request.body()).fields());
        job.put("retries", Json.of(0));
        return new JobRequest(JsonWriter.line(new Json.Obj(job)), request.origin());
    }

    private static void cancel(StokerClient client, String id, AtomicBoolean over) {
        if (over.get()) {
            return;
        }
        try {
            client.jobs().cancel(id, "interrupted at the terminal");
        } catch (ClientException gone) {
            // the process ends anyway, and the job is where the controller says it is
        }
    }
}
