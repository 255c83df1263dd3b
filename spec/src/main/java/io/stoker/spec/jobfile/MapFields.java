package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.JobFeature;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads `map`: the job's command runs for each line of a list, through the program `stoker-map`
/// that is on every worker's `PATH`.
final class MapFields {

    private static final String NUMBER = "{number}";

    private MapFields() {}

    static JobSpec read(Fields fields, JobSpec job) {
        Optional<Fields> map = fields.map("map");
        if (map.isEmpty()) {
            return job;
        }
        if (job.elastic().active() || job.array().isPresent()) {
            fields.wrong("map", "cannot be combined with elastic or array");
        }
        List<String> argv = new ArrayList<>(List.of(JobFeature.MAP_PROGRAM));
        inputs(map.get(), argv);
        String output = map.get().text("output").orElse("");
        if (output.isEmpty()) {
            map.get().missing("output", "expected where results go, such as results/{number}.json");
        }
        int number = output.indexOf(NUMBER);
        if (number >= 0 && output.indexOf('/', number) >= 0) {
            map.get().wrong("output", "expected {number} in the name of the file, found " + output);
        }
        map.get().finish();
        argv.addAll(List.of("--output", output, "--"));
        switch (job.workload()) {
            case Workload.Exec exec -> argv.addAll(exec.argv());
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
        } else if (inputs.get() instanceof Tree.Scalar file) {
            argv.addAll(List.of("--inputs", file.text()));
        } else {
            List<String> items = map.texts("inputs").orElse(List.of());
            if (items.isEmpty()
                    || items.stream().anyMatch(item -> item.isBlank() || item.contains("\n"))) {
                map.wrong("inputs", "expected a list of texts of one line each");
            }
            argv.addAll(List.of("--items", String.join("\n", items)));
        }
    }
}
