package io.stoker.server.slurm;

import io.stoker.control.advice.Advisor;
import io.stoker.control.forecast.Forecast;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection.NotAdmitted.Rule;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.text.HostList;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.port.Controller;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.port.ScriptCommands.Reply;
import io.stoker.server.port.ScriptCommands.Reply.Answer;
import io.stoker.server.progress.JobEnd;
import io.stoker.spec.document.Tree;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SlurmScript;
import io.stoker.spec.slurm.SlurmText;
import io.stoker.spec.slurm.SlurmWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `sbatch`: submits a script, says when it would start, or waits for its end.
record Sbatch(Controller controller, Question question, TimeStyle style, Semaphore forecasts) {
    /// Kept among the job's variables, which other users do not see.
    static final String NOTES = "SLURM_SUBMIT_NOTES";

    static final String SCRIPT = "SLURM_SUBMIT_SCRIPT";

    private static final int MAX_NOTES_CHARS = 2_000;

    Reply answer() throws Misuse {
        if (question.submitted().isPresent()) {
            return waited(question.submitted().getAsLong());
        }
        List<String> behind = SlurmScript.behindOptions(question.words());
        boolean wraps = SlurmScript.wraps(question.words());
        if (wraps && !behind.isEmpty()) {
            throw new Misuse("Script arguments not permitted with --wrap option");
        }
        String file = behind.isEmpty() ? "-" : behind.getFirst();
        if (question.script().isEmpty() && !wraps) {
            return new Reply.Wants(file);
        }
        SlurmScript.Job script = read(file, behind, wraps);
        if (!question.source().inJob() && needsClient(script)) {
            return new Reply.NeedsClient();
        }
        try {
            return submit(script, file);
        } catch (NotAllowedException denied) {
            throw failed(
                    script,
                    lines("error", String.valueOf(denied.getMessage()).lines().toList()),
                    SlurmText.DENIED);
        } catch (ProblemException refused) {
            Problem problem = refused.problem();
            return switch (problem.code()) {
                case NOT_LEADER, UNCERTAIN, OVERLOADED -> new Reply.Busy(problem.detail());
                default -> throw failed(script, problem);
            };
        }
    }

    private static boolean needsClient(SlurmScript.Job script) {
        return script.file().get("schedule").isPresent()
                || script.file().get("workdir").orElse(null) instanceof Tree.Scalar folder
                        && !folder.text().startsWith("/");
    }

    private SlurmScript.Job read(String file, List<String> behind, boolean wraps) throws Misuse {
        String text = question.script().orElse("");
        if (!wraps && text.isBlank()) {
            throw new Misuse(
                    text.isEmpty()
                            ? "Batch script is empty!"
                            : "Batch script contains only whitespace!");
        }
        if (!wraps && !text.startsWith("#!")) {
            throw errors(
                    List.of(
                            "This does not look like a batch script.  The first",
                            "line must start with #! followed by the path to an interpreter.",
                            "For instance: #!/bin/sh"));
        }
        List<String> words = question.words();
        String name = file.equals("-") ? "sbatch" : file.substring(file.lastIndexOf('/') + 1);
        var submission =
                new SlurmScript.Submission(
                        text,
                        wraps ? "wrap" : name,
                        behind.stream().skip(1).toList(),
                        words.subList(0, words.size() - behind.size()),
                        SlurmScript.USUAL_OUTPUT,
                        question.environment(),
                        question.directory(),
                        controller.now(),
                        style::zone,
                        false);
        return switch (SlurmScript.read(submission)) {
            case SlurmScript.Job job -> job;
            case SlurmScript.Refused refused -> throw errors(refused.problems());
        };
    }

    private Reply submit(SlurmScript.Job script, String file) {
        JobFile.Accepted accepted = parse(script);
        if (accepted.schedule().isPresent()) {
            throw errors(List.of("schedule: sbatch inside a job makes none; use `stoker submit`"));
        }
        JobSpec spec = accepted.spec();
        if (script.manner().testOnly()) {
            return testOnly(admit(spec));
        }
        List<String> withheld =
                spec.environment().keySet().stream()
                        .filter(name -> SlurmWire.WITHHELD.equals(spec.environment().get(name)))
                        .toList();
        // A client before 0.6.0 withholds credentials too, and reveals only those that the user
        // names.
        String written =
                question.words()
                        + question.script().orElse("")
                        + question.environment().get("SBATCH_EXPORT");
        List<String> named = withheld.stream().filter(written::contains).toList();
        if (!named.isEmpty() && !question.source().inJob()) {
            return new Reply.WantsVariables(named);
        }
        var variables = new TreeMap<>(spec.environment());
        withheld.forEach(variables::remove);
        AdmittedCommand admitted = admit(spec.withEnvironment(variables));
        Stream<String> differences =
                script.differences(file.equals("-") ? "SCRIPT" : file).orElse("").lines();
        List<String> notes =
                Stream.concat(admitted.notes().stream(), differences.map(String::strip)).toList();
        List<String> warnings = new ArrayList<>(admitted.warningsWithoutNotes());
        if (!withheld.isEmpty()) {
            warnings.add(
                    "this client does not pass on %s; upgrade it, or name them in --export"
                            .formatted(String.join(", ", withheld)));
        }

        String kept =
                Stream.concat(warnings.stream(), notes.stream()).collect(Collectors.joining("; "));
        long id =
                new Asking(controller)
                        .ask(admitted.withVariables(annotations(file, kept)).proposal())
                        .subject();
        String output = script.manner().receipt(Long.toString(id));
        String errors =
                (script.manner().quiet() ? "" : lines("note", notes)) + lines("warning", warnings);
        return script.manner().waits()
                ? new Reply.Later(id, output, errors)
                : new Answer(0, output, errors, id);
    }

