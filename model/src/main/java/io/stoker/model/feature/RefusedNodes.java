package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The nodes that a job stays off: they lack its user's account or, from feature level 16 on, are
/// *failing* it for another reason. Stored as a label, which counts from level 14 on.
///
/// @param retryAt when they are tried again, epoch ms
public record RefusedNodes(List<Integer> nodeIds, long retryAt) {

    public static final String LABEL = "stoker/refused-by";

    /// A job fails once so many nodes have refused it.
    public static final int MAX_NODES = 32;

    public static final RefusedNodes NONE = new RefusedNodes(List.of(), 0);

    private static final String FAILING = " failing";
    private static final Pattern FORMAT =
            Pattern.compile(
                    "(\\d{1,9}(?:,\\d{1,9}){0,%d}) until (\\d{1,18})(?:%s)?"
                            .formatted(MAX_NODES, FAILING));

    public RefusedNodes {
        nodeIds = nodeIds.stream().distinct().sorted().toList();
    }

    public static RefusedNodes of(JobSpec job) {
        String text = job.labels().isEmpty() ? null : job.labels().get(LABEL);
        if (text == null) {
            return NONE;
        }
        Matcher parts = FORMAT.matcher(text);
        return parts.matches()
                ? new RefusedNodes(
                        Stream.of(parts.group(1).split(",", -1)).map(Integer::valueOf).toList(),
                        Long.parseLong(parts.group(2)))
                : NONE;
    }

    public boolean isEmpty() {
        return nodeIds.isEmpty();
    }

    /// {@return whether a job's last refusal had another reason than a missing account}
    public static boolean areFailing(JobSpec job) {
        return job.labels().getOrDefault(LABEL, "").endsWith(FAILING);
    }

    public JobSpec applyTo(JobSpec job) {
        return applyTo(job, false);
    }

    public JobSpec applyTo(JobSpec job, boolean failing) {
        String ids = nodeIds.stream().map(String::valueOf).collect(Collectors.joining(","));
        var labels = new TreeMap<>(job.labels());
        labels.compute(
                LABEL,
                (_, _) -> isEmpty() ? null : ids + " until " + retryAt + (failing ? FAILING : ""));
        return job.withLabels(labels);
    }
}
