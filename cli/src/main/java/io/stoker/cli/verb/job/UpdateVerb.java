package io.stoker.cli.verb.job;

import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobUpdate;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.ChangedJobs;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Jobs;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.model.TimeRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker update`.
public final class UpdateVerb extends NamedVerb {

    public UpdateVerb() {
        super(
                "update",
                Group.JOBS,
                "Change the time limit, priority, queue, size, nodes or dependencies of jobs.",
                List.of(
                        "stoker update 12 --time +4h",
                        "stoker update 12 13 --queue nlp --priority low",
                        "stoker update 12 --workers 8",
                        "stoker update 12 --dependency afterok:9",
                        "stoker update 12 --node-selector 'hostname=n[1-8]' --role trainer"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB...", JobNames.UNIQUE_HELP + ".");
        Options.text(
                spec,
                "DURATION",
                "Time limit, such as 8h, +30m or none. Only operators raise it.",
                "-t",
                "--time");
        Options.text(spec, "PRIORITY", "A class such as high, or a number.", "-p", "--priority");
        Options.text(spec, "QUEUE", "New queue of a waiting job.", "-q", "--queue");
        Options.text(
                spec,
                "N",
                "Workers of an elastic job, also while it runs, or auto.",
                "-N",
                "--workers");
        Options.text(
                spec, "LABELS", "New node selector of a waiting job, or none.", "--node-selector");
        Options.text(spec, "NAME", "Change this role's selector instead of the job's.", "--role");
        Options.text(
                spec, "JOBS", "New dependencies of a waiting job, or none.", "-d", "--dependency");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> ids =
                arguments.names(
                        "job", "expected the id of a job, such as `stoker update 12 --time 8h`");
        List<JobEdit> edits = edits(arguments);
        StokerClient client = Servers.client(arguments, session);
        Jobs jobs = client.jobs();
        return new JobNames(client, session)
                .together(
                        ids,
                        JobNames.Match.UNFINISHED,
                        all -> {
                            BiFunction<JobEdit, String, Reply<Job>> edited =
                                    all.size() == 1
                                            ? (edit, id) -> edit.request().apply(jobs, id)
                                            : editAll(jobs, all, edits);
                            return (id, _) ->
                                    edits.forEach(edit ->
                                            edit.print(
                                                    edited.apply(edit, id),
                                                    id,
                                                    edit.equals(edits.getLast()),
                                                    arguments,
                                                    session));
                        });
    }

    /// A job that is refused takes no further edit.
    ///
    /// @return what gives a job after an edit, or throws its refusal
    private static BiFunction<JobEdit, String, Reply<Job>> editAll(
            Jobs jobs, List<String> ids, List<JobEdit> edits) {
        Map<JobEdit, ChangedJobs> changes = new HashMap<>();
        List<String> open = ids;
        for (JobEdit edit : edits) {
            List<JobOutcome> outcomes = edit.requestAll().apply(jobs, open);
            changes.put(edit, new ChangedJobs(jobs, outcomes));
            open =
                    outcomes.stream()
                            .filter(one -> one.problem() == null)
                            .map(JobOutcome::job)
                            .toList();
        }
        return (edit, id) -> {
            ChangedJobs changed = Objects.requireNonNull(changes.get(edit));
            return changed.job(changed.outcome(id, false));
        };
    }

    private static Optional<JobUpdate> update(Arguments arguments) {
        return Optional.of(
                        new JobUpdate(
                                arguments.textOrNull("-t"),
                                arguments.textOrNull("-p"),
                                arguments.textOrNull("-q")))
                .filter(_ -> Stream.of("-t", "-p", "-q").anyMatch(arguments::has));
    }

    private static List<JobEdit> edits(Arguments arguments) {
        if (arguments.has("--role") && !arguments.has("--node-selector")) {
            throw CliFailure.usage("--role: expected --node-selector with it");
        }
        List<JobEdit> edits = new ArrayList<>();
        update(arguments)
                .ifPresent(update ->
                        edits.add(
                                new JobEdit(
                                        (jobs, id) -> jobs.update(id, update),
                                        (jobs, ids) -> jobs.updateAll(ids, update),
                                        UpdateVerb::line)));
        // Dependencies come last: without them, the job may start at once.
        for (String option : List.of("--workers", "--node-selector", "--dependency")) {
            arguments.text(option).ifPresent(value -> edits.add(edit(option, value, arguments)));
        }
        if (edits.isEmpty()) {
            throw CliFailure.usage(
                    "expected what to change: --time, --priority, --queue, --workers, --node-selector or --dependency");
        }
        return edits;
    }

    private static JobEdit edit(String option, String value, Arguments arguments) {
        return switch (option) {
            case "--workers" -> JobEdit.size(value);
            case "--dependency" -> JobEdit.dependency(value);
            default -> JobEdit.nodeSelector(value, arguments.textOrNull("--role"));
        };
    }

    private static String line(String id, Job job) {
        double seconds = Objects.requireNonNullElse(job.spec().time().limitSeconds(), 0.0);
        return "job %s (%s): time limit %s, priority %s, queue %s"
                .formatted(
                        id,
                        job.metadata().name(),
                        TimeRules.limitText(Math.round(1_000 * seconds)),
                        job.spec().priority(),
                        job.spec().queue());
    }
}