    private Map<String, String> annotations(String file, String notes) {
        var variables = new TreeMap<String, String>();
        if (!file.equals("-")) {
            variables.put(SCRIPT, file.startsWith("/") ? file : question.directory() + "/" + file);
        }
        if (!notes.isEmpty()) {
            variables.put(
                    NOTES,
                    notes.substring(0, Math.min(notes.length(), MAX_NOTES_CHARS))
                            .replace('|', '/'));
        }
        return variables;
    }

    private JobFile.Accepted parse(SlurmScript.Job script) {
        JobFile.Defaults defaults =
                Bodies.defaults(question.user(), controller.now(), controller.views())
                        .withZone(() -> Optional.of(style.zone()));
        return switch (JobFile.parse(script.file(), defaults)) {
            case JobFile.Accepted accepted -> accepted;
            case JobFile.Refused refused ->
                    throw errors(
                            refused.problems().stream()
                                    .map(problem -> problem.field() + ": " + problem.message())
                                    .toList());
        };
    }

    private AdmittedCommand admit(JobSpec spec) {
        var key =
                new Command.IdempotencyKey("sbatch " + question.key(), question.words().hashCode());
        return AdmittedCommand.ofSbatch(
                controller, at -> new Command.SubmitJob(at, spec, Optional.of(key)));
    }

    private Reply waited(long id) {
        JobImage job =
                controller
                        .views()
                        .anyJob(id)
                        .orElseThrow(() ->
                                errors(
                                        List.of(
                                                "Job %d no longer found and exit code not found."
                                                        .formatted(id))));
        if (!job.state().terminal()) {
            return new Reply.Later(id, "", "");
        }
        return new Answer(SlurmCommands.exitCode(controller.views(), job), "", "");
    }

    /// No job is made, so its number is 0.
    private Reply testOnly(AdmittedCommand admitted) {
        new Asking(controller).dryRun(admitted.dryRun());
        if (!forecasts.tryAcquire()) {
            return new Reply.Busy("another --test-only is in progress; retry in a second");
        }
        try {
            JobSpec spec = admitted.firstJob();
            long now = controller.now();
            StateImage image = Asking.await(controller.image());
            List<String> nodes =
                    Advisor.over(image, now).estimate(spec).startsNow().stream()
                            .flatMap(worker -> controller.views().node(worker.nodeId()).stream())
                            .map(node -> node.spec().name())
                            .distinct()
                            .toList();
            long startAt =
                    nodes.isEmpty()
                            ? StartEstimate.notBefore(
                                    JobEnd.forecast(
                                                    image,
                                                    controller.views(),
                                                    now,
                                                    Forecast.DEFAULT_STEPS)
                                            .submitted(spec)
                                            .p50At(),
                                    now)
                            : now;
            return new Answer(
                    0,
                    "",
                    lines("note", admitted.notes())
                            + lines("warning", admitted.warningsWithoutNotes())
                            + "sbatch: Job 0 to start at %s using %d processors on nodes %s in partition %s\n"
                                    .formatted(
                                            style.text(startAt),
                                            Math.max(1, spec.worker().cpuMilli() / 1_000)
                                                    * spec.workers(),
                                            nodes.isEmpty() ? "(null)" : HostList.of(nodes),
                                            JobQueues.partition(spec)));
        } finally {
            forecasts.release();
        }
    }

    /// Tools decide by these words whether to submit again.
    private static String reason(Problem problem) {
        return switch (problem.code()) {
            case UNKNOWN_QUEUE -> "Invalid partition name specified";
            case GANG_TOO_LARGE -> "Requested node configuration is not available";
            case UNKNOWN_RESERVATION -> "Requested reservation is invalid";
            case UNKNOWN_DEPENDENCY, DEPENDENCY_CYCLE -> "Job dependency problem";
            case NOT_READY -> "Resource temporarily unavailable";
            case NOT_ADMITTED, SHARE_EXCEEDED ->
                    switch (problem.rule().orElse(Rule.OTHER)) {
                        case MAX_TIME ->
                                "Requested time limit is invalid (missing or exceeds some limit)";
                        case QUEUE_MEMBERS -> "User's group not permitted to use this partition";
                        case USER_DISABLED, MAX_PRIORITY, OTHER ->
                                "Job violates accounting/QOS policy (job submit limit, user's size and/or time limits)";
                    };
            default -> "Unspecified error";
        };
    }

    /// The cause comes first, where Slurm prints the messages of a site's plug-in.
    private static SlurmError failed(SlurmScript.Job script, Problem problem) {
        List<String> cause = problem.detail().lines().toList();
        String causes =
                problem.code() == ProblemCode.UNKNOWN_QUEUE
                                && script.file().get("queue").orElse(null)
                                        instanceof Tree.Scalar queue
                        ? lines("note", cause)
                                + lines(
                                        "error",
                                        List.of("invalid partition specified: " + queue.text()))
                        : lines("error", cause);
        return failed(script, causes, reason(problem));
    }

    private static SlurmError failed(SlurmScript.Job script, String causes, String reason) {
        return new SlurmError(
                causes
                        + (script.manner().testOnly()
                                ? "allocation failure: " + reason
                                : SlurmText.failure("sbatch", List.of(), reason).strip()));
    }

    private static SlurmError errors(List<String> texts) {
        return new SlurmError(lines("error", texts).strip());
    }

    private static String lines(String kind, List<String> texts) {
        return texts.stream()
                .map(text -> "sbatch: " + kind + ": " + SlurmWords.printable(text) + "\n")
                .collect(Collectors.joining());
    }
}
