package io.stoker.server.slurm;

import io.stoker.model.Command;
import io.stoker.model.JobImage;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.history.HistoryUnavailableException;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.port.Controller;
import io.stoker.server.port.ScriptCommands;
import io.stoker.server.view.Views;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SlurmScript;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Carries out Slurm's commands. Who asks may act on jobs of his own only.
public final class SlurmCommands implements ScriptCommands {
    /// A command that cannot be carried out, with what it prints.
    private static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }

    private final Controller controller;

    public SlurmCommands(Controller controller) {
        this.controller = controller;
    }

    @Override
    public Reply answer(Question question) {
        Views views = controller.views();
        long now = controller.now();
        var actions = new JobActions(controller, question);
        try {
            String notes = notes(question);
            Reply reply =
                    switch (question.command()) {
                        case "squeue" -> printed(new JobLines(views, now).text(question));
                        case "sinfo" ->
                                printed(
                                        new NodeLines(views, views.defaultQueue(question.user()))
                                                .text(question.options()));
                        case "sacct" ->
                                new PastJobs(views, now)
                                        .answer(question.options(), question.user());
                        case "scancel" -> new Scancel(views, question, actions).answer();
                        case "scontrol" -> new Scontrol(views, now, question, actions).answer();
                        case "sbatch" -> sbatch(question);
                        default -> throw new Refused("is not known here");
                    };
            return reply instanceof Reply.Answer answer
                    ? new Reply.Answer(answer.code(), answer.output(), notes + answer.errors())
                    : reply;
        } catch (Refused
                | NotAllowedException
                | HistoryUnavailableException
                | ProblemException
                | IllegalArgumentException refused) {
            String errors = question.command() + ": error: " + refused.getMessage() + "\n";
            return new Reply.Answer(1, "", errors);
        }
    }

    /// {@return a line for each option that is ignored although it would change the answer}
    private static String notes(Question question) {
        String command = question.command();
        StringBuilder notes = new StringBuilder();
        String clusters = question.options().getOrDefault("clusters", "all");
        if (Stream.of(clusters.split(",")).noneMatch(name -> name.matches("(?i)stoker|all|-1"))) {
            // An id of another cluster names a different job here.
            if (command.equals("scancel")
                    || command.equals("scontrol")
                            && !String.join(" ", question.words()).matches("(?is)sho.*")) {
                throw new Refused(
                        "--clusters: expected stoker, found %s; leave it out for this cluster"
                                .formatted(SlurmWords.printable(clusters)));
            }
            notes.append(command).append(": note: --clusters is ignored: this cluster answers\n");
        }
        if (question.options().containsKey("truncate")) {
            notes.append(command).append(": note: --truncate is ignored: times are not cut\n");
        }
        if (question.options().containsKey("duplicates")) {
            notes.append(command).append(": note: --duplicates is ignored: a job has one row\n");
        }
        return notes.toString();
    }

    private static Reply printed(String output) {
        return new Reply.Answer(0, output, "");
    }

    private Reply sbatch(Question question) {
        if (question.submitted().isPresent()) {
            long id = question.submitted().getAsLong();
            return goesOn(id)
                    ? new Reply.Later(id, "", "")
                    : new Reply.Answer(
                            controller.views().job(id).map(SlurmCommands::codeOf).orElse(0),
                            "",
                            "");
        }
        SlurmScript.Job script;
        String file;
        try {
            List<String> words = question.words();
            List<String> behind = SlurmScript.behindOptions(words);
            boolean wraps = SlurmScript.wraps(words);
            if (question.script().isEmpty() && !wraps) {
                return new Reply.Wants(behind.isEmpty() ? "-" : behind.getFirst());
            }
            file = behind.isEmpty() ? "sbatch" : behind.getFirst();
            SlurmScript.Result read =
                    SlurmScript.read(
                            new SlurmScript.Submission(
                                    question.script().orElse(""),
                                    wraps ? "wrap" : file.substring(file.lastIndexOf('/') + 1),
                                    behind.isEmpty() ? behind : behind.subList(1, behind.size()),
                                    words.subList(0, words.size() - behind.size()),
                                    SlurmScript.USUAL_OUTPUT,
                                    question.environment(),
                                    question.directory(),
                                    controller.now(),
                                    ZoneId.systemDefault(),
                                    false));
            script =
                    switch (read) {
                        case SlurmScript.Job job -> job;
                        case SlurmScript.Refused refused ->
                                throw new Refused(
                                        String.join("\nsbatch: error: ", refused.problems()));
                    };
        } catch (Misuse misuse) {
            throw new Refused(misuse.words());
        }
        if (script.manner().testOnly()) {
            throw new Refused(
                    "--test-only is not answered inside a job; `stoker estimate` does it");
        }
        return submit(question, script, file);
    }

    private Reply submit(Question question, SlurmScript.Job script, String file) {
        JobFile.Accepted accepted = parse(question, script);
        AdmittedCommand admitted = admit(question, accepted.spec());
        long id = new JobActions(controller, question).await(admitted.proposal());
        boolean quiet = script.manner().quiet();
        String said = quiet ? "" : "Submitted batch job " + id + "\n";
        String output = script.manner().parsable() ? id + "\n" : said;
        String errors =
                script.differences(file)
                        .filter(_ -> !quiet)
                        .map(text -> "sbatch: note: " + text + "\n")
                        .orElse("");
        errors +=
                admitted.warnings().stream()
                        .map(text -> "sbatch: warning: " + text + "\n")
                        .collect(Collectors.joining());
        if (accepted.schedule().isPresent()) {
            errors += "sbatch: warning: schedule: the job runs once; use `stoker submit`\n";
        }
        return script.manner().waits()
                ? new Reply.Later(id, output, errors)
                : new Reply.Answer(0, output, errors);
    }

    private boolean goesOn(long jobId) {
        return controller.views().job(jobId).filter(job -> !job.state().terminal()).isPresent();
    }

    private AdmittedCommand admit(Question question, JobSpec spec) {
        var key =
                new Command.IdempotencyKey("sbatch " + question.key(), question.words().hashCode());
        return AdmittedCommand.ofSbatch(
                controller, at -> new Command.SubmitJob(at, spec, Optional.of(key)));
    }

    private static int codeOf(JobImage job) {
        return job.state() == JobState.COMPLETED ? 0 : Math.max(1, job.exitCode());
    }

    private JobFile.Accepted parse(Question question, SlurmScript.Job script) {
        JobFile.Defaults defaults =
                Bodies.defaults(question.user(), controller.now(), controller.views());
        return switch (JobFile.parse(script.file(), defaults)) {
            case JobFile.Accepted accepted -> accepted;
            case JobFile.Refused refused ->
                    throw new Refused(
                            refused.problems().stream()
                                    .map(problem -> problem.field() + ": " + problem.message())
                                    .collect(Collectors.joining("; ")));
        };
    }
}
