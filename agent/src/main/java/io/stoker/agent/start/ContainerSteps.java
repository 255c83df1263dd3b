package io.stoker.agent.start;

import io.stoker.agent.container.Engine;
import io.stoker.agent.container.RootlessContainer;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.ApptainerMounts;
import io.stoker.agent.launch.CallerShell;
import io.stoker.agent.sandbox.BatchContainers;
import io.stoker.agent.sandbox.BatchContainers.Wrappers;
import io.stoker.agent.sandbox.ContainerFolders;
import io.stoker.agent.sandbox.ContainerLaunch;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.feature.JobFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The steps for a job's `image`, and for the container of a batch script.
final class ContainerSteps {

    private ContainerSteps() {}

    record Mounts(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return "a mount";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            node.containers()
                    .requireMounts(launch.job(), node.enclosure(), launch.user, launch::waitsFor);
        }
    }

    record ImageLookup(ContainerLaunch containers) implements LaunchStep {
        @Override
        public String name() {
            return "its image";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            String name = launch.job().launch().image();
            if (!name.isEmpty()) {
                launch.waitsFor(name, UserSteps.LOOKUP_MILLIS);
                launch.image = Optional.of(containers.image(launch.order, launch.user.isPresent()));
            }
        }
    }

    /// Any program may call Apptainer, unless it is in a container already.
    record Apptainer(Path tools) implements LaunchStep {
        @Override
        public String name() {
            return "its variables";
        }

        @Override
        public void setUp(Launch launch) {
            if (launch.image.isEmpty()) {
                List<Path> folders = new ArrayList<>(launch.caches);
                folders.add(tools);
                // A job may have thousands of inputs, in few folders.
                launch.inputs.forEach(input -> folders.add(input.resolveSibling("")));
                ApptainerMounts.addTo(launch.variables, launch.directory.path(), folders);
            }
        }
    }

    record ScriptContainer(BatchContainers containers) implements LaunchStep {
        @Override
        public String name() {
            return "a file of its container";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            Wrappers wrappers =
                    containers.prepareScript(
                            launch.key,
                            launch.order,
                            launch.directory,
                            launch.user,
                            launch.variables,
                            launch.work);
            // The shells of a container and of `setup` would drop the functions.
            if (wrappers != Wrappers.NONE || SetupCache.isUsed(launch.directory)) {
                launch.command = CallerShell.withFunctions(launch.command, launch.variables);
            }
            // Where only steps have containers, the first step runs `setup` in its own.
            if (wrappers != Wrappers.NONE || !JobFeature.SCRIPT_CONTAINER.usedBy(launch.job())) {
                launch.command =
                        launch.command.wrapped(argv -> SetupCache.command(launch.directory, argv));
            }
            launch.scriptContainer = wrappers;
            launch.command = launch.command.wrapped(wrappers.enter());
            for (Path source : RootlessContainer.sources(launch.directory.path())) {
                launch.probe(source);
            }
        }

        @Override
        public void cleanUp(WorkerKey key, WorkerDirectory worker) {
            containers.release(key, worker);
        }
    }

    /// Chooses the node's folders that a container gets.
    record Folders(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return JobFolderSteps.WORKDIR;
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            if (launch.image.isEmpty()) {
                return;
            }
            launch.waitsFor(launch.work);
            var folders = new ContainerFolders(launch.chosen, launch.inputs);
            launch.work =
                    folders.add(
                            launch.order,
                            node.directories(),
                            launch.directory,
                            node.containers()
                                    .hasFolder(launch.order, launch.image.get(), launch.work),
                            launch.work,
                            launch.checkpoints,
                            launch.variables);
            launch.containerFolders = folders;
        }
    }

    /// The job's own variables are in the description of its container.
    static SortedMap<String, String> engineVariables(ContainerLaunch containers) {
        return new TreeMap<>(Map.of("PATH", containers.searchPath(), Engine.VARIABLE, "1"));
    }

    static List<String> engineCommand(ContainerLaunch containers, Launch launch)
            throws IOException, Program.NotRunnable {
        return launch.cell.keepingContainer(
                containers.command(
                        launch.order,
                        launch.directory,
                        launch.image.orElseThrow(),
                        launch.command,
                        launch.variables,
                        launch.work,
                        Objects.requireNonNull(launch.containerFolders),
                        launch.cell,
                        launch.gpus()));
    }
}
