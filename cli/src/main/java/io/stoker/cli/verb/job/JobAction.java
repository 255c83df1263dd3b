package io.stoker.cli.verb.job;

import io.stoker.api.CancelRequest;
import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.api.RequeueRequest;
import io.stoker.api.job.Job;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ChangedJobs;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.JobReads;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.requeue.RequeueOptions;
import io.stoker.cli.verb.workflow.WorkflowVerb;
import io.stoker.client.Jobs;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Verbs that change jobs: `cancel`, `hold`, `release`, `requeue`.
///
/// @param kind what is done
public record JobAction(Kind kind) implements Verb {

    /// What can be done to a job.
    public enum Kind {
        CANCEL(
                "Cancel jobs: workers get TERM, then KILL after the grace period.",
                "cancelled",
                true),
        HOLD("Keep waiting jobs from starting.", "held", false),
        RELEASE("Let held jobs start.", "released", false),
        REQUEUE(
                "Run jobs again: running or ended ones, or an array's running and failed tasks.",
                "requeued",
                true);

        private final String summary;
        private final String done;
        private final boolean hasReason;

        Kind(String summary, String done, boolean hasReason) {
            this.summary = summary;
            this.done = done;
            this.hasReason = hasReason;
        }
    }

    @Override
    public String name() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String summary() {
        return kind.summary;
    }

    @Override
    public List<String> examples() {
        List<String> examples =
                new ArrayList<>(
                        List.of("stoker " + name() + " 12", "stoker " + name() + " 12 13 14"));
        if (kind.hasReason) {
            examples.add("stoker " + name() + " 12 --reason \"wrong data set\"");
        }
        if (kind == Kind.REQUEUE) {
            examples.add("stoker requeue 12 --resume");
        }
        if (kind == Kind.CANCEL) {
            examples.add("stoker cancel --user ada");
            examples.add("stoker jobs --mine --grep sweep -o name | xargs stoker cancel");
        }
        return examples;
    }

