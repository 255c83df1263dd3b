package io.stoker.agent;

import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.cgroup.CorePinning;
import io.stoker.agent.cgroup.CoreTopology;
import io.stoker.agent.cgroup.Isolation;
import io.stoker.agent.cgroup.LatePinning;
import io.stoker.agent.cgroup.Shaped;
import io.stoker.agent.container.ImagePulls;
import io.stoker.agent.device.DriverFiles;
import io.stoker.agent.device.MpsDaemons;
import io.stoker.agent.device.NodeDevices;
import io.stoker.agent.device.NodeMounts;
import io.stoker.agent.gpu.Gpus;
import io.stoker.agent.os.LockedMemory;
import io.stoker.agent.sandbox.ApiFiles;
import io.stoker.agent.sandbox.JobUsers;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.workdir.Directories;
import io.stoker.model.health.Finding;
import io.stoker.spec.text.OwnEnvironment;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/// This machine, made ready for workers.
record PreparedHost(
        Cgroups cgroups,
        NodeDevices devices,
        WorkerEnvironment environment,
        AtomicReference<WorkerEnvironment.Location> location) {

    static PreparedHost of(
            AgentConfig config, DataDirectory directory, Gpus gpus, ApiFiles api, JobUsers users) {
        HostSetup setup = config.host();

        LockedMemory.raise();
        warnOfHiddenOutputs(config);

        Map<String, String> inherited = OwnEnvironment.get();
        Map<String, String> variables = new HashMap<>(setup.variables());
        config.credentials()
                .ifPresent(_ -> variables.put(ApiFiles.AUTHORITY, api.authority().toString()));
        String mps = MpsDaemons.VARIABLE;
        Optional.ofNullable(inherited.get(mps))
                .ifPresent(folder -> variables.putIfAbsent(mps, folder));
        Map<String, String> ofOperator = new HashMap<>(inherited);
        ofOperator.putAll(variables);
        Cgroups cgroups =
                Shaped.over(
                        cgroups(config, directory, gpus),
                        config.hardware().shapeInterface(),
                        "stoker-" + directory.token(),
                        directory.path().resolve("shaping"));
        NodeDevices devices =
                new NodeDevices(
                        new DriverFiles(config.hardware().root()),
                        gpus::inventory,
                        cgroups,
                        directory.path().resolve("workers"),
                        mps(config, directory, ofOperator, users),
                        new NodeMounts(
                                setup.mounts(),
                                ofOperator,
                                setup.variables(),
                                Path.of("/etc/nccl.conf")));
        var location =
                new AtomicReference<>(
                        new WorkerEnvironment.Location(config.block(), config.rack()));
        return new PreparedHost(
                cgroups,
                devices,
                new WorkerEnvironment(
                        config.nodeName(),
                        config.address(),
                        location::get,
                        config.apiUrl(),
                        () ->
                                gpus.inventory().specs().stream()
                                        .map(gpu ->
                                                gpu.mig()
                                                        ? gpu
                                                        : gpu.withSharing(config.gpuSharing()))
                                        .toList(),
                        inherited,
                        gpus::indexedLikeCuda,
                        variables),
                location);
    }

    /// Workers that start from now on find these in their variables.
    void locate(String block, String rack) {
        location.set(new WorkerEnvironment.Location(block, rack));
    }

    private static Cgroups cgroups(AgentConfig config, DataDirectory directory, Gpus gpus) {
        Cgroups plain =
                Cgroups.choose(
                        new Cgroups.Places(
                                config.controlGroups(),
                                Path.of("/proc/self/cgroup"),
                                "stoker-" + directory.token()));
        Path notes = directory.path().resolve("cores");
        var topology = new CoreTopology(config.hardware().root().resolve("sys"), gpus::inventory);
        return config.host()
                .pinCores()
                .map(pin -> pin ? CorePinning.over(plain, notes, topology) : plain)
                .orElseGet(() -> new LatePinning(plain, notes, topology));
    }

    private static MpsDaemons.Setup mps(
            AgentConfig config,
            DataDirectory directory,
            Map<String, String> variables,
            JobUsers users) {
        Path site = Path.of(variables.getOrDefault(MpsDaemons.VARIABLE, MpsDaemons.DEFAULT_PIPES));
        boolean hidden = config.confinement().privateTmp() && site.startsWith("/tmp");
        return new MpsDaemons.Setup(
                config.gpuSharing() == io.stoker.model.capacity.Isolation.MEMORY,
                directory.path().resolve("mps"),
                site,
                () -> !hidden && !users.separates(),
                variables.getOrDefault("PATH", "/usr/bin:/bin"));
    }

    /// The isolation that this node can enforce now.
    ///
    /// @param sharing between the workers on a GPU that is not in MIG mode
    /// @param mpsFaults the mask of the GPUs whose MPS server takes no new clients
    /// @param findings why less is in force than the settings ask for
    record InForce(
            Isolation limits,
            io.stoker.model.capacity.Isolation sharing,
            long mpsFaults,
            List<Finding> findings) {}

    /// Called before the first registration, and then every few seconds on one thread.
    InForce refresh(AgentConfig config) {
        NodeDevices.Status status = devices.refresh();
        Isolation limits = cgroups.isolation();
        return new InForce(
                status.devices() ? limits : limits.without(Isolation.Held.DEVICES),
                status.memory() ? config.gpuSharing() : io.stoker.model.capacity.Isolation.NONE,
                devices.mps().faultedGpus(),
                Stream.concat(status.problems().stream(), cgroups.refresh().stream())
                        .map(why -> new Finding(Finding.NODE, "", Finding.Kind.CONFIGURATION, why))
                        .toList());
    }

    private static void warnOfHiddenOutputs(AgentConfig config) {
        Path outputs = Path.of(config.outputs().folder()).normalize();
        if (config.confinement().privateTmp() && outputs.startsWith("/tmp")) {
            LoggerFactory.getLogger(PreparedHost.class)
                    .warn(
                            "nodeOutputs: privateTmp hides {} from workers; choose a folder outside /tmp",
                            outputs);
        }
    }

    ImagePulls pulls(AgentConfig config, Directories directories) {
        return new ImagePulls(
                config.host().registries(),
                config.confinement().images(directories.tools()),
                directories.workers().resolveSibling("pulled-images"),
                environment.inherited().getOrDefault("PATH", ""));
    }
}
