package io.stoker.cli.verb.job;

import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.client.Jobs;
import io.stoker.client.Reply;
import io.stoker.model.text.Plural;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// One change to jobs, which is one request.
///
/// @param request sends it for one job's id
/// @param requestAll sends it for several
/// @param result describes the changed job, given its id
record JobEdit(
        BiFunction<Jobs, String, Reply<Job>> request,
        BiFunction<Jobs, List<String>, List<JobOutcome>> requestAll,
        BiFunction<String, Job, String> result) {
    static JobEdit dependency(String text) {
        String dependencies = text.equals("none") ? "" : text;
        return new JobEdit(
                (jobs, id) -> jobs.depend(id, dependencies),
                (jobs, ids) -> jobs.dependAll(ids, dependencies),
                (id, job) -> {
                    String left = Cells.text(job.spec().dependencies());
                    return "job %s (%s) waits for %s"
                            .formatted(
                                    id,
                                    job.metadata().name(),
                                    left.isEmpty() ? "no other job" : left);
                });
    }

    static JobEdit nodeSelector(String text, @Nullable String role) {
        String selector = text.equals("none") ? "" : text;
        return new JobEdit(
                (jobs, id) -> jobs.constrain(id, role, selector),
                (jobs, ids) -> jobs.constrainAll(ids, role, selector),
                (id, _) ->
                        "%sjob %s has %s"
                                .formatted(
                                        role == null ? "" : "role " + role + " of ",
                                        id,
                                        selector.isEmpty()
                                                ? "no selector"
                                                : "the selector " + selector));
    }

    static JobEdit size(String text) {
        int workers = workers(text);
        return new JobEdit(
                (jobs, id) -> jobs.scale(id, workers),
                (jobs, ids) -> jobs.scaleAll(ids, workers),
                (id, job) -> "job " + id + " " + sizeText(job));
    }

    /// People see each result; programs get the job after the last change.
    void print(Reply<Job> job, String id, boolean last, Arguments arguments, Session session) {
        if (last || Listing.format(arguments).forPeople()) {
            JobColumns.print(
                    arguments,
                    session,
                    job,
                    () -> session.out().println(result.apply(id, job.value())));
        }
    }

    private static int workers(String word) {
        if (word.equals("auto")) {
            return 0;
        }
        if (!word.matches("[1-9][0-9]{0,8}")) {
            throw CliFailure.usage(
                    "workers: expected a number of 1 or more, or auto, found '" + word + "'");
        }
        return Integer.parseInt(word);
    }

    private static String sizeText(Job job) {
        String name = "(" + job.metadata().name() + ")";
        Integer wanted = job.spec().elastic() == null ? null : job.spec().elastic().wanted();
        long now = job.status().size();
        if (wanted == null) {
            return name + ": the scheduler chooses its size again";
        }
        if (now == 0) {
            return "%s starts with at most %s".formatted(name, Plural.of(wanted, "worker"));
        }
        return now >= wanted
                ? "%s has %s".formatted(name, Plural.of(wanted, "worker"))
                : "%s has %s and grows to %s when there are idle GPUs that no pending job can use"
                        .formatted(name, Plural.of(now, "worker"), wanted);
    }
}
