package io.stoker.spec.foreign;

import io.stoker.spec.document.Quantities;
import io.stoker.spec.json.Json;
import io.stoker.spec.text.ShellText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a Kubernetes pod runs and needs, as a worker. Its first container counts.
///
/// @param needs its resources and `nodeSelector`
/// @param directory where the command starts
record PodTemplate(JobDraft needs, PodCommand command, Optional<String> directory) {
    private static final String MIG = "nvidia.com/mig-";
    private static final Pattern DECIMAL_SIZE = Pattern.compile("(.*[\\d.])([kMGTP]?)");
    private static final Pattern LABEL_FIELD =
            Pattern.compile("metadata\\.(?:labels|annotations)\\['(.+)']");

    /// Reads a map with `metadata` and `spec`. What holds for the whole gang goes to the job.
    ///
    /// @param command with the variables that the pod's operator adds
    static PodTemplate read(Keys template, PodCommand command, JobDraft job) {
        Keys pod = template.at("spec");
        Keys container = firstContainer(pod);
        pod.each("containers").stream()
                .skip(1)
                .forEach(other -> other.leftOut("a worker has one program; start others in `run`"));
        Keys metadata = template.at("metadata");
        SchedulerLabels.putInner(metadata, job);
        rest(pod, container, job);
        var nodes = new PodNodes(pod);
        JobDraft needs =
                needs(container.at("resources"), nodes.gpuTypes())
                        .put("nodeSelector", nodes.selector());
        SchedulerLabels.putGpuShare(metadata.at("annotations"), nodes.gpuTypes(), needs);
        if (!needs.has("gpus")) {
            nodes.reportUnusedGpuTypes();
        }
        return container(container, needs, command);
    }

    static Keys firstContainer(Keys pod) {
        return pod.each("containers").stream()
                .findFirst()
                .orElseThrow(() -> pod.wrong("containers", "a container"));
    }

    /// Reads a container that stands alone, as that of a `TrainJob` does.
    static PodTemplate ofContainer(Keys container, String resources, PodCommand command) {
        return container(container, needs(container.at(resources), List.of()), command);
    }

    /// Adds what a pod needs, where another program than its own will run.
    static void putNeeds(Keys template, JobDraft job) {
        if (template.at("spec").has("containers")) {
            PodTemplate pod = read(template, new PodCommand(), job);
            pod.needs.build().fields().forEach(job::put);
            job.putPairs("env", pod.command.variables());
            for (String key : List.of("command", "args", "workingDir")) {
                firstContainer(template.at("spec")).leftOut(key, "`run` starts the workers");
            }
        }
    }

    /// Makes it what every worker of the job is.
    JobDraft put(JobDraft job) {
        needs.build().fields().forEach(job::put);
        command.put(job);
        return job.put("workdir", directory);
    }

    private static PodTemplate container(Keys container, JobDraft needs, PodCommand command) {
        container.each("env").forEach(variable -> variable(variable, command));
        container.missing("envFrom", "set its variables in `env` or `secrets`");
        if (container.text("command").filter(line -> line.contains(" ")).isPresent()) {
            throw container.wrong("command", "a list of words such as [python, train.py]");
        }
        List<String> program = container.texts("command");
        List<String> arguments = container.texts("args");
        if (program.isEmpty() && arguments.isEmpty() && container.has("image")) {
            container.toDo("image", "write in `run` what the image's own entry point does");
        }
        if (program.isEmpty() && !arguments.isEmpty() && arguments.getFirst().startsWith("-")) {
            container.leftOut("args", "add them to `run`: " + ShellText.line(arguments));
        } else {
            if (program.isEmpty()) {
                container.approximated("args", "`run`: the first is taken as the program");
            }
            command.run(program);
            command.run(arguments);
        }
        return new PodTemplate(needs, command, container.text("workingDir"));
    }

    private static void variable(Keys variable, PodCommand command) {
        String name = variable.required("name", "the name of a variable");
        if (!variable.has("valueFrom")) {
            command.set(name, variable.text("value").orElse(""));
            return;
        }
        Keys source = variable.at("valueFrom");
        Keys reference = source.at("fieldRef");
        String field = reference.text("fieldPath").orElse("");
        source.meaninglessRest();
        reference.meaninglessRest();
        Matcher label = LABEL_FIELD.matcher(field);
        if (label.matches() && command.setFromLabel(name, label.group(1))) {
            return;
        }
        if (field.endsWith("/job-completion-index']") && command.knows(PodGroups.INDEX)) {
            if (!name.equals(PodGroups.INDEX)) {
                command.copy(PodGroups.INDEX, name);
            }
        } else if (field.equals("spec.nodeName")) {
            command.export(name, "\"$STOKER_NODE\"");
        } else if (field.equals("metadata.name")) {
            command.export(name, "\"$STOKER_JOB_NAME-$STOKER_JOB_ID-$STOKER_RANK\"");
            variable.approximated("valueFrom", "the job's name and number, and the worker's rank");
        } else {
            command.inherit(name);
            variable.leftOut("valueFrom", "set " + name + " in `env` or `secrets`");
        }
    }

