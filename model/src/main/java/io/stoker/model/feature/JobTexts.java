package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.Workload;
import io.stoker.model.text.Texts;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.UnaryOperator;

/// The texts in which the jobs of a sweep differ, as one list: the name, the external id if there
/// is one, what is run with its arguments, the values of the environment, those of the labels,
/// those of the private variables.
///
/// The journal names texts by their place in this list, so the order never changes.
public final class JobTexts {

    private JobTexts() {}

    /// {@return the texts of a job, in a new list}
    public static List<String> of(JobSpec job) {
        List<String> texts = new ArrayList<>();
        addTo(texts, job);
        return texts;
    }

    /// Adds the texts of a job to a list.
    public static void addTo(List<String> texts, JobSpec job) {
        texts.add(job.name());
        if (job.externalId().isPresent()) {
            texts.add(job.externalId().get());
        }
        switch (job.workload()) {
            case Workload.Exec exec -> texts.addAll(exec.argv());
            case Workload.Script script -> {
                texts.add(script.text());
                texts.addAll(script.arguments());
            }
            case Workload.Builtin builtin -> Texts.addValues(builtin.parameters(), texts);
        }
        Texts.addValues(job.environment(), texts);
        Texts.addValues(job.labels(), texts);
        Texts.addValues(job.privateVariables().encrypted(), texts);
    }

    /// {@return whether two jobs differ in their texts at most}
    public static boolean alike(JobSpec job, JobSpec other) {
        // As a pattern, so that a new part of jobs does not compile until it is compared here.
        return other
                        instanceof
                        JobSpec(
                                _,
                                var kind,
                                var realm,
                                var queue,
                                var user,
                                var priority,
                                var workers,
                                var worker,
                                var workload,
                                var environment,
                                var workingDirectory,
                                var time,
                                var retries,
                                var stop,
                                var held,
                                var labels,
                                var externalId,
                                var roles,
                                var programs,
                                var topology,
                                var elastic,
                                var checkpoint,
                                var preemption,
                                var array,
                                var dependencies,
                                var task,
                                var reservation,
                                var launch,
                                var failures,
                                var inputs,
                                var output,
                                var logs,
                                var results,
                                var privateVariables,
                                var setupKey,
                                var search)
                && kind == job.kind()
                && realm == job.realm()
                && Objects.equals(queue, job.queue())
                && Objects.equals(user, job.user())
                && priority == job.priority()
                && workers == job.workers()
                && Objects.equals(worker, job.worker())
                && alike(workload, job.workload())
                && Texts.sameNames(environment, job.environment())
                && Objects.equals(workingDirectory, job.workingDirectory())
                && Objects.equals(time, job.time())
                && Objects.equals(retries, job.retries())
                && Objects.equals(stop, job.stop())
                && held == job.held()
                && Texts.sameNames(labels, job.labels())
                && externalId.isPresent() == job.externalId().isPresent()
                && Objects.equals(roles, job.roles())
                && Objects.equals(programs, job.programs())
                && Objects.equals(topology, job.topology())
                && Objects.equals(elastic, job.elastic())
                && Objects.equals(checkpoint, job.checkpoint())
                && Objects.equals(preemption, job.preemption())
                && Objects.equals(array, job.array())
                && Objects.equals(dependencies, job.dependencies())
                && Objects.equals(task, job.task())
                && Objects.equals(reservation, job.reservation())
                && Objects.equals(launch, job.launch())
                && Objects.equals(failures, job.failures())
                && Objects.equals(inputs, job.inputs())
                && Objects.equals(output, job.output())
                && Objects.equals(logs, job.logs())
                && Objects.equals(results, job.results())
                && Objects.equals(setupKey, job.setupKey())
                && Objects.equals(search, job.search())
                && Texts.sameNames(
                        privateVariables.encrypted(), job.privateVariables().encrypted());
    }

    private static boolean alike(Workload workload, Workload other) {
        return switch (workload) {
            case Workload.Exec(var argv) ->
                    other instanceof Workload.Exec exec && exec.argv().size() == argv.size();
            case Workload.Script(_, var arguments) ->
                    other instanceof Workload.Script script
                            && script.arguments().size() == arguments.size();
            case Workload.Builtin(var executor, var parameters) ->
                    other instanceof Workload.Builtin builtin
                            && builtin.executor().equals(executor)
                            && Texts.sameNames(builtin.parameters(), parameters);
        };
    }

    /// {@return the same job with other texts}
    ///
    /// @param texts as many as [#of] gives for this job
    /// @throws IllegalArgumentException when one of them may not stand in its place
    public static JobSpec with(JobSpec job, List<String> texts) {
        Iterator<String> rest = texts.iterator();
        UnaryOperator<String> next = _ -> rest.next();
        return job.toBuilder()
                .name(rest.next())
                .externalId(job.externalId().map(next))
                .workload(with(job.workload(), next))
                .environment(Texts.map(job.environment(), next))
                .labels(Texts.map(job.labels(), next))
                .privateVariables(with(job.privateVariables(), next))
                .build();
    }

    private static PrivateVariables with(PrivateVariables variables, UnaryOperator<String> next) {
        SortedMap<String, String> others = Texts.map(variables.encrypted(), next);
        return others == variables.encrypted() ? variables : new PrivateVariables(others);
    }

    private static Workload with(Workload workload, UnaryOperator<String> next) {
        return switch (workload) {
            case Workload.Exec exec -> new Workload.Exec(with(exec.argv(), next));
            case Workload.Script script ->
                    new Workload.Script(next.apply(script.text()), with(script.arguments(), next));
            case Workload.Builtin builtin ->
                    new Workload.Builtin(builtin.executor(), Texts.map(builtin.parameters(), next));
        };
    }

    private static List<String> with(List<String> words, UnaryOperator<String> next) {
        List<String> others = new ArrayList<>(words);
        others.replaceAll(next);
        return others.equals(words) ? words : others;
    }
}
