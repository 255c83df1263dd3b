package io.stoker.agent.start;

import io.stoker.agent.cgroup.Limits;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.device.NodeDevices;
import io.stoker.agent.sandbox.Bind;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.sandbox.PrivateShm;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The steps that give a worker its part of the machine.
final class ResourceSteps {

    private ResourceSteps() {}

    record Gpus(NodeDevices devices) implements LaunchStep {
        @Override
        public String name() {
            return "its GPUs";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            try {
                launch.gpus = devices.prepare(launch.key, launch.order, launch.variables);
            } catch (NodeDevices.NoSuchGpu ofJob) {
                throw Program.NotRunnable.onAnyNode(126, String.valueOf(ofJob.getMessage()));
            }
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            devices.release(key);
        }
    }

    record SharedMemory(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return "its /dev/shm";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            List<Path> needed =
                    List.of(
                            launch.directory.path(),
                            launch.work,
                            launch.checkpoints,
                            node.directories().outputs());
            node.enclosure()
                    .shm()
                    .prepare(
                            launch.order,
                            launch.directory,
                            JobUser.filesOf(launch.user),
                            node.enclosure().slotOwner(launch.job(), launch.user),
                            launch.variables,
                            needed);
        }

        @Override
        public Optional<Bind> mount(WorkerDirectory worker) {
            return PrivateShm.mount(worker);
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            node.enclosure().shm().release(worker);
        }
    }

    record ControlGroups(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return "its control groups";
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            Limits limits =
                    node.enclosure()
                            .limits(launch.order)
                            .withNetworkMbps(launch.order.allocation().networkMbps());
            launch.cell = node.cgroups().create(launch.key.directoryName(), limits);
            node.devices().enforce(launch.key, launch.gpus());
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            node.removeCell().accept(node.cgroups().find(key.directoryName()));
            node.cgroups().release(key.directoryName());
        }
    }
}
