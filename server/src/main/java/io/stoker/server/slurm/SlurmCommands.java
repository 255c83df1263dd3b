package io.stoker.server.slurm;

import io.stoker.control.Outcome;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.Command;
import io.stoker.model.HostList;
import io.stoker.model.JobImage;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.Rejection;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.port.Controller;
import io.stoker.server.port.ScriptCommands;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SlurmScript;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Carries out Slurm's commands. Who asks may act on jobs of his own only.
public final class SlurmCommands implements ScriptCommands {
    private static final long PATIENCE_SECONDS = 30;

    /// What `scontrol` does with jobs.
    private static final List<String> ACTIONS =
            List.of("requeue", "requeuehold", "hold", "release");

    /// Options by which `scancel` chooses jobs; the others choose none.
    private static final List<String> CHOOSING =
            List.of("user", "me", "name", "partition", "state");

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
        try {
            return switch (question.command()) {
                case "squeue" -> printed(squeue(question));
                case "sinfo" -> printed(new NodeLines(controller.views()).text(question.options()));
                case "sacct" -> printed(pastJobs(question));
                case "scancel" -> printed(scancel(question));
                case "scontrol" -> printed(scontrol(question));
                case "sbatch" -> sbatch(question);
                default -> throw new Refused("is not known here");
            };
        } catch (Refused | NotAllowedException | IllegalArgumentException refused) {
            String errors = question.command() + ": error: " + refused.getMessage() + "\n";
            return new Reply.Answer(1, "", errors);
        }
    }

    private static Reply printed(String output) {
        return new Reply.Answer(0, output, "");
    }

    private String squeue(Question question) {
        String format =
                question.options()
                        .getOrDefault(
                                "format",
                                question.options().containsKey("long")
                                        ? JobLines.LONG
                                        : JobLines.USUAL);
        return new JobLines(controller.views(), controller.now())
                .text(
                        format,
                        !question.options().containsKey("noheader"),
                        chosen(question, "states", list(question, "jobs").orElse(List.of())));
    }

    private String pastJobs(Question question) {
        Optional<String> ids = Optional.ofNullable(question.options().get("jobs"));
        List<JobImage> named =
                ids.map(text -> Arrays.stream(text.split(",")).flatMap(this::jobs).toList())
                        .orElse(List.of());
        return new PastJobs(controller.views(), controller.now())
                .text(question.options(), question.user(), named);
    }

    /// {@return the jobs that the options choose, by id}
    ///
    /// @param states name of the option that names states; jobs that ended are chosen only by it
    /// @param ids the jobs to choose from; all when there is none
    private List<JobImage> chosen(Question question, String states, List<String> ids) {
        Predicate<JobImage> wanted = job -> true;
        Optional<List<String>> state = list(question, states);
        if (state.isEmpty()) {
            wanted = job -> !job.state().terminal();
        } else if (!state.get().contains("ALL")) {
            wanted =
                    job ->
                            state.get().contains(SlurmWords.word(job.state()))
                                    || state.get().contains(SlurmWords.letters(job.state()));
        }
        String me = question.user();
        if (question.options().containsKey("me")) {
            wanted = wanted.and(job -> job.spec().user().equals(me));
        }
        Optional<List<String>> users = list(question, "user");
        if (users.isPresent()) {
            wanted = wanted.and(job -> in(users.get(), job.spec().user()));
        }
        Optional<List<String>> names = list(question, "name");
        if (names.isPresent()) {
            wanted = wanted.and(job -> in(names.get(), job.spec().name()));
        }
        Optional<List<String>> queues = list(question, "partition");
        if (queues.isPresent()) {
            wanted = wanted.and(job -> in(queues.get(), job.spec().queue()));
        }
        if (!ids.isEmpty()) {
            return ids.stream().flatMap(this::jobs).filter(wanted).toList();
        }
        return controller.views().jobs().stream()
                .filter(SlurmWords::stillOne)
                .filter(wanted)
                .toList();
    }

    /// {@return the job of this number; of an array the tasks that started, and the rest of it}
    private Stream<JobImage> jobs(String text) {
        JobImage job = job(text);
        if (job.spec().array().isEmpty()) {
            return Stream.of(job);
        }
        Stream<JobImage> tasks =
                controller.views().jobs().stream()
                        .filter(one ->
                                one.spec()
                                        .task()
                                        .filter(task -> task.arrayId() == job.id())
                                        .isPresent());
        return Stream.concat(Stream.of(job).filter(SlurmWords::stillOne), tasks);
    }

    private static Optional<List<String>> list(Question question, String option) {
        return Optional.ofNullable(question.options().get(option))
                .map(text -> List.of(text.toUpperCase(Locale.ROOT).split(",")));
    }

    private static boolean in(List<String> upperCase, String word) {
        return upperCase.contains(word.toUpperCase(Locale.ROOT));
    }

    private String scancel(Question question) {
        String me = question.user();
        List<String> ids = question.words();
        List<JobImage> jobs;
        if (CHOOSING.stream().anyMatch(question.options()::containsKey)) {
            jobs =
                    chosen(question, "state", ids).stream()
                            .filter(job -> !ids.isEmpty() || job.spec().user().equals(me))
                            .toList();
        } else if (ids.isEmpty()) {
            throw new Refused("No job identification provided");
        } else {
            jobs = ids.stream().map(this::job).toList();
        }
        for (JobImage job : jobs) {
            // What has ended meanwhile, perhaps with its array, need not be cancelled any more.
            if (goesOn(job.id())) {
                act(question, job, at -> new Command.CancelJob(at, job.id(), me, "scancel"));
            }
        }
        return "";
    }

    private String scontrol(Question question) {
        List<String> words = question.words();
        String verb = words.isEmpty() ? "" : words.getFirst();
        if (verb.equals("show")) {
            return show(question);
        }
        if (!ACTIONS.contains(verb)) {
            throw new Refused(
                    "invalid keyword: %s; here are show, %s"
                            .formatted(verb, String.join(", ", ACTIONS)));
        }
        if (words.size() < 2) {
            throw new Refused("too few arguments for keyword:" + verb);
        }
        for (String name : String.join(",", words.subList(1, words.size())).split(",")) {
            JobImage job = job(name);
            long id = job.id();
            String by = question.user();
            if (verb.startsWith("requeue")) {
                act(question, job, at -> new Command.RequeueJob(at, id, by, "scontrol"));
            }
            if (verb.endsWith("hold")) {
                act(question, job, at -> new Command.HoldJob(at, id, by));
            }
            if (verb.equals("release")) {
                act(question, job, at -> new Command.ReleaseJob(at, id, by));
            }
        }
        return "";
    }

    private String show(Question question) {
        List<String> words = question.words();
        String what = words.size() > 1 ? words.get(1) : "";
        if (what.startsWith("node")) {
            return new NodeRecord(controller.views()).text(words.subList(2, words.size()));
        }
        if (what.startsWith("host") && words.size() > 2) {
            List<String> names = HostList.names(words.get(2));
            return (what.startsWith("hostlist") ? HostList.of(names) : String.join("\n", names))
                    + "\n";
        }
        if (!what.startsWith("job")) {
            throw new Refused(
                    "invalid entity: %s; here are job, node, hostnames and hostlist"
                            .formatted(what));
        }
        JobRecord record = new JobRecord(controller.views(), controller.now());
        boolean oneLine = question.options().containsKey("oneliner");
        if (words.size() > 2) {
            return record.text(job(words.get(2)), oneLine);
        }
        StringBuilder all = new StringBuilder();
        for (JobImage job : controller.views().jobs()) {
            if (!job.state().terminal()) {
                all.append(record.text(job, oneLine));
            }
        }
        return all.toString();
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
        long id = submit(question, script);
        boolean quiet = script.manner().quiet();
        String said = quiet ? "" : "Submitted batch job " + id + "\n";
        String output = script.manner().parsable() ? id + "\n" : said;
        String errors =
                script.differences(file)
                        .filter(_ -> !quiet)
                        .map(text -> "sbatch: note: " + text + "\n")
                        .orElse("");
        return script.manner().waits()
                ? new Reply.Later(id, output, errors)
                : new Reply.Answer(0, output, errors);
    }

    private boolean goesOn(long jobId) {
        return controller.views().job(jobId).filter(job -> !job.state().terminal()).isPresent();
    }

    private long submit(Question question, SlurmScript.Job script) {
        JobSpec spec = spec(question, script);
        var key =
                new Command.IdempotencyKey("sbatch " + question.key(), question.words().hashCode());
        return await(at -> new Command.SubmitJob(at, spec, Optional.of(key)));
    }

    private static int codeOf(JobImage job) {
        return job.state() == JobState.COMPLETED ? 0 : Math.max(1, job.exitCode());
    }

    private JobSpec spec(Question question, SlurmScript.Job script) {
        JobFile.Defaults defaults =
                new JobFile.Defaults(
                        controller.now(),
                        question.user(),
                        taskId ->
                                controller
                                        .views()
                                        .jobByExternalId(taskId)
                                        .map(job -> OptionalLong.of(job.id()))
                                        .orElseGet(OptionalLong::empty));
        return switch (JobFile.parse(script.file(), defaults)) {
            case JobFile.Accepted accepted -> accepted.spec();
            case JobFile.Refused refused ->
                    throw new Refused(
                            refused.problems().stream()
                                    .map(problem -> problem.field() + ": " + problem.message())
                                    .collect(Collectors.joining("; ")));
        };
    }

    /// {@return the job of this number, or `ARRAY_INDEX`; an array also by the name that `squeue`
    /// gives it, such as `12_[0-9]`}
    private JobImage job(String text) {
        String[] parts = text.split("_", 2);
        if (!parts[0].matches("\\d{1,18}")) {
            throw new Refused("Invalid job id specified: " + text);
        }
        long id = Long.parseLong(parts[0]);
        Optional<JobImage> job = controller.views().job(id);
        if (parts.length == 2 && job.filter(one -> SlurmWords.id(one).equals(text)).isEmpty()) {
            int index = parts[1].matches("\\d{1,9}") ? Integer.parseInt(parts[1]) : -1;
            int place =
                    job.flatMap(one -> one.spec().array())
                            .map((ArrayRules rules) -> rules.placeOf(index))
                            .orElse(-1);
            job =
                    place < 0
                            ? Optional.empty()
                            : controller.views().job(ArrayTask.numberOf(id, place));
        }
        return job.orElseThrow(() -> new Refused("Invalid job id specified: " + text));
    }

    private void act(Question question, JobImage job, LongFunction<Command> commandAt) {
        if (!job.spec().user().equals(question.user())) {
            throw new Refused("Access/permission denied for job " + job.id());
        }
        await(commandAt);
    }

    /// {@return number of what was made or changed}
    private long await(LongFunction<Command> commandAt) {
        try {
            Outcome outcome = controller.propose(commandAt).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            return switch (outcome) {
                case Outcome.Done done -> done.subject();
                case Outcome.Replayed replayed -> replayed.subject();
                // Asked again, because the first answer was lost on its way.
                case Outcome.Refused(Rejection.NothingToDo _) -> 0;
                case Outcome.Refused(Rejection rejection) -> throw new Refused(rejection.message());
                case Outcome.NotLeader() -> throw new Refused("the controller changes; try again");
            };
        } catch (ExecutionException failed) {
            throw new Refused("the controller could not answer: " + failed.getMessage());
        } catch (TimeoutException late) {
            throw new Refused("no answer within %d s".formatted(PATIENCE_SECONDS));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new Refused("the controller stops");
        }
    }
}
