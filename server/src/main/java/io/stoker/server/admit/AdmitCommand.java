package io.stoker.server.admit;

import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.model.JobSpec;
import io.stoker.model.command.CarriedJobs;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.feature.Matrix;
import io.stoker.model.image.JobImage;
import io.stoker.model.queue.JobQueues;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Json;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.pace.ServedRequest;
import io.stoker.server.port.Controller;
import io.stoker.server.port.SiteAdmission;
import io.stoker.server.secret.VariableCipher;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the program about jobs, and turns its answers into jobs, commands or problems.
public final class AdmitCommand implements SiteAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(AdmitCommand.class);

    /// A workflow leaves the other runs to other requests.
    private static final int RUNS_PER_REQUEST = 4;

    private record Shared(
            Controller whole,
            AdmitProgram program,
            Groups groups,
            Histogram seconds,
            AtomicLong loggedMinute) {}

    private record Run(
            Question question, JobFileEdit edit, AdmitProgram.Result result, long nanos) {}

    private record Answer(JobSpec job, String changedKeys, String message) {}

    private final Shared shared;
    private final String caller;
    private final Views views;

    private AdmitCommand(Shared shared, String caller, Views views) {
        this.shared = shared;
        this.caller = caller;
        this.views = views;
    }

    /// @param command a line for `sh`
    /// @param whole the controller, not as one caller sees it
    public static SiteAdmission of(String command, Controller whole) {
        Histogram seconds =
                Histogram.builder()
                        .name("stoker_admit_command_seconds")
                        .help("Time that a job waited for admitCommand, by result")
                        .labelNames("result")
                        .classicOnly()
                        .classicUpperBounds(0.01, 0.1, 1, 10)
                        .build();
        Stream.of(AdmitProgram.End.values())
                .forEach(end -> seconds.initLabelValues(Json.lower(end)));
        var program = new AdmitProgram(command, AdmitProgram.Limits.DEFAULT);
        var groups = new Groups(whole.views());
        return new AdmitCommand(
                new Shared(whole, program, groups, seconds, new AtomicLong(Long.MIN_VALUE)),
                "",
                whole.views());
    }

    @Override
    public void register(PrometheusRegistry registry) {
        registry.register(shared.seconds());
    }

    @Override
    public SiteAdmission as(String user, Views visible) {
        return new AdmitCommand(shared, user, visible);
    }

    @Override
    public Accepted submitted(Command command) {
        List<Answer> answers = ask(Question.carried(Question.Action.SUBMIT, command));
        List<JobSpec> jobs = answers.stream().map(Answer::job).toList();
        try {
            CarriedJobs.with(command, jobs);
        } catch (IllegalArgumentException invalid) {
            throw failure(invalidJob(invalid));
        }
        return accepted(answers);
    }

    @Override
    public Accepted confirmed(Command command, List<JobSpec> accepted) {
        List<Question> questions = Question.carried(Question.Action.SUBMIT, command);
        Iterator<Answer> answers = confirm(questions, accepted).iterator();
        return accepted(questions.stream().map(one -> bounded(one, answers.next())).toList());
    }

    private Answer bounded(Question question, Answer answer) {
        JobSpec job =
                bounds(question)
                        .submitted(
                                answer.job(),
                                one -> FilledValues.filled(shared.whole(), question, one));
        return new Answer(job, answer.changedKeys(), answer.message());
    }

    private AcceptedBounds bounds(Question question) {
        return new AcceptedBounds(
                shared.whole().views(), job -> ask(List.of(question.about(job))).getFirst().job());
    }

    private static Accepted accepted(List<Answer> answers) {
        return new Accepted(
                answers.stream().map(Answer::job).toList(),
                lines(answers, Answer::changedKeys, "admitCommand has changed: "),
                lines(answers, Answer::message, "admitCommand: "));
    }

    /// Of the second answer only the values that were filled in count, so that no other change is
    /// made twice.
    private List<Answer> confirm(List<Question> questions, List<JobSpec> accepted) {
        var answers = new ArrayList<Answer>();
        var open = new LinkedHashMap<Integer, Question>();
        for (Question question : questions) {
            JobSpec filled = FilledValues.filled(shared.whole(), question, question.job());
            JobSpec known = accepted.get(answers.size());
            if (differs(question, known, filled)) {
                open.put(answers.size(), question.about(filled));
            }
            answers.add(new Answer(question.job(), "", ""));
        }
        Iterator<Answer> second = ask(List.copyOf(open.values())).iterator();
        open.forEach((index, question) -> {
            Answer answer = second.next();
            JobSpec written = questions.get(index).job();
            JobSpec job =
                    new FilledValues(written, question.job(), answer.job())
                            .taken(one -> FilledValues.filled(shared.whole(), question, one))
                            .orElseThrow(() -> fixed(answer));
            answers.set(
                    index,
                    new Answer(
                            job,
                            edit(question, written).changedKeys(job, shared.whole().now()),
                            answer.message()));
        });
        return answers;
    }

    /// Checks only encrypt variables and leave out reserved labels, which the program need not see.
    private boolean differs(Question question, JobSpec accepted, JobSpec filled) {
        JobSpec plain =
                filled.withLabels(accepted.labels())
                        .withEnvironment(accepted.environment())
                        .withPrivateVariables(accepted.privateVariables());
        return !JobQueues.of(filled).equals(JobQueues.of(accepted))
                || !plain.equals(accepted)
                        && !edit(question, accepted)
                                .changedKeys(plain, shared.whole().now())
                                .isEmpty();
    }

    private static List<String> lines(
            List<Answer> answers, Function<Answer, String> text, String prefix) {
        return answers.stream().map(text).flatMap(String::lines).map(prefix::concat).toList();
    }

    @Override
    public boolean checksUpdate(Command command) {
        return JobUpdate.of(command).isPresent();
    }

    @Override
    public LongFunction<Command> updated(LongFunction<Command> commandAt) {
        Command command = commandAt.apply(shared.whole().now());
        if (command instanceof ChangeJobs set
                && set.parts().stream().anyMatch(this::checksUpdate)) {
            throw new IllegalStateException("updates that admitCommand checks come one by one");
        }
        if (!(JobUpdate.of(command).orElse(null) instanceof JobUpdate update)) {
            requireUnchanged(ask(Question.fixed(command, shared.whole().views())));
            return commandAt;
        }
        JobImage image =
                shared.whole()
                        .views()
                        .anyJob(update.jobId())
                        .orElseThrow(() ->
                                new ProblemException(
                                        Problem.of(new Rejection.UnknownJob(update.jobId()))));
        JobSpec job = image.spec();
        try {
            JobSpec asked = update.applyTo(job);
            Question.Kind kind =
                    job.workload().standsForPods() ? Question.Kind.PODS : Question.Kind.JOB;
            var question = new Question(Question.Action.UPDATE, kind, asked, 0, Optional.of(job));
            Answer answer = ask(List.of(question)).getFirst();
            JobSpec wanted = answer.job();
            if (!JobQueues.of(wanted).equals(JobQueues.of(job))) {
                // A job that moves gets the defaults of its new queue.
                wanted = confirm(List.of(question.about(wanted)), List.of(wanted)).getFirst().job();
            }
            bounds(question).updated(job, wanted);
            LongFunction<Command> given =
                    wanted.equals(asked)
                            ? commandAt
                            : update.giving(job, wanted, views).orElseThrow(() -> fixed(answer));
            if (image.tasks().isPresent()) {
                requireUnchanged(
                        ask(
                                new JobUpdate(image.id(), given.apply(command.at()))
                                        .aboutTasks(job, shared.whole().views().tasksOf(image))));
            }
            return given;
        } catch (IllegalArgumentException unfit) {
            throw problem(ProblemCode.UPDATE_REFUSED, String.valueOf(unfit.getMessage()));
        }
    }

    @Override
    public CompletableFuture<Optional<String>> refusesPods(JobSpec job) {
        var question =
                new Question(Question.Action.SUBMIT, Question.Kind.PODS, job, 0, Optional.empty());
        return CompletableFuture.runAsync(
                        () -> {
                            requireUnchanged(ask(List.of(question)));
                            requireUnchanged(confirm(List.of(question), List.of(job)));
                        },
                        Thread::startVirtualThread)
                .handle((_, refused) ->
                        Optional.ofNullable(refused)
                                .map(Throwable::getCause)
                                .map(cause -> String.valueOf(cause.getMessage())));
    }

    private static void requireUnchanged(List<Answer> answers) {
        for (Answer answer : answers) {
            if (!answer.changedKeys().isEmpty()) {
                throw fixed(answer);
            }
        }
    }

    private static ProblemException fixed(Answer answer) {
        return problem(
                ProblemCode.ADMIT_COMMAND_REFUSED,
                "admitCommand accepts the job only with changes that cannot be made here: %s; submit it again, or ask an operator"
                        .formatted(answer.changedKeys()));
    }

    private List<Answer> ask(List<Question> questions) {
        if (questions.isEmpty()) {
            return List.of();
        }
        ServedRequest.beforeWait();
        long began = System.nanoTime();
        return questions.stream()
                .map(question -> question.ownedBy(caller))
                .gather(Gatherers.mapConcurrent(RUNS_PER_REQUEST, question -> run(question, began)))
                .map(this::answer)
                .toList();
    }

    private Run run(Question question, long requestNanos) {
        long began = System.nanoTime();
        JobFileEdit edit = edit(question, question.job());
        AdmitProgram.Result result =
                shared.program().run(() -> input(question, edit), requestNanos);
        return new Run(question, edit, result, System.nanoTime() - began);
    }

    private JobFileEdit edit(Question question, JobSpec job) {
        return new JobFileEdit(job, question.kind() == Question.Kind.SERVICE, shared.whole().now());
    }

    private byte[] input(Question question, JobFileEdit edit) throws IOException {
        String user = question.job().user();
        var input = new LinkedHashMap<String, Object>();
        input.put("user", user);
        input.put("groups", shared.groups().of(user));
        input.put("job", edit.file());
        input.put("action", Json.lower(question.action()));
        input.put("kind", Json.lower(question.kind()));
        input.put("by", caller.isEmpty() ? user : caller);
        if (question.kind() == Question.Kind.SERVICE) {
            input.put("replicas", question.replicas());
        }
        question.before().ifPresent(job -> input.put("before", edit(question, job).file()));
        return Json.bytes(input);
    }

    private Answer answer(Run run) {
        AdmitProgram.End end = run.result().end();
        String message = run.result().message();
        String subject =
                run.question().kind() == Question.Kind.WORKFLOW
                        ? "job " + run.question().job().name()
                        : "the job";
        try {
            return switch (end) {
                case ACCEPTED -> accepted(run);
                case REFUSED ->
                        throw problem(
                                ProblemCode.ADMIT_COMMAND_REFUSED,
                                "admitCommand refuses %s: %s".formatted(subject, message));
                case BUSY -> throw problem(ProblemCode.OVERLOADED, "admitCommand: " + message);
                case FAILED -> throw failure(message);
            };
        } catch (IllegalArgumentException invalid) {
            end = AdmitProgram.End.FAILED;
            throw failure(invalidJob(invalid));
        } finally {
            shared.seconds().labelValues(Json.lower(end)).observe(run.nanos() / 1e9);
        }
    }

    private Answer accepted(Run run) {
        JobSpec asked = run.question().job();
        long now = shared.whole().now();
        String output = run.result().output();
        JobSpec job =
                output.isBlank()
                        ? asked
                        : run.edit()
                                .edited(
                                        output,
                                        Bodies.defaults(asked.user(), now, views)
                                                .withZone(
                                                        () -> Optional.of(ZoneId.systemDefault())));
        requireEffect(asked, job);
        // A program that sets a private variable each time changes nothing the second time.
        if (shared.whole().cipher().orElse(null) instanceof VariableCipher cipher) {
            job = cipher.withoutRepeated(job);
        }
        if (job.equals(asked)) {
            return new Answer(job, "", run.result().message());
        }
        // A priority that nobody has chosen follows the queue.
        if (!job.queue().equals(asked.queue())
                && job.priority() == asked.priority()
                && asked.priority() == usualPriority(asked)) {
            job = job.withPriority(usualPriority(job));
        }
        String keys = run.edit().changedKeys(job, now);
        return new Answer(job, keys.isEmpty() ? "other settings" : keys, run.result().message());
    }

    /// A value from `matrix` or `secrets` would replace one that the program has put into `env`.
    private static void requireEffect(JobSpec asked, JobSpec job) {
        Set<String> swept = Matrix.of(job).map(matrix -> matrix.axes().keySet()).orElse(Set.of());
        job.environment()
                .forEach((name, value) -> {
                    if (!value.equals(asked.environment().get(name))
                            && (swept.contains(name)
                                    || job.environment().containsKey(JobSpec.SECRET + name))) {
                        throw problem(
                                ProblemCode.ADMIT_COMMAND_REFUSED,
                                "admitCommand sets the variable %s; take it out of matrix and secrets"
                                        .formatted(name));
                    }
                });
    }

    private int usualPriority(JobSpec job) {
        return JobQueues.rules(job, views::admission).usualPriority();
    }

    private static String invalidJob(IllegalArgumentException invalid) {
        return "it printed a job that is not valid: " + invalid.getMessage();
    }

    /// The log names one a minute, because a broken program fails for every job.
    private ProblemException failure(String cause) {
        long minute = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
        if (shared.loggedMinute().getAndSet(minute) != minute) {
            LOG.warn("admitCommand failed, so jobs are refused: {}", cause);
        }
        return problem(
                ProblemCode.ADMIT_COMMAND_FAILED,
                "admitCommand failed, so the job is refused: " + cause);
    }

    private static ProblemException problem(ProblemCode code, String detail) {
        return new ProblemException(Problem.of(code, detail));
    }
}
