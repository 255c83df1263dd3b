package io.stoker.agent.start;

import io.stoker.agent.result.BesideCode;
import io.stoker.agent.result.EarlierFiles;
import io.stoker.agent.result.InputCopies;
import io.stoker.agent.result.NodeInputs;
import io.stoker.agent.result.StartingWorker;
import io.stoker.agent.sandbox.Bind;
import io.stoker.agent.sandbox.PrivateShm;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.InputRules;
import io.stoker.model.ReplicaTemplate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// The steps that bring a worker the files of earlier attempts and of other jobs.
final class ResultSteps {

    /// Time for the hashing of a large result, which shows no progress.
    private static final long PAUSE_MILLIS = 3_600_000;

    /// Each takes a call of `mount`.
    private static final int MAX_READ_ONLY = 16;

    private static final String READ_ONLY = "inputs-read-only";

    private ResultSteps() {}

    private static StartingWorker worker(
            Launch launch, NodeInputs inputs, String step, String detail) {
        var progress = new AtomicLong();
        Runnable goesOn =
                () -> {
                    progress.incrementAndGet();
                    launch.start.step(step, detail, PAUSE_MILLIS, progress::get);
                };
        goesOn.run();
        return new StartingWorker(
                launch.order,
                launch.directory,
                launch.user,
                inputs.controllers(),
                inputs.secret(),
                goesOn);
    }

    private static boolean isSpare(Launch launch) {
        return launch.place() >= launch.order.gang().nodes().size();
    }

    /// A replica's own directory holds downloads, and nobody waits for its end.
    static boolean keepsOwnFiles(Launch launch) {
        return !launch.job().labels().containsKey(ReplicaTemplate.SERVICE) && !isSpare(launch);
    }

    record Earlier(NodeInputs inputs) implements LaunchStep {
        @Override
        public String name() {
            return "its earlier files";
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            if (launch.order.recovery().result().hasEarlierFiles() && !isSpare(launch)) {
                new EarlierFiles(inputs.results(), worker(launch, inputs, name(), "")).bring();
            }
        }
    }

    /// A job that starts from the beginning expects its upload as it was.
    record Beside() implements LaunchStep {
        @Override
        public String name() {
            return OwnFolderSteps.NAME;
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            boolean resumes =
                    !launch.order.recovery().path().isEmpty()
                            || launch.job().checkpoint().resumes();
            if (resumes && launch.order.recovery().result().hasEarlierFiles()) {
                new BesideCode(launch.directory).restore();
            }
        }
    }

    /// Shows a worker the results of the jobs before it.
    record Inputs(NodeInputs inputs, PrivateShm mounts) implements LaunchStep {
        @Override
        public String name() {
            return "an input";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            List<InputRules.Named> named = InputRules.of(launch.job()).named();
            if (launch.job().inputs().isEmpty() && named.isEmpty()) {
                return;
            }
            var all = new LinkedHashSet<Path>();
            for (InputRules.Named one : named) {
                Path folder =
                        inputs.find(
                                worker(launch, inputs, name(), one.version().text()), one.key());
                launch.variables.put(one.variable(), folder.toString());
                all.add(folder);
            }
            List<Path> folders = new ArrayList<>();
            for (long id : launch.job().inputs()) {
                folders.add(
                        inputs.find(
                                worker(launch, inputs, name(), "the result of job " + id),
                                id,
                                () -> isMounted(launch)));
            }
            if (!folders.isEmpty()) {
                launch.variables.put("STOKER_INPUT_DIR", folders.getFirst().toString());
                for (InputRules.Keyed one : InputRules.of(launch.job()).keyed()) {
                    launch.variables.put(one.variable(), folders.get(one.place()).toString());
                }
                launch.variables.put(
                        "STOKER_INPUT_DIRS",
                        folders.stream().map(Path::toString).collect(Collectors.joining(":")));
            }
            all.addAll(folders);
            launch.inputs = List.copyOf(all);
            if (launch.image.isEmpty()
                    && !InputCopies.usedBy(launch.directory).isEmpty()
                    && mounts.mountable()) {
                Files.writeString(launch.directory.path().resolve(READ_ONLY), "");
            }
        }

        /// {@return whether the folder that was found last is mounted read-only}
        private boolean isMounted(Launch launch) {
            return !launch.image.isEmpty()
                    || InputCopies.usedBy(launch.directory).size() <= MAX_READ_ONLY
                            && mounts.mountable();
        }

        @Override
        public List<Bind> mounts(WorkerDirectory worker) {
            return Files.exists(worker.path().resolve(READ_ONLY))
                    ? InputCopies.usedBy(worker).stream()
                            .filter(Files::isDirectory)
                            .limit(MAX_READ_ONLY)
                            .map(Bind::readOnly)
                            .toList()
                    : List.of();
        }
    }
}
