package io.stoker.agent;

import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.cgroup.CorePinning;
import io.stoker.agent.cgroup.CoreTopology;
import io.stoker.agent.container.ImagePulls;
import io.stoker.agent.device.ContainerDevices;
import io.stoker.agent.device.DriverFiles;
import io.stoker.agent.gpu.Gpus;
import io.stoker.agent.os.LockedMemory;
import io.stoker.agent.sandbox.ApiToken;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.workdir.Directories;
import io.stoker.model.GpuSpec;
import io.stoker.spec.text.OwnEnvironment;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/// This machine, made ready for workers.
record PreparedHost(Cgroups cgroups, ContainerDevices devices, WorkerEnvironment environment) {

    static PreparedHost of(AgentConfig config, DataDirectory directory, Gpus gpus) {
        HostSetup setup = config.host();
        List<GpuSpec> specs = NodeDescription.gpus(config, gpus);
        boolean real = specs.stream().anyMatch(gpu -> !gpu.virtual());
        DriverFiles files = new DriverFiles(Path.of("/"));
        LockedMemory.raise();
        warnOfHiddenOutputs(config);
        if (real) {
            files.loadUnifiedMemory();
        }
        Map<String, String> inherited = OwnEnvironment.get();
        Map<String, String> variables = new HashMap<>(setup.variables());
        config.credentials()
                .ifPresent(own -> variables.put(ApiToken.AUTHORITY, own.authoritiesPem()));
        String mps = ContainerDevices.MPS_VARIABLE;
        Optional.ofNullable(inherited.get(mps))
                .ifPresent(folder -> variables.putIfAbsent(mps, folder));
        ContainerDevices devices =
                new ContainerDevices(
                        files,
                        specs,
                        gpus.migInstances(),
                        variables.getOrDefault(mps, ContainerDevices.NO_GPUS.mpsFolder()));
        Cgroups cgroups =
                Cgroups.choose(
                        new Cgroups.Places(
                                config.controlGroups(),
                                Path.of("/proc/self/cgroup"),
                                "stoker-" + directory.token()),
                        real);
        if (setup.pinCores().orElse(real)) {
            List<Optional<Path>> pci =
                    devices.nodes().addresses().stream()
                            .map(address -> address.map(Path.of("/sys/bus/pci/devices")::resolve))
                            .toList();
            cgroups =
                    CorePinning.over(
                            cgroups,
                            directory.path().resolve("cores"),
                            new CoreTopology(Path.of("/sys/devices/system/cpu"), pci));
        }
        return new PreparedHost(
                cgroups,
                devices,
                new WorkerEnvironment(
                        config.nodeName(),
                        config.address(),
                        config.block(),
                        config.rack(),
                        config.apiUrl(),
                        specs,
                        inherited,
                        gpus::indexedLikeCuda,
                        variables));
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
