package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The nodes that have refused a job because they lack its user's account. Stored as a label, which
/// counts from feature level 14 on.
///
/// @param retryAt when they are tried again, epoch ms
public record RefusedNodes(List<Integer> nodeIds, long retryAt) {

    public static final String LABEL = "stoker/refused-by";

    /// A job fails once so many nodes have refused it.
    public static final int MAX_NODES = 32;

    public static final RefusedNodes NONE = new RefusedNodes(List.of(), 0);

    private static final Pattern FORMAT =
            Pattern.compile("(\\d{1,9}(?:,\\d{1,9}){0,%d}) until (\\d{1,18})".formatted(MAX_NODES));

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

    public JobSpec applyTo(JobSpec job) {
        String ids = nodeIds.stream().map(String::valueOf).collect(Collectors.joining(","));
        var labels = new TreeMap<>(job.labels());
        labels.compute(LABEL, (_, _) -> isEmpty() ? null : ids + " until " + retryAt);
        return job.withLabels(labels);
    }
}
