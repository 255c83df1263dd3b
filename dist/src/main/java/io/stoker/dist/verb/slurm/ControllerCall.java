package io.stoker.dist.verb.slurm;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.SessionBuilder;
import io.stoker.cli.output.LocalZone;
import io.stoker.cli.verb.job.EstimateVerb;
import io.stoker.cli.verb.job.JobRequest;
import io.stoker.cli.verb.job.JobWatch;
import io.stoker.cli.verb.job.ScriptNotes;
import io.stoker.cli.verb.job.SubmittedFile;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SlurmScript;
import io.stoker.spec.slurm.SlurmOptions;
import io.stoker.spec.slurm.SlurmWire;
import io.stoker.spec.text.TextInput;
import io.stoker.spec.text.Umask;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Sends the words of one of Slurm's commands to the controller, and prints its answer.
final class ControllerCall {
    private static final int MAX_SCRIPT_BYTES = 1 << 20;

    private final Session session;
    private final StokerClient client;
    private final String name;
    private final List<String> words;
    private final StringBuilder body = new StringBuilder();
    private Optional<SubmittedFile> script = Optional.empty();

    ControllerCall(Session session, StokerClient client, String name, List<String> words) {
        this.session = session;
        this.client = client;
        this.name = name;
        this.words = words;
        words.forEach(word -> add("word", word));
        add("directory", session.workingDirectory());
        add("zone", LocalZone.id());
        add("terminal", session.terminal().errInteractive());
        add("merged", session.caller().mergesOutputs());
        add("key", ServerClient.newKey());
        Umask.addOwn(session.environment())
                .forEach((variable, value) -> {
                    if (name.equals("sbatch") || SlurmOptions.reads(name, variable)) {
                        boolean stays = variable.startsWith("STOKER_");
                        add("env", variable + "=" + (stays ? SlurmWire.WITHHELD : value));
                    }
                });
    }

    private void add(String field, Object value) {
        body.append(field).append('=').append(value).append('\0');
    }

    /// {@return the exit code}
    int run() throws IOException, Misuse {
        SlurmWire reply = ask();
        while (true) {
            switch (reply.next()) {
                case EXIT -> {
                    print(reply.output(), reply.errors());
                    return (int) reply.number();
                }
                case WAIT -> {
                    print(reply.output(), reply.errors());
                    return await(Long.toString(reply.number()));
                }
                case FILE -> add("script", script().text());
                case VARIABLES -> reveal(reply.output().split(" "));
                case SUBMIT -> {
                    return submitAsJobFile();
                }
            }
            reply = ask();
        }
    }

    private SlurmWire ask() {
        String path = "/api/v1/slurm/" + name + "?user=" + ServerClient.encode(session.user());
        return SlurmWire.parse(
                client.connection()
                        .call("POST", path, SlurmWire.MEDIA_TYPE, body.toString())
                        .body()
                        .text());
    }

    /// Tools separate fields by control characters; the controller removes those of users' text.
    private void print(String output, String errors) {
        session.err().print(errors);
        session.err().flush();
        session.rawOut().print(output);
        session.rawOut().flush();
    }

    /// Outlasts any outage: a tool that heard of a failure would submit the job again.
    private int await(String id) throws IOException {
        add("submitted", id);
        while (true) {
            try {
                new JobWatch(client, notes()).waitFor(id);
                SlurmWire reply = ask();
                if (reply.next() == SlurmWire.Next.EXIT) {
                    print(reply.output(), reply.errors());
                    return (int) reply.number();
                }
            } catch (ClientException failed) {
                if (!failed.kind().unanswered()
                        || failed.kind() == ClientException.Kind.UNTRUSTED) {
                    throw CliFailure.of(failed);
                }
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        }
    }

    /// {@return a session whose messages reach only a person}
    private Session notes() {
        return session.terminal().errInteractive()
                ? session
                : SessionBuilder.builder(session)
                        .err(
                                new PrintStream(
                                        OutputStream.nullOutputStream(),
                                        false,
                                        StandardCharsets.UTF_8))
                        .build();
    }

    private void reveal(String[] variables) throws Misuse {
        String written = words + script().text() + session.environment().get("SBATCH_EXPORT");
        for (String variable : variables) {
            String value = session.environment().getOrDefault(variable, SlurmWire.WITHHELD);
            if (!written.contains(variable) || value.equals(SlurmWire.WITHHELD)) {
                throw new Misuse(
                        "%s: expected a value that --export names; unset it".formatted(variable));
            }
            add("env", variable + "=" + value);
        }
    }

    private SubmittedFile script() throws Misuse {
        if (script.isEmpty()) {
            List<String> behind = SlurmScript.behindOptions(words);
            script =
                    Optional.of(
                            SlurmScript.wraps(words)
                                    ? new SubmittedFile("wrap", "")
                                    : read(behind.isEmpty() ? "-" : behind.getFirst()));
        }
        return script.get();
    }

    private SubmittedFile read(String file) throws Misuse {
        try (InputStream in =
                file.equals("-") ? session.in() : Files.newInputStream(session.path(file))) {
            byte[] bytes = in.readNBytes(MAX_SCRIPT_BYTES);
            if (bytes.length > SlurmScript.MAX_BYTES) {
                throw new Misuse(
                        "%s: expected a script of at most %d KiB, found more; keep data in a file of its own"
                                .formatted(file, SlurmScript.MAX_BYTES >> 10));
            }
            return new SubmittedFile(file, TextInput.decode(bytes, file));
        } catch (TextInput.NotTextException other) {
            throw new Misuse(file + ": " + other.getMessage());
        } catch (IOException unreadable) {
            throw new Misuse("Unable to open file " + file);
        }
    }

    private int submitAsJobFile() throws IOException, Misuse {
        List<String> behind = SlurmScript.behindOptions(words);
        SlurmScript.Job job =
                script().script(
                                behind.stream().skip(1).toList(),
                                words.subList(0, words.size() - behind.size()),
                                SlurmScript.USUAL_OUTPUT,
                                Umask.addOwn(session.environment()),
                                session.workingDirectory(),
                                false);
        ScriptNotes.tell(job, script().name(), notes());
        JobRequest request = JobRequest.ofScript(job, "");
        if (job.manner().testOnly()) {
            return EstimateVerb.estimate(client, request, OutputFormat.TABLE, session);
        }
        String id = request.submit(client, notes());
        print(job.manner().receipt(id), "");
        return job.manner().waits() ? new JobWatch(client, notes()).waitFor(id) : ExitCode.OK;
    }
}
