package io.stoker.agent;

import io.stoker.agent.core.AgentCore;
import io.stoker.agent.gpu.GpuProbe;
import io.stoker.agent.gpu.Gpus;
import io.stoker.agent.health.HealthConfig;
import io.stoker.agent.logs.LogSpace;
import io.stoker.agent.machine.HardwareConfig;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.agent.work.Executor;
import io.stoker.agent.work.Executors;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.model.Isolation;
import io.stoker.model.NamedResources;
import io.stoker.trust.Credentials;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// How one agent is set up. Start from [#of] and refine with the `with` methods.
///
/// @param nodeName this node's name, unique in the cluster
/// @param address where workers of other nodes reach this node
/// @param dataDirectory where the agent keeps its memory and its workers' files
/// @param virtualGpus slots to offer when the machine has no GPU, 0 for none
/// @param heartbeatMillis time between heartbeats until the controller says otherwise
/// @param leaseMillis silence after which the controller may give this node's GPUs away
/// @param block domain above the rack, empty when unknown
/// @param rack domain above the node, empty when unknown
/// @param row domain above the block, empty when unknown
/// @param islands GPUs that NVLink joins, such as `0-3,4-7`; empty when all are joined
/// @param labels free tags
/// @param executors work that can run inside the agent
/// @param nvmlLibrary name or path of NVIDIA's management library
/// @param controlGroups where control groups are mounted
/// @param apiUrl the controller's API as workers reach it, empty when unknown
/// @param version this program's version
/// @param networkMbps network bandwidth that workers may ask for, in Mbit/s; 0 for none
/// @param scratchMib local scratch space that workers may ask for, in MiB; 0 for none
/// @param gpuSharing what keeps workers on one GPU apart where it is not in MIG mode
/// @param checkpointBytes how much of the disk checkpoints may take, 0 for half of it
/// @param outputs where jobs leave what others read, and what is kept of it
/// @param logs what is kept of what workers print
/// @param confinement how far workers are kept from harming this node
/// @param health how this node checks itself
/// @param host registries, pinning and variables of this node
/// @param credentials opens this node's port to other nodes; absent in a cluster of one machine
public record AgentConfig(
        String nodeName,
        String address,
        Path dataDirectory,
        int virtualGpus,
        long heartbeatMillis,
        long leaseMillis,
        String block,
        String rack,
        String row,
        String islands,
        SortedMap<String, String> labels,
        List<Executor> executors,
        String nvmlLibrary,
        Path controlGroups,
        String apiUrl,
        String version,
        int networkMbps,
        long scratchMib,
        Isolation gpuSharing,
        long checkpointBytes,
        OutputSpace outputs,
        LogSpace logs,
        Confinement confinement,
        HealthConfig health,
        HostSetup host,
        Optional<Credentials> credentials,
        NamedResources named,
        HardwareConfig hardware) {

    public AgentConfig {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        executors = List.copyOf(executors);
        if (confinement.privateTmp() && dataDirectory.toAbsolutePath().startsWith("/tmp")) {
            throw new IllegalArgumentException(
                    "privateTmp: expected a data directory outside of /tmp, where workers would not find it, found "
                            + dataDirectory);
        }
        if (heartbeatMillis < 1 || leaseMillis < 0) {
            throw new IllegalArgumentException(
                    "agent: expected a heartbeat of 1 ms or more and no negative lease, found %d and %d"
                            .formatted(heartbeatMillis, leaseMillis));
        }
    }

    /// {@return an agent on loopback with the executors of this class path}
    public static AgentConfig of(String nodeName, Path dataDirectory) {
        return new AgentConfig(
                nodeName,
                "127.0.0.1",
                dataDirectory.toAbsolutePath(),
                0,
                1_000,
                8_000,
                "",
                "",
                "",
                "",
                Collections.emptySortedMap(),
                Executors.installed(),
                GpuProbe.LIBRARY,
                Path.of("/sys/fs/cgroup"),
                "",
                "unknown",
                0,
                0,
                Isolation.NONE,
                0,
                OutputSpace.DEFAULT,
                LogSpace.DEFAULT,
                Confinement.USUAL,
                HealthConfig.NONE,
                HostSetup.DEFAULT,
                Optional.empty(),
                NamedResources.NONE,
                HardwareConfig.DEFAULT);
    }

    /// {@return the times that its decisions follow}
    AgentCore.Settings core() {
        AgentCore.Settings usual = AgentCore.Settings.DEFAULT;
        return new AgentCore.Settings(
                heartbeatMillis,
                leaseMillis,
                usual.firstReconnectMillis(),
                usual.mostReconnectMillis(),
                usual.resendMillis(),
                usual.answerMillis());
    }

    Gpus openGpus() {
        return Gpus.open(
                nvmlLibrary,
                new Gpus.Virtual(nodeName, virtualGpus),
                hardware,
                Optional.of(dataDirectory.resolve("gpus")));
    }

    /// {@return a builder that starts from this one}
    public Builder toBuilder() {
        return new Builder(this);
    }

    public AgentConfig withAddress(String value) {
        return toBuilder().address(value).build();
    }

    public AgentConfig withVirtualGpus(int value) {
        return toBuilder().virtualGpus(value).build();
    }

    public AgentConfig withHeartbeat(long value, long newLeaseMillis) {
        return toBuilder().heartbeatMillis(value).leaseMillis(newLeaseMillis).build();
    }

    public AgentConfig withRow(String value) {
        return toBuilder().row(value).build();
    }

    public AgentConfig withIslands(String value) {
        return toBuilder().islands(value).build();
    }

    public AgentConfig withPlace(String newBlock, String newRack) {
        return toBuilder().block(newBlock).rack(newRack).build();
    }

    public AgentConfig withApi(String value) {
        return toBuilder().apiUrl(value).build();
    }

    public AgentConfig withVersion(String value) {
        return toBuilder().version(value).build();
    }

    public AgentConfig withIo(int newNetworkMbps, long newScratchMib) {
        return toBuilder().networkMbps(newNetworkMbps).scratchMib(newScratchMib).build();
    }

    public AgentConfig withGpuSharing(Isolation value) {
        return toBuilder().gpuSharing(value).build();
    }

    public AgentConfig withOutputs(OutputSpace value) {
        return toBuilder().outputs(value).build();
    }

    public AgentConfig withConfinement(Confinement value) {
        return toBuilder().confinement(value).build();
    }

    public AgentConfig withHealth(HealthConfig value) {
        return toBuilder().health(value).build();
    }

    public AgentConfig withHost(HostSetup value) {
        return toBuilder().host(value).build();
    }

    public AgentConfig withCredentials(Optional<Credentials> value) {
        return toBuilder().credentials(value).build();
    }

    public AgentConfig withCheckpointBytes(long value) {
        return toBuilder().checkpointBytes(value).build();
    }

    public AgentConfig withLogs(LogSpace value) {
        return toBuilder().logs(value).build();
    }

    /// Collects the parts of a [AgentConfig]. Mutable, for one thread.
    public static final class Builder {
        private String nodeName;
        private String address;
        private Path dataDirectory;
        private int virtualGpus;
        private long heartbeatMillis;
        private long leaseMillis;
        private String block;
        private String rack;
        private String row;
        private String islands;
        private SortedMap<String, String> labels;
        private List<Executor> executors;
        private String nvmlLibrary;
        private Path controlGroups;
        private String apiUrl;
        private String version;
        private int networkMbps;
        private long scratchMib;
        private NamedResources named;
        private HardwareConfig hardware;
        private Isolation gpuSharing;
        private long checkpointBytes;
        private OutputSpace outputs;
        private LogSpace logs;
        private Confinement confinement;
        private HealthConfig health;
        private HostSetup host;
        private Optional<Credentials> credentials;

        private Builder(AgentConfig from) {
            nodeName = from.nodeName;
            address = from.address;
            dataDirectory = from.dataDirectory;
            virtualGpus = from.virtualGpus;
            heartbeatMillis = from.heartbeatMillis;
            leaseMillis = from.leaseMillis;
            block = from.block;
            rack = from.rack;
            row = from.row;
            islands = from.islands;
            labels = from.labels;
            executors = from.executors;
            nvmlLibrary = from.nvmlLibrary;
            controlGroups = from.controlGroups;
            apiUrl = from.apiUrl;
            version = from.version;
            networkMbps = from.networkMbps;
            scratchMib = from.scratchMib;
            named = from.named;
            hardware = from.hardware;
            gpuSharing = from.gpuSharing;
            checkpointBytes = from.checkpointBytes;
            outputs = from.outputs;
            logs = from.logs;
            confinement = from.confinement;
            health = from.health;
            host = from.host;
            credentials = from.credentials;
        }

        public Builder address(String value) {
            address = value;
            return this;
        }

        public Builder virtualGpus(int value) {
            virtualGpus = value;
            return this;
        }

        public Builder heartbeatMillis(long value) {
            heartbeatMillis = value;
            return this;
        }

        public Builder leaseMillis(long value) {
            leaseMillis = value;
            return this;
        }

        public Builder block(String value) {
            block = value;
            return this;
        }

        public Builder rack(String value) {
            rack = value;
            return this;
        }

        public Builder row(String value) {
            row = value;
            return this;
        }

        public Builder islands(String value) {
            islands = value;
            return this;
        }

        public Builder labels(SortedMap<String, String> value) {
            labels = value;
            return this;
        }

        public Builder executors(List<Executor> value) {
            executors = value;
            return this;
        }

        public Builder nvmlLibrary(String value) {
            nvmlLibrary = value;
            return this;
        }

        public Builder controlGroups(Path value) {
            controlGroups = value;
            return this;
        }

        public Builder apiUrl(String value) {
            apiUrl = value;
            return this;
        }

        public Builder version(String value) {
            version = value;
            return this;
        }

        public Builder networkMbps(int value) {
            networkMbps = value;
            return this;
        }

        public Builder named(NamedResources value) {
            named = value;
            return this;
        }

        public Builder hardware(HardwareConfig value) {
            hardware = value;
            return this;
        }

        public Builder scratchMib(long value) {
            scratchMib = value;
            return this;
        }

        public Builder gpuSharing(Isolation value) {
            gpuSharing = value;
            return this;
        }

        public Builder outputs(OutputSpace value) {
            outputs = value;
            return this;
        }

        public Builder confinement(Confinement value) {
            confinement = value;
            return this;
        }

        public Builder health(HealthConfig value) {
            health = value;
            return this;
        }

        public Builder host(HostSetup value) {
            host = value;
            return this;
        }

        public Builder credentials(Optional<Credentials> value) {
            credentials = value;
            return this;
        }

        public Builder checkpointBytes(long value) {
            checkpointBytes = value;
            return this;
        }

        public Builder logs(LogSpace value) {
            logs = value;
            return this;
        }

        /// {@return the finished value}
        ///
        /// @throws IllegalArgumentException when a part is out of range or two contradict
        public AgentConfig build() {
            return new AgentConfig(
                    nodeName,
                    address,
                    dataDirectory,
                    virtualGpus,
                    heartbeatMillis,
                    leaseMillis,
                    block,
                    rack,
                    row,
                    islands,
                    labels,
                    executors,
                    nvmlLibrary,
                    controlGroups,
                    apiUrl,
                    version,
                    networkMbps,
                    scratchMib,
                    gpuSharing,
                    checkpointBytes,
                    outputs,
                    logs,
                    confinement,
                    health,
                    host,
                    credentials,
                    named,
                    hardware);
        }
    }

    public AgentConfig withControlGroups(Path value) {
        return toBuilder().controlGroups(value).build();
    }
}