    private static JobDraft needs(Keys resources, List<String> gpuTypes) {
        JobDraft needs = new JobDraft();
        // A limit replaces the request for the same resource.
        for (Keys amounts : List.of(resources.at("requests"), resources.at("limits"))) {
            for (String name : amounts.names()) {
                if (name.equals("nvidia.com/gpu") || name.equals("amd.com/gpu")) {
                    amounts.number(name).ifPresent(count -> needs.putGpus(gpuTypes, count));
                } else if (name.startsWith(MIG)) {
                    needs.putIn("gpus", "mig", Json.of(name.substring(MIG.length())));
                    if (amounts.whole(name, 1) != 1) {
                        amounts.approximated(name, "`gpus.mig`: one slice a worker");
                    }
                } else if (name.equals("cpu")) {
                    needs.put("cpus", amounts.text(name));
                } else if (name.equals("memory")) {
                    needs.put("memory", amounts.text(name).map(PodTemplate::size));
                } else if (name.equals("ephemeral-storage")) {
                    needs.put("scratch", amounts.text(name).map(PodTemplate::size));
                    amounts.approximated(
                            name,
                            "`scratch`, which nodes offer with `--node-scratch`; `--without scratch` leaves it out");
                } else if (name.contains("/")
                        && amounts.text(name).orElse("").matches("\\d{1,9}")) {
                    request(amounts, name, needs);
                } else {
                    amounts.leftOut(
                            name, "`requests` takes a whole number of a resource that nodes offer");
                }
            }
        }
        Map<String, String> limits = resources.pairs("limits");
        resources
                .pairs("requests")
                .forEach((name, amount) -> {
                    if (!limits.getOrDefault(name, amount).equals(amount)) {
                        resources.at("requests").approximated(name, "the limit is reserved");
                    }
                });
        resources.leftOut("claims", "ask for GPUs with `gpus`");
        return needs;
    }

    /// Asks for an extended resource, such as `vpc.amazonaws.com/efa`, by its short name.
    static void request(Keys amounts, String name, JobDraft needs) {
        String own = name.endsWith("/gpu") ? name : name.substring(name.lastIndexOf('/') + 1);
        needs.putIn("requests", own, Json.of(amounts.whole(name, 0)));
        amounts.approximated(
                name,
                "`requests`, which nodes offer with `--node-resources %s=N`; `--without requests` leaves it out"
                        .formatted(own));
    }

    /// Kubernetes counts plain numbers in bytes, and `G` in powers of ten; `Gi` is as here.
    private static String size(String amount) {
        Matcher decimal = DECIMAL_SIZE.matcher(amount);
        if (!decimal.matches()) {
            return amount;
        }
        int zeros = decimal.group(2).isEmpty() ? 0 : 3 * ("kMGTP".indexOf(decimal.group(2)) + 1);
        return Quantities.number(decimal.group(1))
                .map(number ->
                        number.movePointRight(zeros)
                                .divide(BigDecimal.valueOf(1 << 20), 0, RoundingMode.UP))
                .map(mib -> mib.toPlainString() + "MiB")
                .orElse(amount);
    }

    private static void rest(Keys pod, Keys container, JobDraft job) {
        long grace = pod.whole("terminationGracePeriodSeconds", 0);
        if (grace > 0) {
            // Kubernetes asks by TERM and gives this time.
            job.putIn("checkpoint", "signal", Json.of("TERM"));
            job.putIn("checkpoint", "grace", Json.of(grace + "s"));
        }
        job.putLimit(pod.whole("activeDeadlineSeconds", 0));
        SchedulerLabels.putPriority(pod, "priorityClassName", job);
        pod.missing("initContainers", "do it at the start of `run`");
        pod.meaningless("restartPolicy", "schedulerName", "dnsPolicy", "enableServiceLinks");
        Containers.putImage(container, job);
        Containers.putVolumes(pod, container, job);
        container.meaningless("name", "imagePullPolicy", "tty", "stdin");
        if (!job.has("replicas")) {
            container.approximated("ports", FixedPort.KEPT);
        }
        container.meaningless("terminationMessagePath", "terminationMessagePolicy");
    }
}
