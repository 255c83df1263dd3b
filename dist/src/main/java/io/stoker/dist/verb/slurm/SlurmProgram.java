package io.stoker.dist.verb.slurm;

import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.attach.RemoteCommand;
import io.stoker.cli.verb.job.JobRequest;
import io.stoker.cli.verb.job.RunVerb;
import io.stoker.cli.verb.job.SubmittedFile;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.interactive.Streams;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.MpiTypes;
import io.stoker.spec.sbatch.SbatchOption;
import io.stoker.spec.sbatch.SbatchOptions;
import io.stoker.spec.sbatch.SlurmScript;
import io.stoker.spec.sbatch.SrunOptions;
import io.stoker.spec.slurm.SlurmOptions;
import io.stoker.spec.slurm.SlurmText;
import io.stoker.spec.text.ShellText;
import io.stoker.spec.text.Umask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Slurm's commands for users outside a job. They print, and end, as Slurm's own do.
final class SlurmProgram {
    static final List<String> NAMES =
            Stream.concat(Stream.of("srun", "salloc"), SlurmOptions.COMMANDS.stream()).toList();

    /// A private variable for the values in `srun --export`, since a job's script is not private.
    private static final String EXPORT = "STOKER_SRUN_EXPORT";

    /// Options that mean the step and not its job: the `srun` inside the job minds them.
    private static final Set<String> OF_STEP =
            Set.of(
                    "input",
                    "output",
                    "error",
                    "export",
                    "chdir",
                    "open-mode",
                    "distribution",
                    "wait");

    private final Arguments arguments;
    private final Session session;

    SlurmProgram(Arguments arguments, Session session) {
        this.arguments = arguments;
        this.session = session;
    }

    /// Runs a command line.
    ///
    /// @param words the command's name and what stands behind it
    int run(List<String> words) throws IOException {
        String name = words.getFirst();
        List<String> rest = words.subList(1, words.size());
        if (!NAMES.contains(name)) {
            throw CliFailure.usage(
                    "expected one of %s, found %s%s"
                            .formatted(
                                    String.join(", ", NAMES), name, Suggestions.hint(name, NAMES)));
        }
        if (rest.equals(List.of("--version")) || rest.equals(List.of("-V"))) {
            session.out().print(SlurmText.VERSION_LINE);
            return ExitCode.OK;
        }
        try {
            return switch (name) {
                case "salloc" -> salloc(rest);
                case "srun" -> srun(rest);
                default -> ask(name, rest);
            };
        } catch (Misuse misuse) {
            return refused(name, misuse.words());

        } catch (ClientException failed) {
            return failed(name, rest, failed);
        } catch (CliFailure failure) {
            return refused(name, failure.words());
        }
    }

    private int refused(String name, String why) {
        session.say(name + ": error: " + why);
        return ExitCode.FAILURE;
    }

    /// Tools tell an outage from a job's end by the first line.
    private int failed(String name, List<String> words, ClientException failure) {
        switch (failure.kind()) {
            case NO_CONTROLLER, UNTRUSTED ->
                    session.err().print(SlurmText.failure(name, words, SlurmText.NO_CONTROLLER));
            case UNAVAILABLE ->
                    session.err().print(SlurmText.failure(name, words, SlurmText.NO_ANSWER));
            case NOT_ALLOWED ->
                    session.err().print(SlurmText.failure(name, words, SlurmText.DENIED));
            case INVALID, NOT_FOUND, CONFLICT, UNSCHEDULABLE, FAILED -> {}
        }
        return failure.kind() == ClientException.Kind.NO_CONTROLLER
                        && !failure.code().equals(ClientException.PROXY_FAILED)
                        && !session.terminal().errInteractive()
                ? ExitCode.FAILURE
                : refused(name, CliFailure.of(failure).words());
    }

    private int ask(String name, List<String> words) throws Misuse, IOException {
        Optional<String> local = SlurmText.withoutController(name, words, session.environment());
        if (local.isPresent()) {
            session.out().print(local.get());
            return ExitCode.OK;
        }
        return new ControllerCall(session, Servers.client(arguments, session), name, words).run();
    }

    /// Outside a job, `srun` is a batch job of one step: what it asks for is the job's size too.
    private int srun(List<String> words) throws Misuse, IOException {
        // Steps inside a job have no terminal, so their options do not know this one.
        int pty = words.indexOf("--pty");
        boolean terminal =
                pty >= 0 && SrunOptions.parse(words.subList(0, pty), false).argv().isEmpty();
        SrunOptions line =
                SrunOptions.parse(
                        terminal
                                ? Stream.concat(
                                                words.stream().limit(pty),
                                                words.stream().skip(pty + 1))
                                        .toList()
                                : words,
                        false);
        if (terminal && line.has("jobid")) {
            return new RemoteCommand(line.argv(), true, false)
                    .run(
                            Servers.client(arguments, session),
                            line.options().getOrDefault("jobid", ""),
                            Query.NONE,
                            session);
        }
        if (line.has("help", "usage", "version")) {
            session.out().print(line.about());
            return ExitCode.OK;
        }
        if (line.text("mpi").filter("list"::equals).isPresent()) {
            session.out().print(MpiTypes.LIST);
            return ExitCode.OK;
        }
        if (line.has("jobid")) {
            return refused(
                    "srun",
                    "--jobid: expected --pty beside it; other steps start from the script of that job");
        }
        if (line.argv().isEmpty()) {
            return refused("srun", "No command given to execute.");
        }
        return submitStep(line, words, terminal);
    }

