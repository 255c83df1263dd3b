package io.stoker.agent.start;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.MasterPort;
import io.stoker.agent.launch.MpiLaunchers;
import io.stoker.agent.launch.OwnName;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.probe.ReplicaProbes;
import io.stoker.agent.sandbox.Bind;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.workdir.GangFile;
import io.stoker.agent.workdir.MapProgram;
import io.stoker.agent.workdir.NoticeFile;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The steps by which others reach a worker.
final class NetworkSteps {

    private NetworkSteps() {}

    record MeetingPort(GangFile gangs) implements LaunchStep {
        @Override
        public String name() {
            return "the port of its gang";
        }

        @Override
        public void setUp(Launch launch) throws MasterPort.Taken {
            Order.StartWorker ordered = launch.order;
            launch.order =
                    MpiLaunchers.asBatch(
                            MasterPort.settle(ordered),
                            WorkerEnvironment.argv(ordered.spec().workload()));
            if (launch.order.gang() != ordered.gang()) {
                gangs.set(launch.key, launch.order.gang());
            }
        }
    }

    /// Writes the files through which a running worker learns of changes.
    record Gang(GangFile gangs) implements LaunchStep {
        @Override
        public String name() {
            return OwnFolderSteps.NAME;
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            launch.waitsFor(launch.directory.gang());
            NoticeFile.advise(launch.directory, launch.checkpointIntervalMillis());
            if (mayChange(launch.order)) {
                gangs.know(launch.key, launch.order.gang());
            }
            gangs.write(launch.key);
        }

        private static boolean mayChange(Order.StartWorker order) {
            return order.spec().places() > 1
                    || order.spec().elastic().active()
                    || !order.gang().membership().peers().isEmpty();
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            gangs.forget(key);
        }
    }

    /// Lets a gang meet on a node whose own name resolves to loopback.
    record HostName(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return "the name service";
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            if (!maySpanNodes(launch.order)) {
                return;
            }
            String name = OwnName.hostName();
            launch.waitsFor(name, UserSteps.LOOKUP_MILLIS);
            Optional<OwnName> wrong = OwnName.toCorrect(name, node.environment().address());
            if (wrong.isEmpty()) {
                return;
            }
            wrong.get().addDefaults(launch.variables);
            if (Files.exists(OwnName.HOSTS) && node.enclosure().shm().mountable()) {
                List<String> hosts = Files.readAllLines(OwnName.HOSTS, StandardCharsets.ISO_8859_1);
                Path copy = launch.directory.hosts();
                Files.write(copy, wrong.get().correct(hosts), StandardCharsets.ISO_8859_1);
                Files.setAttribute(copy, "unix:mode", 0644);
            }
        }

        private static boolean maySpanNodes(Order.StartWorker order) {
            return order.gang().nodes().stream().distinct().count() > 1
                    || order.spec().elastic().active()
                    || order.gang().membership().hasRoles()
                    || WorkerRetries.of(order.spec()).isPresent();
        }

        @Override
        public Optional<Bind> mount(WorkerDirectory worker) {
            return Files.isRegularFile(worker.hosts())
                    ? Optional.of(new Bind(worker.hosts(), OwnName.HOSTS))
                    : Optional.empty();
        }
    }

    record Ports(Attachments attachments) implements LaunchStep {
        @Override
        public String name() {
            return "its ports";
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            attachments.prepare(launch.key, launch.order, launch.directory, launch.variables);
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            attachments.forget(key);
        }
    }

    /// Makes the first form of the command, which can name a replica's port.
    record Probes(ReplicaProbes probes) implements LaunchStep {
        @Override
        public String name() {
            return "its probes";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            List<String> argv =
                    probes.prepare(
                            launch.key,
                            launch.order,
                            launch.directory.path(),
                            launch.variables,
                            WorkerEnvironment.argv(launch.job().workload()));
            launch.command =
                    WorkerCommand.of(
                            MapProgram.withListIn(
                                    launch.directory.temporary().resolve("map-inputs"), argv));
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            probes.forget(key);
        }
    }
}
