package io.stoker.agent.slurm;

import io.stoker.agent.device.WorkerGpus;
import io.stoker.agent.launch.FilePattern;
import io.stoker.agent.launch.OwnName;
import io.stoker.agent.launch.RankGuard;
import io.stoker.agent.launch.SlurmVariables;
import io.stoker.agent.process.StepProcesses;
import io.stoker.agent.setup.DownloadCaches;
import io.stoker.agent.workdir.PythonPackage;
import io.stoker.model.text.HostList;
import io.stoker.protocol.proto.StepStart;
import io.stoker.spec.sbatch.ExportList;
import io.stoker.spec.sbatch.ShellFunctions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The variables that a step's tasks find: what the script exports, what Slurm tells of the step,
/// and what PyTorch reads, unless the script says that itself.
final class StepVariables {

    /// What tasks get from their worker when the script does not export it.
    private static final Set<String> ESSENTIAL =
            Set.of("PATH", "HOME", "USER", "LOGNAME", "LANG", "TMPDIR", "CUDA_DEVICE_ORDER");

    private static final Pattern OF_RANK =
            Pattern.compile("(LOCAL_)?(RANK|WORLD_SIZE)|PMIX?_(?!MCA_).*");

    private static final List<String> MEETING = List.of("MASTER_ADDR", "MASTER_PORT");

    /// Carries the cores that a step has named to its workers, where it becomes
    /// `SLURM_CPUS_ON_NODE`.
    static final String OWN_CORES = "STOKER_STEP_OWN_CORES";

    private StepVariables() {}

    /// {@return what all parts of a step are sent}
    ///
    /// @param script what the script exports
    /// @param hosts name of each worker's node, in the order of the gang
    static SortedMap<String, String> sent(
            SrunRequest step, int number, Map<String, String> script, List<String> hosts) {
        SortedMap<String, String> all = exported(step.export(), script);
        List<Integer> places = List.copyOf(step.tasks().keySet());
        List<String> counts =
                step.tasks().values().stream()
                        .map(tasks -> Integer.toString(tasks.size()))
                        .toList();
        int most = step.tasks().values().stream().mapToInt(List::size).max().orElse(0);
        String nodes = Integer.toString(places.size());
        String tasks = Integer.toString(step.taskCount());
        String perNode = SlurmVariables.counts(counts);
        all.put("SLURM_STEP_ID", Integer.toString(number));
        all.put("SLURM_STEPID", Integer.toString(number));
        all.put("SLURM_STEP_NODELIST", HostList.of(places.stream().map(hosts::get).toList()));
        all.put("SLURM_STEP_NUM_NODES", nodes);
        all.put("SLURM_STEP_NUM_TASKS", tasks);
        all.put("SLURM_STEP_TASKS_PER_NODE", perNode);
        all.put("SLURM_NNODES", nodes);
        all.put("SLURM_NTASKS", tasks);
        all.put("SLURM_NPROCS", tasks);
        if (step.tasksPerNode() > 0 || all.containsKey("SLURM_NTASKS_PER_NODE")) {
            all.put("SLURM_NTASKS_PER_NODE", Integer.toString(most));
        }
        if (step.gpus().perTask() > 0) {
            all.put("SLURM_GPUS_PER_TASK", Integer.toString(step.gpus().perTask()));
        }
        all.put("SLURM_LAUNCH_NODE_IPADDR", hosts.getFirst());
        all.put("SLURM_SRUN_COMM_HOST", hosts.getFirst());
        all.put("SLURM_TASKS_PER_NODE", perNode);
        all.remove("SLURM_NODEID");
        all.remove("SLURM_GTIDS");
        if (step.cpusPerTask() > 0) {
            all.put("SLURM_CPUS_PER_TASK", Integer.toString(step.cpusPerTask()));
        }
        if (!step.startsRanks() && step.taskCount() > 1) {
            all.putIfAbsent("WORLD_SIZE", tasks);
        }
        return all;
    }

