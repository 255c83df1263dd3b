package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.NodeSelector;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Reads `nodeSelector`: a map of labels to one value or a list of values, or the selector as text.
final class SelectorField {

    private static final String KEY = "nodeSelector";

    private SelectorField() {}

    static JobSpec read(Fields fields, JobSpec job) {
        String text =
                fields.tree(KEY).filter(Tree.Entries.class::isInstance).isPresent()
                        ? ofMap(fields)
                        : fields.text(KEY).orElse(NodeSelector.of(job));
        if (text.isEmpty()) {
            return job;
        }
        return fields.made(
                KEY,
                job,
                () -> {
                    NodeSelector.parse(text);
                    SortedMap<String, String> labels = new TreeMap<>(job.labels());
                    labels.put(NodeSelector.LABEL, text);
                    return job.withLabels(labels);
                });
    }

    private static String ofMap(Fields fields) {
        List<String> terms = new ArrayList<>();
        for (Tree.Entry entry : ((Tree.Entries) fields.tree(KEY).orElseThrow()).values()) {
            String key =
                    entry.key().equals("kubernetes.io/hostname")
                            ? NodeSelector.HOSTNAME
                            : entry.key();
            List<Tree> values =
                    entry.value() instanceof Tree.Items list
                            ? list.values()
                            : List.of(entry.value());
            // What is no word stays in the text, whose check names it.
            terms.add(
                    values.stream()
                            .map(value -> value instanceof Tree.Scalar word ? word.text() : "{}")
                            .flatMap(word -> NodeSelector.split(word).stream())
                            .map(word -> word.isEmpty() ? key : key + "=" + word)
                            .collect(Collectors.joining("|")));
        }
        return String.join(",", terms);
    }
}
