package io.stoker.spec.foreign;

import io.stoker.spec.document.Quantities;
import io.stoker.spec.json.Json;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Kubeflow's `TrainJob`. Its runtime is an object of the cluster, so the runtime's name must tell
/// the framework; PyTorch is assumed where it does not.
final class TrainJob {
    private static final String RESOURCES = "resourcesPerNode";
    private static final String PROCESSES = "numProcPerNode";

    /// Under these runtimes the command runs once, and starts the processes of all nodes.
    private static final List<String> ONE_LAUNCHER =
            List.of("mpi", "openmpi", "deepspeed", "mlx", "flux");

    private TrainJob() {}

    static void read(Keys object, JobDraft job) {
        Keys spec = object.at("spec");
        Keys trainer = spec.at("trainer");
        Keys reference = spec.at("runtimeRef");
        List<String> runtime = List.of(reference.text("name").orElse("").split("[-.]"));
        long nodes = trainer.whole("numNodes", 1);
        refuseOtherCommands(trainer, reference, runtime, nodes);
        reference.meaninglessRest();
        job.putCount("workers", nodes, 1);
        PodCommand command =
                OperatorJobs.withTorchVariables()
                        .export(PodGroups.INDEX, "$STOKER_RANK")
                        .firstHost("%s-node-0-0.%1$s".formatted(KubernetesJob.name(object)));
        if (runtime.contains("jax")) {
            command.set("JAX_NUM_PROCESSES", Long.toString(nodes))
                    .export("JAX_PROCESS_ID", "$STOKER_RANK")
                    .export("JAX_COORDINATOR_ADDRESS", "\"$MASTER_ADDR:$MASTER_PORT\"");
        } else if (runtime.contains("xgboost")) {
            command.export("DMLC_TRACKER_URI", "\"$MASTER_ADDR\"")
                    .export("DMLC_TRACKER_PORT", "$MASTER_PORT")
                    .export("DMLC_TASK_ID", "$STOKER_RANK")
                    .export(
                            "DMLC_NUM_WORKER",
                            "$((STOKER_WORLD_SIZE * (STOKER_GPUS > 0 ? STOKER_GPUS : 1)))");
        } else if (Collections.disjoint(runtime, ONE_LAUNCHER)) {
            torchProcesses(trainer, job);
        }
        job.put("retries", Json.of(0));
        job.putLimit(spec.whole("activeDeadlineSeconds", 0));
        KubernetesJob.suspend(object, spec, job);
        spec.leftOut("runtimeRef", "what the runtime adds must be on the nodes");
        spec.leftOut("initializer", "fetch the data set and the model at the start of `run`");
        spec.meaningless("managedBy");
        Containers.putImage(trainer, job);
        PodTemplate.ofContainer(trainer, RESOURCES, command).put(job);
    }

    /// Refuses a job whose nodes would not each run the command as the file has it.
    private static void refuseOtherCommands(
            Keys trainer, Keys reference, List<String> runtime, long nodes) {
        List<String> program = trainer.texts("command");
        if (runtime.contains("torchtune")
                && (program.isEmpty() || program.equals(List.of("tune", "run")))) {
            throw trainer.wrong(
                    "command", "`tune run` with the recipe and --config that the runtime adds");
        }
        if (nodes <= 1) {
            return;
        }
        String remedy = " (MPI's launcher is not imported; write a job file with `launcher: mpi`)";
        if (!Collections.disjoint(runtime, ONE_LAUNCHER)) {
            throw reference.wrong("name", "a runtime that runs the command on every node" + remedy);
        }
        if (!program.isEmpty() && program.getFirst().matches("(.*/)?mpi(run|exec)")) {
            throw trainer.wrong("command", "a command for every node" + remedy);
        }
    }

    /// The operator starts one process for each core where it is asked to, or finds no GPU.
    private static void torchProcesses(Keys trainer, JobDraft job) {
        Keys limits = trainer.at(RESOURCES).at("limits");
        Keys requests = trainer.at(RESOURCES).at("requests");
        String asked = trainer.text(PROCESSES).orElse("auto");
        boolean gpus = hasGpus(limits) || hasGpus(requests);
        if (!asked.equals("cpu") && (gpus || !asked.equals("auto"))) {
            OperatorJobs.ranks(trainer, PROCESSES, job);
            return;
        }
        long cores = cores(requests).or(() -> cores(limits)).orElse(1L);
        if (cores > 1 || gpus) {
            job.put("launcher", "torchrun").put("ranksPerWorker", Json.of(Math.max(1, cores)));
        }
    }

    private static boolean hasGpus(Keys amounts) {
        return amounts.names().stream()
                .filter(name -> name.contains("gpu") || name.contains("/mig-"))
                .anyMatch(name -> !amounts.text(name).orElse("0").equals("0"));
    }

    /// {@return the cores, rounded up}
    private static Optional<Long> cores(Keys amounts) {
        String text = amounts.text("cpu").orElse("");
        return Quantities.number(text.replaceFirst("m$", ""))
                .map(number -> text.endsWith("m") ? number.movePointLeft(3) : number)
                .map(number -> number.setScale(0, RoundingMode.UP))
                .map(BigDecimal::longValue);
    }
}
