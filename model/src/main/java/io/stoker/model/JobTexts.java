package io.stoker.model;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;

/// The texts in which the jobs of a sweep differ, as one list: the name, the external id if there
/// is one, what is run with its arguments, the values of the environment, those of the labels.
///
/// The journal names texts by their place in this list, so the order never changes.
public final class JobTexts {

    private JobTexts() {}

    /// {@return the texts of a job, in a new list}
    public static List<String> of(JobSpec job) {
        List<String> texts = new ArrayList<>();
        texts.add(job.name());
        job.externalId().ifPresent(texts::add);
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
        return texts;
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
                .build();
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
