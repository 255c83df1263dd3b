package io.stoker.agent.sandbox;

import io.stoker.agent.container.DriverScript;
import io.stoker.agent.device.DriverFiles;
import io.stoker.agent.device.MpsDaemons;
import io.stoker.agent.device.NodeMounts;
import io.stoker.agent.launch.RankGuard;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.PythonPackage;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.feature.BindMount;
import io.stoker.spec.sbatch.ContainerOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// What `rootless.sh` is told about one container. Only the job's user opens these paths.
///
/// @param options with absolute paths
/// @param variables those of the step or script
/// @param start where it would start without a container
public record ContainerPlan(
        ContainerOptions options,
        WorkerDirectory worker,
        Map<String, String> variables,
        Path start) {

    /// Variables that no image overrides.
    private static final String OF_JOB =
            "(SLURMD?|STOKER|PMIX?|CUDA_MPS)_[^=]*|(CUDA|ROCR)_VISIBLE_DEVICES|MASTER_(ADDR|PORT)|(LOCAL_)?(RANK|WORLD_SIZE)";

    private static final List<String> JOB_FOLDERS =
            List.of(
                    "STOKER_CHECKPOINT_DIR",
                    "STOKER_OUTPUT_DIR",
                    "STOKER_INPUT_DIRS",
                    "STOKER_RESUME_FROM",
                    MpsDaemons.VARIABLE);

    /// {@return where a worker's containers keep what they write}
    static Path containers(WorkerDirectory worker) {
        return worker.path().resolve("containers");
    }

    /// @param folder of the step or worker
    Map<String, String> settings(Path folder, Path tools, boolean hasDriver, NodeMounts node) {
        Map<String, String> all = new TreeMap<>();
        for (String name :
                List.of(
                        "image",
                        "save",
                        "workdir",
                        "readonly",
                        "remap-root",
                        "entrypoint",
                        "entrypoint-log")) {
            all.put(name.replace('-', '_'), options.text(name));
        }
        String[] name = (options.text("name") + ":").split(":", -1);
        Path state = containers(worker).resolve("step-" + folder.getFileName());
        Path box =
                name[0].isEmpty()
                        ? state.resolve("box")
                        : state.resolveSibling(
                                UUID.nameUUIDFromBytes(name[0].getBytes(StandardCharsets.UTF_8))
                                        .toString());
        all.put("name", name[0]);
        all.put("mode", name[1]);
        all.put("state", state.toString());
        all.put("box", box.toString());
        all.put("start", start.toString());
        all.put("home", home());
        StringBuilder kept = new StringBuilder(OF_JOB);
        for (String variable : options.text("env").split(",")) {
            kept.append(variables.containsKey(variable) ? "|" + variable : "");
        }
        node.winningVariables().stream()
                .filter(variables::containsKey)
                .forEach(variable -> kept.append('|').append(variable));
        all.put("kept", kept.toString());
        all.put("node_path", node.nodeEnv().getOrDefault("PATH", ""));
        all.put("node_libraries", node.nodeEnv().getOrDefault("LD_LIBRARY_PATH", ""));
        all.put(
                "tools",
                RankGuard.pathPrefix(variables, tools)
                        + tools
                        + ":"
                        + tools.resolve("slurm")
                        + (hasDriver ? ":" + DriverFiles.PROGRAMS : ""));
        all.put("libraries", hasDriver ? DriverScript.LIBRARIES.toString() : "");
        Map<String, String> python = new TreeMap<>(variables);
        python.remove("PYTHONPATH");
        PythonPackage.addTo(python, tools);
        all.put("python", python.getOrDefault("PYTHONPATH", ""));
        return all;
    }

    private String home() {
        return options.text("remap-root").equals("1")
                ? "/root"
                : variables.getOrDefault("HOME", "/root");
    }

    /// {@return a line for each mount, in order} The worker's own come last, so that nothing hides
    /// them.
    ///
    /// @param siteMps present on a node with NVIDIA's driver
    List<String> mounts(Path tools, Optional<Path> siteMps, NodeMounts node) {
        List<String> all = new ArrayList<>();
        List.of("/proc", "/sys", "/dev").forEach(path -> all.add(line(path, path, "")));
        all.add(line(worker.temporary(), "/tmp", ""));
        ContainerLaunch.NETWORK_FILES.forEach(file -> all.add(line(file, file, "ro+nofail")));
        siteMps.ifPresent(pipes -> {
            all.add(line("driver", "/", "driver"));
            all.add(line(pipes, pipes, "nofail"));
        });
        node.ncclFiles().forEach(file -> all.add(line(file, file, "ro+nofail")));
        // A folder that only some users can reach must not fail the steps of the others.
        node.configured()
                .forEach(one ->
                        all.add(
                                line(
                                        one.source(),
                                        one.target(),
                                        one.writable() ? "nofail" : "ro+nofail")));
        if (options.text("mount-home").equals("1")) {
            all.add(line(variables.getOrDefault("HOME", "/root"), home(), ""));
        }
        List<ContainerOptions.Mount> named = new ArrayList<>(options.mounts());
        List<BindMount> ofJob = BindMount.of(variables);
        ofJob.forEach(one ->
                named.add(
                        new ContainerOptions.Mount(
                                one.source(),
                                one.target(),
                                List.of(one.writable() ? "rw" : "ro"))));
        if (!ofJob.isEmpty()) {
            named.sort(Comparator.comparing(ContainerOptions.Mount::target));
        }
        named.forEach(
                one -> all.add(line(one.source(), one.target(), String.join("+", one.flags()))));
        all.add(line(tools, tools, ""));
        SetupCache.entries(worker).forEach(entry -> all.add(line(entry, entry, "")));
        all.add(line(worker.path(), worker.path(), ""));
        all.add(line(worker.temporary(), new ShortTmp(worker).path(), ""));
        Path checkpoints = Path.of(variables.getOrDefault("STOKER_CHECKPOINT_DIR", ""));
        for (String name : JOB_FOLDERS) {
            for (String path : variables.getOrDefault(name, "").split(":")) {
                // A checkpoint that is a mount point could not be deleted.
                boolean below = path.startsWith(checkpoints + "/");
                if (path.startsWith("/") && !below) {
                    all.add(line(path, path, "nofail"));
                }
            }
        }
        variables.forEach((name, path) -> {
            if (name.matches("STOKER_INPUT_(?!DIRS?$|PIECES$)\\w+") && path.matches("/[^\t\n]*")) {
                all.add(line(path, path, "ro+nofail"));
            }
        });
        return all;
    }

    private static String line(Object source, Object target, String flags) {
        return source + "\t" + target + "\t" + flags;
    }
}