    /// {@return what only the part at this place is sent, as `NAME=VALUE`}
    static List<String> ofPart(int place, List<Integer> tasks) {
        return List.of(
                "SLURM_NODEID=" + place,
                "SLURM_GTIDS="
                        + tasks.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    /// {@return what `--export` lets through; Slurm's own variables always}
    private static SortedMap<String, String> exported(String export, Map<String, String> script) {
        ExportList asked = ExportList.of(export, script);
        SortedMap<String, String> all = new TreeMap<>(script);
        all.keySet()
                .removeIf(name ->
                        !asked.all() && !name.startsWith("SLURM_") && !name.startsWith("MASTER_"));
        if (script.containsKey("SLURM_STEP_ID")) {
            // A task calls `srun`: its own rank is not that of the new tasks.
            all.keySet().removeIf(OF_RANK.asMatchPredicate());
        }
        all.putAll(asked.named());
        return all;
    }

    /// {@return the variables that were sent with a part}
    static SortedMap<String, String> received(StepStart part) {
        SortedMap<String, String> all = new TreeMap<>();
        for (String variable : part.getEnvironmentList()) {
            int equals = variable.indexOf('=');
            all.put(variable.substring(0, equals), variable.substring(equals + 1));
        }
        return all;
    }

    /// {@return all variables of a part: what was sent, with what belongs to this worker and node}
    ///
    /// @param own what the worker itself was started with
    /// @param devices GPUs that the step sees; empty for all of the worker's
    static SortedMap<String, String> onWorker(
            StepStart part, Map<String, String> own, Optional<List<String>> devices, String tools) {
        SortedMap<String, String> all = received(part);
        String functions = ShellFunctions.of(all).text();
        // Without any, `sh` may have dropped them, and those of the submission stay.
        if (!functions.isEmpty()) {
            all.put(ShellFunctions.VARIABLE, functions);
        }
        OwnName.replaceDefaults(all, own);
        // The script's own temporary folder is on its node; one that it chose is for the tasks too.
        all.remove("TMPDIR", all.getOrDefault("STOKER_TMPDIR", ""));
        DownloadCaches.removeInherited(all);
        own.forEach((name, value) -> {
            if (ofWorker(name)) {
                all.put(name, value);
            } else if (ESSENTIAL.contains(name) || DownloadCaches.isOwn(name, value)) {
                all.putIfAbsent(name, value);
            }
        });
        if (all.remove(OWN_CORES) instanceof String cores) {
            all.put("SLURM_CPUS_ON_NODE", cores);
        }
        devices.ifPresent(some -> {
            all.putAll(WorkerGpus.narrowed(all, some));
            all.put("SLURM_GPUS_ON_NODE", Integer.toString(some.size()));
        });
        if (!all.getOrDefault("CUDA_VISIBLE_DEVICES", "").isEmpty()) {
            all.put("SLURM_STEP_GPUS", all.getOrDefault("CUDA_VISIBLE_DEVICES", ""));
        }
        if (areRanks(part, all)) {
            all.putIfAbsent("LOCAL_WORLD_SIZE", Integer.toString(part.getTasksCount()));
        }
        // A script that has set either of them means the task to use both. The ranks that a lone
        // `mpirun` or its daemon starts need them too.
        if (isLone(all)
                && !part.getStartsRanks()
                && MEETING.stream()
                        .allMatch(name -> Objects.equals(all.get(name), own.get(name)))) {
            MEETING.forEach(all::remove);
        }
        String path = all.getOrDefault("PATH", "");
        if (!List.of(path.split(":")).contains(tools)) {
            all.put("PATH", tools + ":" + path);
        }
        RankGuard.addTo(all, Path.of(tools));
        PythonPackage.addTo(all, Path.of(tools));
        return all;
    }

    private static boolean isLone(Map<String, String> all) {
        return "1".equals(all.get("SLURM_STEP_NUM_TASKS"));
    }

    /// Libraries take a rank's variables as proof that a launcher has started several processes.
    private static boolean areRanks(StepStart part, Map<String, String> all) {
        return !part.getStartsRanks() && !isLone(all);
    }

    private static boolean ofWorker(String name) {
        return name.startsWith("STOKER_") && !name.equals(ShellFunctions.VARIABLE)
                || name.startsWith("CUDA_MPS_")
                || name.startsWith("SLURM_") && name.endsWith("_NODELIST_FILE")
                || name.equals("CUDA_VISIBLE_DEVICES")
                || name.equals(WorkerGpus.ROCR)
                || SlurmVariables.OF_NODE.contains(name);
    }

    /// {@return what tells the tasks of a part from each other, by their numbers}
    ///
    /// @param all the part's variables
    /// @param folder the part's, which holds the input that was sent
    static SortedMap<Integer, SortedMap<String, String>> ofTasks(
            StepStart part, Map<String, String> all, Path folder) {
        SortedMap<Integer, SortedMap<String, String>> tasks = new TreeMap<>();
        List<String> devices = list(all.getOrDefault("CUDA_VISIBLE_DEVICES", ""));
        for (int i = 0; i < part.getTasksCount(); i++) {
            SortedMap<String, String> own = new TreeMap<>();
            String number = Integer.toString(part.getTasks(i));
            own.put("SLURM_PROCID", number);
            own.put("SLURM_LOCALID", Integer.toString(i));
            List<String> seen = GpuBinding.devices(part.getGpuBind(), i, devices);
            boolean bound = !seen.equals(devices);
            if (bound) {
                own.putAll(WorkerGpus.narrowed(all, seen));
            }
            if (areRanks(part, all) && !all.containsKey("RANK")) {
                own.put("RANK", number);
            }
            if (areRanks(part, all) && !all.containsKey("LOCAL_RANK")) {
                own.put("LOCAL_RANK", Integer.toString(bound && !seen.isEmpty() ? 0 : i));
            }
            Map<String, String> fields = new TreeMap<>(all);
            fields.putAll(own);
            boolean reads = !part.hasInputTask() || part.getInputTask() == part.getTasks(i);
            if (reads && part.getInputFollows()) {
                own.put(PartInput.VARIABLE, escaped(PartInput.folder(folder).toString()));
            } else if (reads) {
                own.put(
                        "STOKER_INPUT",
                        part.hasInputData()
                                ? escaped(folder.resolve(StepProcesses.INPUT).toString())
                                : file(part.getInputFile(), fields));
            }
            String output = file(part.getOutput(), fields);
            String error = file(part.getError(), fields);
            own.put("STOKER_OUTPUT", output);
            // One pipe for both keeps their order.
            own.put("STOKER_ERROR", error.equals(output) ? "" : error);
            tasks.put(part.getTasks(i), own);
        }
        return tasks;
    }

    static List<String> list(String text) {
        return new ArrayList<>(text.isEmpty() ? List.of() : List.of(text.split(",")));
    }

    /// {@return the file that an option names, escaped; empty for the command's own stream}
    private static String file(String pattern, Map<String, String> fields) {
        if (pattern.equalsIgnoreCase("none")) {
            return "/dev/null";
        }
        return pattern.equalsIgnoreCase("all") ? "" : escaped(FilePattern.fill(pattern, fields));
    }

    /// {@return a name as `printf %b` reads it, without the white space that [RankStarter] refuses}
    private static String escaped(String name) {
        StringBuilder text = new StringBuilder();
        for (byte one : name.getBytes(StandardCharsets.UTF_8)) {
            text.append(
                    one > ' ' && one != '\\'
                            ? Character.toString(one)
                            : "\\0%03o".formatted(one & 0xff));
        }
        return text.toString();
    }
}
