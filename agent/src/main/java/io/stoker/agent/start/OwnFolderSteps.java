package io.stoker.agent.start;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.files.NodeUploads;
import io.stoker.agent.launch.HostFile;
import io.stoker.agent.launch.LongVariables;
import io.stoker.agent.pipe.WorkerPipes;
import io.stoker.agent.sandbox.Bind;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.ShortTmp;
import io.stoker.agent.workdir.DiskNote;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.interactive.Streams;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// The steps that fill a worker's own directory on this node.
final class OwnFolderSteps {

    static final String NAME = "its files on this node";

    private OwnFolderSteps() {}

    record Directory(String bootId) implements LaunchStep {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            WorkerDirectory directory = launch.directory;
            launch.waitsFor(directory.path());
            if (launch.restored
                    .filter(one -> one.path().startsWith(directory.resumed()))
                    .isEmpty()) {
                directory.deleteLeftover();
            }
            directory.create(launch.stored(bootId));
            directory.user(launch.job().user());
            DiskNote.of(directory).begin(launch.order.allocation().scratchMib());
        }
    }

    /// Comes early, so that a client also hears why a start has failed.
    record Pipes(WorkerPipes pipes) implements LaunchStep {

        @Override
        public String name() {
            return "its standard streams";
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            Order.StartWorker order = launch.order;
            boolean first = !order.joinsSurvivors() && order.gang().rankOf(launch.key.rank()) == 0;
            pipes.create(launch.key, Streams.of(first ? launch.job().labels() : Map.of()));
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            pipes.end(key);
        }
    }

    record ShortTemporary() implements LaunchStep {
        @Override
        public String name() {
            return "its TMPDIR";
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            new ShortTmp(launch.directory).create(launch.order);
        }

        @Override
        public Optional<Bind> mount(WorkerDirectory worker) {
            return new ShortTmp(worker).mount();
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            new ShortTmp(worker).remove();
        }
    }

    record Upload(NodeUploads uploads) implements LaunchStep {
        @Override
        public String name() {
            return "its upload to be unpacked";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            var progress = new AtomicLong();
            launch.start.step(name(), launch.directory.work(), 0, progress::get);
            uploads.unpack(launch.job(), launch.directory, launch.user, progress::incrementAndGet);
            launch.unpacked = progress.get() > 0;
        }
    }

    record VariableFiles() implements LaunchStep {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            Path folder = launch.directory.path();
            launch.waitsFor(folder);
            HostFile.write(launch.order, folder, launch.variables);
            for (String name : LongVariables.moveToFiles(launch.variables, folder)) {
                launch.directory.explain(
                        "%1$s is too long for Linux; read the file in %1$s_FILE".formatted(name));
            }
        }
    }
}
