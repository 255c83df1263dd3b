package io.stoker.server.slurm;

import io.stoker.model.JobImage;
import io.stoker.model.JobState;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// `squeue`: one line for each job, in its user's format.
///
/// @param now epoch milliseconds
record JobLines(Views views, long now) {
    private static final String USUAL = "%.18i %.9P %.8j %.8u %.2t %.10M %.6D %R";
    private static final String LONG = "%.18i %.9P %.8j %.8u %.8T %.10M %.9l %.6D %R";
    private static final String STARTS = "%.18i %.9P %.8j %.8u %.2t %.19S %.6D %20Y %R";

    String text(Question question) {
        Map<String, String> options = question.options();
        boolean starts = options.containsKey("start");
        List<Field<JobImage>> fields = new JobFields(views, now).all();
        var format =
                new LineFormat<>(
                        fields,
                        options,
                        starts ? STARTS : options.containsKey("long") ? LONG : USUAL);
        var filter = new JobFilter(views, options, question.user());
        var ids = new JobIds(views);
        List<String> named =
                JobIds.split(
                        Stream.concat(
                                        Stream.of(options.getOrDefault("jobs", "")),
                                        question.words().stream())
                                .toList());
        // Slurm reports an unknown job only when it is the only one asked for.
        if (named.size() == 1 && ids.named(named.getFirst()).isEmpty()) {
            throw JobIds.invalid(named.getFirst());
        }
        Stream<JobImage> jobs =
                named.isEmpty()
                        ? views.jobs().stream().filter(SlurmWords::stillOne)
                        : ids.rows(named).stream();
        jobs =
                jobs.filter(job ->
                                filter.namesStates()
                                        || (starts
                                                ? SlurmWords.state(job) == JobState.PENDING
                                                : !job.state().terminal()))
                        .filter(filter);
        if (options.containsKey("array")) {
            jobs = jobs.flatMap(ids::tasks);
        }
        return format.text(
                !options.containsKey("noheader"),
                jobs.sorted(
                                LineFormat.order(
                                        fields, options.getOrDefault("sort", starts ? "S" : "")))
                        .toList());
    }
}
