package io.stoker.agent.start;

import io.stoker.agent.result.BesideCode;
import io.stoker.agent.result.PartFolder;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.StartFolder;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.EndedFolders;
import io.stoker.agent.workdir.OutputPromise;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.ResultRules;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// The steps for folders that may be on a file server, and outlast the worker.
final class JobFolderSteps {

    static final String WORKDIR = "its workdir";

    private JobFolderSteps() {}

    /// Decides whether the job starts in the directory of its submission.
    record SubmittedWorkdir(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return WORKDIR;
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            launch.waitsFor(launch.job().workingDirectory().orElse(""));
            JobSpec settled =
                    new StartFolder(launch.directory, node.enclosure(), launch.user)
                            .settle(launch.job());
            if (settled != launch.job()) {
                launch.order = launch.order.withSpec(settled);
                launch.directory.create(launch.stored(node.bootId()));
            }
        }
    }

    record Checkpoints(Directories directories) implements LaunchStep {
        @Override
        public String name() {
            return "its checkpoint folder";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            String shared = launch.sharedCheckpoints();
            Path folder = directories.checkpoints(launch.order.jobId(), shared);
            launch.waitsFor(folder);
            directories.deletions().explain(folder).ifPresent(launch.directory::explain);
            if (launch.chosen.isPresent() && !shared.isEmpty()) {
                launch.checkpoints = launch.chosen.get().make(Path.of(shared));
                return;
            }
            try {
                launch.checkpoints = directories.create(folder);
            } catch (IOException impossible) {
                if (shared.isEmpty()) {
                    throw impossible;
                }
                // A path of the job's own is its fault, and would be tried without end otherwise.
                throw new Program.NotRunnable(
                        126,
                        "checkpoint.path: expected a folder that every node can make, but this one cannot: "
                                + impossible.getMessage());
            }
        }
    }

    record Workdir(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return WORKDIR;
        }

        @Override
        public void setUp(Launch launch) throws Program.NotRunnable {
            Optional<String> asked = launch.job().workingDirectory();
            if (asked.isEmpty()) {
                return;
            }
            launch.waitsFor(asked.get());
            launch.work = launch.directory.work().resolve(asked.get());
            if (launch.image.isEmpty()
                    || !node.containers()
                            .hasFolder(launch.order, launch.image.get(), launch.work)) {
                new StartFolder(launch.directory, node.enclosure(), launch.user)
                        .require(asked.get());
            }
        }
    }

    /// Shows a worker where it leaves its outputs.
    record Outputs(Directories directories) implements LaunchStep {
        @Override
        public String name() {
            return "its output folder";
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            Order.StartWorker order = launch.order;
            WorkerDirectory directory = launch.directory;
            Path own = directories.outputs(order);
            launch.waitsFor(own);
            directories.deletions().explain(own).ifPresent(directory::explain);
            launch.variables.put("STOKER_OUTPUT_DIR", directories.create(own).toString());
            ResultRules results = order.spec().results();
            OutputPromise.of(results, own, launch.rank(), RolePrograms.leadRank(launch.job()))
                    .write(directory);
            new BesideCode(directory)
                    .note(
                            PartFolder.of(directories, order),
                            launch.rank(),
                            ResultSteps.keepsOwnFiles(launch));
            EndedFolders.note(directories, order.jobId(), order.spec());
            if (directories.keepMillis(results.keepMillis()) < results.keepMillis()) {
                directory.explain(
                        "keepOutputs: this node keeps outputs for at most %.1f days (nodeOutputKeepMax); copy them with `stoker cp` before then"
                                .formatted(directories.maxKeepMillis() / 86_400_000.0));
            }
            Optional<ArrayTask> task = order.spec().task();
            if (task.isPresent()) {
                EndedFolders.note(directories, task.get().arrayId(), order.spec());
            }
        }
    }
}