    private int submitStep(SrunOptions line, List<String> words, boolean terminal)
            throws Misuse, IOException {
        List<String> options = new ArrayList<>();
        for (SbatchOption known : SbatchOptions.all()) {
            String value = line.options().get(known.name());
            if (value != null && !OF_STEP.contains(known.name())) {
                options.add("--" + known.name() + (value.isEmpty() ? "" : "=" + value));
            }
        }
        if (terminal) {
            return line.has("immediate")
                    ? refused("srun", "--immediate: not supported beside --pty; leave it out")
                    : hold(options, line.argv(), true);
        }
        // Only the output of the first worker is shown, so the other nodes send their output there.
        options.add("--export=ALL," + EXPORT + ",STOKER_RELAY_STEPS=" + SrunOptions.ONLY_STEP);
        var environment = new TreeMap<>(Umask.addOwn(session.environment()));
        String export = line.text("export").filter(list -> list.contains("=")).orElse("");
        environment.compute(EXPORT, (_, _) -> export.isEmpty() ? null : export);
        Path program = Path.of(line.argv().getFirst()).getFileName();
        String text = "#!/bin/sh\nexec srun " + withoutValues(words, export) + "\n";
        SlurmScript.Job script =
                new SubmittedFile(program == null ? "srun" : program.toString(), text)
                        .script(
                                List.of(),
                                options,
                                "",
                                environment,
                                session.workingDirectory(),
                                false);
        StokerClient client = Servers.client(arguments, session);
        long waitMillis = SrunOptions.immediateMillis(line.text("immediate").orElse("0"));
        Streams streams =
                RunVerb.streams(
                        line.text("input").orElse("all").matches("(?i)all|\\d+"), true, session);
        String id =
                RunVerb.attaching(JobRequest.ofAllocation(script, session), streams)
                        .submit(client, session);
        if (line.has("immediate") && !starts(client, id, waitMillis)) {
            client.jobs().cancel(id, "srun --immediate");
            return refused("srun", "Unable to allocate resources: Requested nodes are busy");
        }
        return RunVerb.watch(client, id, streams, true, LineChoice.ALL.ofRanks("0"), session);
    }

    /// {@return the words as shell text that reads the value of `--export` from [#EXPORT]}
    private static String withoutValues(List<String> words, String export) {
        return words.stream()
                .map(word ->
                        !export.isEmpty() && word.endsWith(export)
                                ? ShellText.quoted(
                                                word.substring(0, word.length() - export.length()))
                                        + "\"$"
                                        + EXPORT
                                        + "\""
                                : ShellText.quoted(word))
                .collect(Collectors.joining(" "));
    }

    /// A job counts as waiting only once the scheduler has tried it.
    private static boolean starts(StokerClient client, String id, long waitMillis) {
        long begunAt = System.nanoTime();
        while (true) {
            JobStatus status = client.jobs().get(id).value().status();
            if (!status.state().equals("PENDING")) {
                return true;
            }
            if (status.reason() instanceof JobStatus.Reason reason
                    && !reason.code().equals("NotEvaluated")
                    && System.nanoTime() - begunAt >= waitMillis * 1_000_000) {
                return false;
            }
            LockSupport.parkNanos(100_000_000);
        }
    }

    /// The shell runs on the job's first node, as with Slurm's `use_interactive_step`.
    private int salloc(List<String> words) throws Misuse, IOException {
        if (words.contains("--help") || words.contains("--usage")) {
            session.out()
                    .println(
                            "usage: salloc [options of sbatch] [COMMAND...]\nHolds nodes, and runs COMMAND or a shell on the first of them.");
            return ExitCode.OK;
        }
        List<String> command = SlurmScript.behindOptions(words);
        return hold(
                words.subList(0, words.size() - command.size()),
                command,
                RemoteCommand.atTerminal(session));
    }

    private int hold(List<String> options, List<String> command, boolean terminal)
            throws Misuse, IOException {
        SlurmScript.Job script =
                new SubmittedFile("interactive", "#!/bin/sh\n" + Interactive.HOLD + "\n")
                        .script(
                                List.of(),
                                options,
                                "",
                                Umask.addOwn(session.environment()),
                                session.workingDirectory(),
                                false);
        return RunVerb.attach(
                Servers.client(arguments, session),
                JobRequest.ofAllocation(script, session),
                new RemoteCommand(command, terminal, true),
                session);
    }
}
