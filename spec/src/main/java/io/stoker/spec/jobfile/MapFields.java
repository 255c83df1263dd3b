package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.VariablePrefix;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.PathFields;
import io.stoker.spec.document.Tree;
import io.stoker.spec.text.ShellText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Reads `map`: the job's command runs for each line of a list, through the program `stoker-map`
/// that is on every worker's `PATH`.
final class MapFields {

    private static final String NUMBER = "{number}";

    private MapFields() {}

    static JobSpec read(Fields fields, JobSpec job, boolean replacesWorkers) {
        Optional<Fields> map = fields.map("map");
        if (map.isEmpty()) {
            return job;
        }
        if (job.elastic().active() || job.array().isPresent()) {
            fields.wrong("map", "cannot be combined with elastic or array");
        }
        if (replacesWorkers) {
            fields.wrong(
                    "map",
                    "cannot be combined with retries.scope: worker, since only a new attempt takes a failed worker's line; leave the scope out");
        }
        List<String> argv = new ArrayList<>(List.of(JobFeature.MAP_PROGRAM));
        inputs(map.get(), argv);
        String output = PathFields.word(map.get(), "output").orElse("");
        if (output.isEmpty()) {
            map.get().missing("output", "expected where results go, such as results/{number}.json");
        }
        int number = output.indexOf(NUMBER);
        if (number >= 0 && output.indexOf('/', number) >= 0) {
            map.get().wrong("output", "expected {number} in the name of the file, found " + output);
        }
        requireShared(map.get(), job, output);
        map.get().finish();
        argv.addAll(List.of("--output", output, "--"));
        switch (job.workload()) {
            case Workload.Exec exec -> argv.addAll(command(exec.argv()));
            case Workload.Script script -> {
                argv.addAll(List.of("/bin/sh", "-c", script.text(), "sh"));
                argv.addAll(script.arguments());
            }
            case Workload.Builtin _ -> {
                fields.wrong("map", "needs run, found a built-in workload");
                return job;
            }
        }
        return fields.made("map", job, () -> job.withWorkload(new Workload.Exec(argv)));
    }

    private static void inputs(Fields map, List<String> argv) {
        Optional<Tree> inputs = map.tree("inputs");
        if (inputs.isEmpty()) {
            map.missing("inputs", "expected a file with one input a line, or a list of inputs");
        } else if (inputs.get() instanceof Tree.Scalar) {
            argv.addAll(List.of("--inputs", PathFields.word(map, "inputs").orElseThrow()));
        } else {
            List<String> items = map.texts("inputs").orElse(List.of());
            if (items.isEmpty()
                    || items.stream().anyMatch(item -> item.isBlank() || item.contains("\n"))) {
                map.wrong("inputs", "expected a list of texts of one line each");
            }
            argv.addAll(List.of("--items", String.join("\n", items)));
        }
    }

    /// Each worker has its own directory, also for its copy of an upload, and each node its own
    /// `STOKER_OUTPUT_DIR`.
    private static void requireShared(Fields map, JobSpec job, String output) {
        Optional<String> variable = VariablePrefix.of(output).map(VariablePrefix::name);
        boolean shared =
                variable.isPresent()
                        ? variable.get().equals("STOKER_CHECKPOINT_DIR")
                                && !job.checkpoint().path().isEmpty()
                        : output.startsWith("/")
                                || job.workingDirectory().orElse("").startsWith("/");
        if (job.workers() > 1 && !shared) {
            map.wrong(
                    "output",
                    "expected a path that all %d workers share, found %s in a folder of one worker or node; give an absolute path on a shared file system, or `workdir` in place of `upload`, or use one worker"
                            .formatted(job.workers(), output));
        }
    }

    /// `STOKER_ITEM` and its like change with each line, so only a shell can put them into a list.
    private static List<String> command(List<String> words) {
        if (words.stream().allMatch(word -> VariablePrefix.of(word).isEmpty())) {
            return words;
        }
        String line =
                words.stream()
                        .map(word ->
                                VariablePrefix.of(word)
                                        .map(one ->
                                                "\"${%s?}\"%s"
                                                        .formatted(
                                                                one.name(),
                                                                ShellText.quoted(one.rest())))
                                        .orElseGet(() -> ShellText.quoted(word)))
                        .collect(Collectors.joining(" "));
        return List.of("/bin/sh", "-c", "exec " + line, "sh");
    }
}
