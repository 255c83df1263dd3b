package io.stoker.cli.verb.batch;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.job.JobRequest;
import io.stoker.cli.verb.job.RunVerb;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ServerClient;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.interactive.Streams;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker batch`: submits a job that runs `python/stoker/_inference.py`.
public final class BatchVerb extends NamedVerb {

    public BatchVerb() {
        super(
                "batch",
                Group.JOBS,
                "Run a file of requests through a service, on its spare capacity.",
                List.of("stoker batch prompts.jsonl --out results.jsonl --model chat"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "FILE", "Requests in OpenAI's batch format, one in each line.");
        Options.text(spec, "FILE", "The results; requests that it has are skipped.", "--out");
        Options.text(spec, "NAME", "Replaces the model of every request.", "--model");
        Options.flag(spec, "Print the job's id and do not wait.", "--detach");
        JobRequest.declare(spec);
        // One worker writes the results, and the verb chooses its files.
        List.of(
                        "--workers",
                        "--array",
                        "--matrix",
                        "--workdir",
                        "--upload",
                        "--setup",
                        "--setup-key",
                        "--port",
                        "--realm")
                .forEach(option -> spec.remove(spec.findOption(option)));
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        String out = arguments.text("--out").orElse("");
        if (arguments.positionals().size() != 1 || out.isEmpty()) {
            throw CliFailure.usage(
                    "expected one file and --out, such as `stoker batch prompts.jsonl --out results.jsonl`");
        }
        Path input = session.path(arguments.positionals().getFirst());
        if (!Files.isRegularFile(input)) {
            throw CliFailure.usage("expected a file of requests, found none at " + input);
        }
        StokerClient client = Servers.client(arguments, session);
        var files = new BatchFiles(input.toRealPath(), create(session.path(out)), client, session);
        try (var lock = new OutputLock(files.output())) {
            lock.acquire(client, session);
            long bytesBefore = Files.size(files.output());
            JobRequest request = JobRequest.ofKeys(job(files, arguments), arguments, session);
            request.check(client, ServerClient.newKey(), session);
            String id =
                    files.upload()
                            .map(hash -> request.with("upload", Json.of("sha256:" + hash)))
                            .orElse(request)
                            .submit(client, session);
            lock.jobSubmitted(id);
            if (arguments.has("--detach")) {
                session.out().println(id);
                return ExitCode.OK;
            }
            int code =
                    RunVerb.watch(
                            client, id, Streams.NONE, true, LineChoice.ALL.ofRanks("0"), session);
            lock.jobEnded();
            return files.fetch(id, bytesBefore) || code != ExitCode.OK ? code : ExitCode.FAILURE;
        }
    }

    private static Map<String, Json> job(BatchFiles files, Arguments arguments) throws IOException {
        Map<String, Json> variables = files.variables();
        arguments.text("--model").ifPresent(name -> variables.put("BATCH_MODEL", Json.of(name)));
        Map<String, Json> job = new TreeMap<>();
        job.put("name", Json.of("batch"));
        job.put("gpus", Json.of(0));
        job.put("retries", Json.of(6));
        job.put("run", Json.of(JobFeature.BATCH_SCRIPT));
        job.put("env", new Json.Obj(variables));

        return job;
    }

    /// The job never creates the file, so it can tell whether its node shares it.
    private static Path create(Path output) {
        if (Files.exists(output) && !Files.isRegularFile(output)) {
            throw CliFailure.usage("--out: expected a regular file, found " + output);
        }
        try {
            Files.write(output, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return output.toRealPath();
        } catch (IOException failed) {
            throw CliFailure.usage(
                    "--out: expected a file that you can write: " + ArchiveReader.describe(failed));
        }
    }
}
