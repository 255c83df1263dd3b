package io.stoker.spec.sbatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.spec.document.Tree;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Submits scripts in tests, and flattens the job files that come of them to `path: value`.
final class Scripts {
    static final long NOW = Instant.parse("2026-03-02T10:00:00Z").toEpochMilli();

    private final Map<String, String> environment = new TreeMap<>();
    private final List<String> options = new ArrayList<>();
    private String output = "";
    private boolean lenient;

    /// {@return a script with these `#SBATCH` lines and one command}
    static String with(String... directives) {
        StringBuilder text = new StringBuilder("#!/bin/bash\n");
        for (String directive : directives) {
            text.append("#SBATCH ").append(directive).append('\n');
        }
        return text.append("srun python train.py\n").toString();
    }

    Scripts variable(String name, String value) {
        environment.put(name, value);
        return this;
    }

    Scripts options(String... words) {
        options.addAll(List.of(words));
        return this;
    }

    /// Submits as `sbatch` does, which has a file for output that goes nowhere else.
    Scripts sbatch() {
        output = SlurmScript.USUAL_OUTPUT;
        return this;
    }

    Scripts lenient() {
        lenient = true;
        return this;
    }

    SlurmScript.Result submit(String text, String... arguments) {
        return SlurmScript.read(
                new SlurmScript.Submission(
                        text,
                        "train.sh",
                        List.of(arguments),
                        options,
                        output,
                        environment,
                        "/home/ana",
                        NOW,
                        () -> ZoneOffset.UTC,
                        lenient));
    }

    SlurmScript.Job job(String text, String... arguments) {
        SlurmScript.Result result = submit(text, arguments);
        assertThat(result).isInstanceOf(SlurmScript.Job.class);
        return (SlurmScript.Job) result;
    }

    Map<String, String> file(String text, String... arguments) {
        return flat(job(text, arguments).file());
    }

    List<String> problems(String text) {
        SlurmScript.Result result = submit(text);
        assertThat(result).isInstanceOf(SlurmScript.Refused.class);
        return ((SlurmScript.Refused) result).problems();
    }

    static Map<String, String> flat(Tree tree) {
        Map<String, String> all = new TreeMap<>();
        flatten("", tree, all);
        return all;
    }

    private static void flatten(String path, Tree tree, Map<String, String> all) {
        switch (tree) {
            case Tree.Scalar scalar -> all.put(path, scalar.text());
            case Tree.Items items ->
                    all.put(
                            path,
                            String.join(
                                    " ",
                                    items.values().stream()
                                            .map(one ->
                                                    one instanceof Tree.Scalar scalar
                                                            ? scalar.text()
                                                            : flat(one).toString())
                                            .toList()));
            case Tree.Entries entries ->
                    entries.values()
                            .forEach(entry -> {
                                String below = path.isEmpty() ? "" : path + ".";
                                flatten(below + entry.key(), entry.value(), all);
                            });
        }
    }
}
