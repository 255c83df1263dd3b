package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.AskedGpus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a Kubernetes pod runs and needs, as a worker. Its first container counts.
final class PodTemplate {
    private static final String GPU = "nvidia.com/gpu";
    private static final String MIG = "nvidia.com/mig-";
    private static final String PRODUCT = "nvidia.com/gpu.product";

    private static final String HOST = "workers run in the environment of their nodes";

    private final Map<String, String> variables = new LinkedHashMap<>();
    private final Keys pod;
    private final Keys container;
    private final JobDraft job;

    /// @param container what a container, or something like it, says
    private PodTemplate(Keys pod, Keys container, JobDraft job) {
        this.pod = pod;
        this.container = container;
        this.job = job;
    }

    /// Adds what the pod says to the job.
    ///
    /// @param pod the pod's `spec`
    /// @param before what a shell does before it starts the program, empty for nothing
    static void put(Keys pod, String before, JobDraft job) {
        List<Keys> containers = pod.each("containers");
        if (containers.isEmpty()) {
            return;
        }
        PodTemplate template = new PodTemplate(pod, containers.getFirst(), job);
        template.resources("resources");
        template.environment();
        template.run(before);
        for (Keys other : containers.subList(1, containers.size())) {
            other.leftOut("name", "a worker has one program; start others in `run`");
            other.meaningless(
                    "image", "command", "args", "env", "resources", "volumeMounts", "ports");
        }
        template.rest();
    }

    /// Adds what a container says that stands alone, as that of a `TrainJob` does.
    static void putContainer(Keys container, String resources, JobDraft job) {
        PodTemplate template = new PodTemplate(container, container, job);
        template.resources(resources);
        template.environment();
        template.run("");
    }

    /// Adds what a pod needs, where another program than its own will run.
    static void putNeeds(Keys pod, JobDraft job) {
        for (Keys container : pod.each("containers")) {
            PodTemplate template = new PodTemplate(pod, container, job);
            template.resources("resources");
            template.environment();
            container.leftOut("image", HOST);
            template.rest();
            return;
        }
    }

    private void environment() {
        for (Keys variable : container.each("env")) {
            String name = variable.text("name").orElse("");
            variable.text("value").ifPresent(value -> variables.put(name, value));
            variable.leftOut("valueFrom", "set " + name + " in `env` or in `run`");
        }
        container.leftOut("envFrom", "set its variables in `env`");
        job.putPairs("env", variables);
    }

    private void run(String before) {
        List<String> words = new ArrayList<>(container.texts("command"));
        if (words.isEmpty()) {
            container.leftOut("image", "write in `run` what the image's own entry point does");
        } else {
            container.leftOut("image", HOST);
        }
        words.addAll(container.texts("args"));
        words.replaceAll(word -> filled(word, variables));
        if (!before.isEmpty() && !words.isEmpty()) {
            job.put("run", before + "\nexec " + ShellText.line(words) + "\n");
        } else if (!words.isEmpty()) {
            job.putTexts("run", words);
        }
        job.put("workdir", container.text("workingDir"));
    }

    /// {@return the word with `$(NAME)` replaced, as Kubernetes does it}
    private static String filled(String word, Map<String, String> variables) {
        String text = word;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            text = text.replace("$(" + variable.getKey() + ")", variable.getValue());
        }
        return text;
    }

    private void resources(String key) {
        Keys resources = container.at(key);
        Map<String, String> asked = new LinkedHashMap<>(resources.pairs("requests"));
        asked.putAll(resources.pairs("limits"));
        resources.meaningless("claims");
        Optional<String> product = pod.at("nodeSelector").text(PRODUCT);
        String type = product.flatMap(AskedGpus::of).map(AskedGpus::type).orElse("");
        asked.forEach((name, amount) -> {
            if (name.equals(GPU)) {
                job.put(
                        "gpus",
                        type.isEmpty() ? new Json.Num(amount) : Json.of(type + ":" + amount));
            } else if (name.startsWith(MIG)) {
                job.putIn("gpus", "mig", Json.of(name.substring(MIG.length())));
                if (!amount.equals("1")) {
                    resources.at("limits").approximated(name, "`gpus.mig`: one slice a worker");
                }
            } else if (name.equals("cpu")) {
                job.put("cpus", amount);
            } else if (name.equals("memory")) {
                job.put("memory", amount.matches("\\d+") ? mebibytes(amount) : amount);
            } else {
                resources.at("requests").leftOut(name, "it has no place here");
                resources.at("limits").leftOut(name, "it has no place here");
            }
        });
    }

    private static String mebibytes(String bytes) {
        return (Long.parseLong(bytes) + (1 << 20) - 1 >> 20) + "MiB";
    }

    private void rest() {
        long grace = pod.whole("terminationGracePeriodSeconds", 0);
        if (grace > 0) {
            // Kubernetes asks by TERM and gives this time.
            job.putIn("checkpoint", "signal", Json.of("TERM"));
            job.putIn("checkpoint", "grace", Json.of(grace + "s"));
        }
        pod.leftOut("priorityClassName", "say `priority: high`, `normal` or `low`");
        pod.leftOut("initContainers", "do it at the start of `run`");
        pod.leftOut("volumes", "workers see the files of their nodes");
        pod.meaningless("restartPolicy", "schedulerName", "dnsPolicy", "enableServiceLinks");
        container.leftOut("volumeMounts", "workers see the files of their nodes");
        container.meaningless("name", "imagePullPolicy", "ports", "tty", "stdin");
        container.meaningless("terminationMessagePath", "terminationMessagePolicy");
    }
}