    @Override
    public Group group() {
        return Group.JOBS;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "JOB...",
                JobNames.UNIQUE_HELP
                        + "; job/12 is read as 12"
                        + (kind.hasReason ? JobNames.RUN_HELP : "."));
        if (kind.hasReason) {
            Options.text(spec, "TEXT", "Reason, recorded in the job's history.", "--reason");
        }
        if (kind == Kind.CANCEL) {
            Options.text(
                    spec,
                    "USER",
                    "Cancel all unfinished jobs of this user, instead of JOB.",
                    "-u",
                    "--user");
            Options.flag(spec, "Cancel all your unfinished jobs, instead of JOB.", "--mine");
            Options.flag(spec, "Kill workers now, also those of a job that has ended.", "--force");
        }
        if (kind == Kind.REQUEUE) {
            RequeueOptions.declare(spec);
        }
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        boolean ofUser =
                kind == Kind.CANCEL && (arguments.has("--user") || arguments.has("--mine"));
        List<String> ids =
                ofUser
                        ? jobsOfUser(arguments, session)
                        : arguments.names(
                                "job",
                                "expected the id of a job, such as `stoker " + name() + " 12`");
        StokerClient client = Servers.client(arguments, session);
        var names = new JobNames(client, session);
        var jobWords = new ArrayList<String>();
        int ofRuns =
                EachName.run(
                        "job",
                        ids,
                        session,
                        word ->
                                Optional.of(word)
                                        .filter(_ -> kind.hasReason)
                                        .flatMap(names::run)
                                        .ifPresentOrElse(
                                                id -> changeRun(client, id, arguments, session),
                                                () -> jobWords.add(word)));
        int ofJobs = changeJobs(names, jobWords, ofUser, arguments, session);
        return ofJobs == ExitCode.OK ? ofRuns : ofJobs;
    }

    private void changeRun(StokerClient client, String id, Arguments arguments, Session session) {
        String reason = arguments.textOrNull("--reason");
        Reply<SubmittedWorkflow> run =
                kind == Kind.CANCEL
                        ? client.workflows()
                                .cancel(id, new CancelRequest(reason, arguments.has("--force")))
                        : client.workflows()
                                .requeue(
                                        id,
                                        new RequeueRequest(
                                                reason,
                                                arguments.has("--resume"),
                                                arguments.has("--restart"),
                                                arguments.has("--if-running")));
        WorkflowVerb.print(
                arguments,
                session,
                run,
                "workflow %s (%s) %s".formatted(id, run.value().metadata().name(), kind.done));
    }

    private int changeJobs(
            JobNames names,
            List<String> words,
            boolean ofUser,
            Arguments arguments,
            Session session) {
        Jobs jobs = names.client().jobs();
        return names.together(
                words,
                kind == Kind.REQUEUE ? JobNames.Match.ONLY : JobNames.Match.UNFINISHED,
                ids -> {
                    if (ids.size() == 1 && !ofUser) {
                        return (id, _) -> changeOne(jobs, id, arguments, session);
                    }
                    Map<String, RuntimeException> unasked = new HashMap<>();
                    var changed =
                            new ChangedJobs(
                                    jobs,
                                    kind == Kind.REQUEUE
                                            ? requeueAll(jobs, ids, unasked, arguments, session)
                                            : changeAll(jobs, ids, arguments));
                    return (id, inRange) -> {
                        if (unasked.get(id) instanceof RuntimeException failure) {
                            throw failure;
                        }
                        report(
                                changed,
                                id,
                                ofUser || inRange && kind == Kind.CANCEL,
                                arguments,
                                session);
                    };
                });
    }

    /// A person may answer differently for each job.
    ///
    /// @param unasked gets the jobs that are left out, and why
    private static List<JobOutcome> requeueAll(
            Jobs jobs,
            List<String> ids,
            Map<String, RuntimeException> unasked,
            Arguments arguments,
            Session session) {
        var reads = new JobReads(jobs, ids);
        Map<RequeueRequest, List<String>> groups = new LinkedHashMap<>();
        for (String id : ids) {
            try {
                groups.computeIfAbsent(
                                RequeueOptions.read(arguments, session, jobs, () -> reads.get(id)),
                                _ -> new ArrayList<>())
                        .add(id);
            } catch (CliFailure | ClientException failure) {
                unasked.put(id, failure);
            }
        }
        return groups.entrySet().stream()
                .flatMap(group -> jobs.requeueAll(group.getValue(), group.getKey()).stream())
                .toList();
    }

    private void changeOne(Jobs jobs, String id, Arguments arguments, Session session) {
        String reason = arguments.textOrNull("--reason");
        Reply<Job> reply =
                switch (kind) {
                    case CANCEL ->
                            arguments.has("--force")
                                    ? jobs.forceCancel(id, reason)
                                    : jobs.cancel(id, reason);
                    case REQUEUE ->
                            jobs.requeueWith(
                                    id,
                                    RequeueOptions.read(
                                            arguments, session, jobs, () -> jobs.get(id)));
                    case HOLD -> jobs.hold(id);
                    case RELEASE -> jobs.release(id);
                };
        Job job = reply.value();
        warn(job.warnings(), session);
        String done = leftAlone(job.status().state(), arguments) ? job.status().state() : kind.done;
        JobColumns.print(
                arguments, session, reply, () -> say(session, id, job.metadata().name(), done));
    }

    private List<JobOutcome> changeAll(Jobs jobs, List<String> ids, Arguments arguments) {
        return switch (kind) {
            case CANCEL ->
                    jobs.cancelAll(ids, arguments.textOrNull("--reason"), arguments.has("--force"));
            case HOLD -> jobs.holdAll(ids);
            case RELEASE -> jobs.releaseAll(ids);
            case REQUEUE -> throw new IllegalStateException("a requeue has options for each job");
        };
    }

    /// @param listed whether the job comes from a list, so that it may have ended since
    private void report(
            ChangedJobs changed, String id, boolean listed, Arguments arguments, Session session) {
        JobOutcome outcome = changed.outcome(id, listed);
        warn(outcome.warnings(), session);
        OutputFormat format = Listing.format(arguments);
        if (format.forPeople()) {
            String state = Cells.text(outcome.state());
            say(
                    session,
                    id,
                    Cells.text(outcome.name()),
                    listed || leftAlone(state, arguments) ? state : kind.done);
        } else if (format == OutputFormat.NAME) {
            session.out().println("job/" + outcome.id());
        } else {
            JobColumns.print(arguments, session, changed.job(outcome), () -> {});
        }
    }

    private static void say(Session session, String id, String name, String done) {
        session.out().println("job " + id + " (" + name + ") " + done.toLowerCase(Locale.ROOT));
    }

    /// Waiting jobs come first, or they would start on the GPUs of the others.
    private static List<String> jobsOfUser(Arguments arguments, Session session) {
        StokerClient client = Servers.client(arguments, session);
        String user = Cells.text(new JobNames(client, session).user(arguments));
        // An empty filter would match every user.
        if (user.isBlank() || user.contains(",") || !arguments.positionals().isEmpty()) {
            throw CliFailure.usage(
                    "--user: expected one user's name and no job ids, found '%s'"
                            .formatted(
                                    Stream.concat(Stream.of(user), arguments.positionals().stream())
                                            .collect(Collectors.joining(" "))));
        }
        Jobs jobs = client.jobs();
        Query own =
                Query.NONE
                        .with("user", user)
                        .with("withoutTasks", "true")
                        .with("fields", "metadata.id");
        var ids = new LinkedHashSet<String>();
        for (String state : List.of("PENDING", "active")) {
            jobs.pages(
                    own.with("state", state),
                    Integer.MAX_VALUE,
                    page ->
                            page.values()
                                    .forEach(job -> ids.add(String.valueOf(job.metadata().id()))));
        }
        if (ids.isEmpty()) {
            session.say("%s has no unfinished jobs".formatted(user));
        }
        return List.copyOf(ids);
    }

    private boolean leftAlone(String state, Arguments arguments) {
        return kind == Kind.REQUEUE && arguments.has("--if-running") && JobStates.ended(state);
    }

    private static void warn(@Nullable List<String> warnings, Session session) {
        Cells.items(warnings).forEach(warning -> session.say("warning: " + warning));
    }
}
