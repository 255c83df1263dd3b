package io.stoker.agent.start;

import io.stoker.agent.files.WrittenFiles;
import io.stoker.agent.launch.BatchScript;
import io.stoker.agent.launch.CallerShell;
import io.stoker.agent.launch.OutputFile;
import io.stoker.agent.launch.RankStarter;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.logs.LogFile;
import io.stoker.agent.pipe.LogPipes;
import io.stoker.agent.result.PartFolder;
import io.stoker.agent.sandbox.ApiFiles;
import io.stoker.agent.sandbox.ApiToken;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.PrivateText;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.Secrets;
import io.stoker.agent.sandbox.WindowsScripts;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.setup.UnusableKey;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.EndedFolders;
import io.stoker.agent.workdir.MemoryKillNote;
import io.stoker.agent.workdir.OutputCopy;
import io.stoker.agent.workdir.PythonPackage;
import io.stoker.agent.workdir.ResultSync;
import io.stoker.agent.workdir.StartMarker;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.ExitCodes;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.gang.MpiJob;
import io.stoker.model.route.EngineKey;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// The steps that make the command and its variables.
final class ProgramSteps {

    private ProgramSteps() {}

    record Environment(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return "its checkpoint";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            launch.waitsFor(launch.order.recovery().path());
            Path tools = node.directories().tools();
            var places =
                    new WorkerEnvironment.Places(
                            launch.directory.path(),
                            launch.checkpoints,
                            resumeFrom(launch, node.directories()),
                            launch.checkpointIntervalMillis(),
                            tools);
            launch.variables =
                    node.environment().of(launch.order, places, System.currentTimeMillis());
            launch.ranks = node.environment().ranks(launch.order);
            ApiToken.settle(launch.variables, launch.directory.temporary());
            new ApiFiles(tools).addTo(launch.variables);
            new Secrets(node.directories().secrets()).settle(launch.variables, launch.job().user());
        }
    }

    /// Writes a job's shell text or batch script, and refuses a script that was saved on Windows.
    record Scripts(Enclosure enclosure) implements LaunchStep {
        @Override
        public String name() {
            return JobFolderSteps.WORKDIR;
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            WorkerDirectory directory = launch.directory;
            launch.waitsFor(launch.work);
            Path text = directory.path().resolve(PrivateText.FILE);
            hideEngineKey(launch);
            Workload workload = launch.job().workload();
            if (MpiJob.is(launch.job()) && workload instanceof Workload.Script script) {
                // These arguments are the command that `srun` starts on every worker.
                PrivateText tasks = PrivateText.onEachWorker(script.arguments());
                tasks.write(text, launch.user);
                workload = new Workload.Script(script.text(), tasks.argv());
            }
            if (launch.isBatch()) {
                Files.createDirectories(directory.asks());
                launch.command =
                        WorkerCommand.of(
                                BatchScript.command(
                                        launch.place(),
                                        workload,
                                        launch.command.words(),
                                        directory.path()));
                if (launch.user.isPresent()) {
                    launch.user.get().own(directory.asks());
                    if (Files.exists(BatchScript.file(directory.path()))) {
                        launch.user.get().own(BatchScript.file(directory.path()));
                    }
                }
            }
            if (!launch.isBatch() || launch.place() == 0) {
                PrivateText own = PrivateText.of(launch.command.words(), text);
                own.write(text, launch.user);
                launch.command = WorkerCommand.of(own.argv());
            }
            if (launch.unpacked) {
                WrittenFiles.begin(directory);
            }
            WindowsScripts.requireNone(
                    launch.job(), launch.work, enclosure, launch.user, launch::waitsFor);
        }

        private static void hideEngineKey(Launch launch) throws IOException {
            if (!launch.job().labels().containsKey(EngineKey.LABEL)) {
                return;
            }
            Path file = launch.directory.path().resolve("engine-key.yaml");
            Optional<EngineKey.InFile> moved =
                    EngineKey.inFile(launch.job(), launch.command.words(), file.toString());
            if (moved.isPresent()) {
                List<String> words = moved.get().words();
                new PrivateText(words, Optional.of(moved.get().text())).write(file, launch.user);
                launch.command = WorkerCommand.of(words);
            }
        }
    }

    record Setup(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return "the files of its setup";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            launch.waitsFor(launch.variables.getOrDefault("HOME", ""));
            Optional<Path> downloads =
                    node.setups().openDownloads(launch.job(), launch.directory, launch.variables);
            Optional<Path> entry =
                    SetupCommand.of(launch.job()).isEmpty() ? Optional.empty() : open(launch);
            launch.caches = Stream.concat(downloads.stream(), entry.stream()).toList();
            if (launch.user.isEmpty()) {
                return;
            }
            if (downloads.isPresent()) {
                launch.user.get().own(downloads.get());
            }
            if (entry.isPresent()) {
                if (Files.exists(entry.get().resolve("files"))) {
                    launch.user.get().inherit(entry.get());
                }
                launch.user.get().own(entry.get());
            }
        }

        private Optional<Path> open(Launch launch) throws IOException, Program.NotRunnable {
            var progress = new AtomicLong();
            launch.start.step(name(), launch.work, 0, progress::get);
            var start =
                    new SetupCache.Start(
                            launch.job(),
                            launch.directory,
                            launch.work,
                            launch.image.map(one -> one.root().toString()).orElse(""),
                            node.environment().ofNode(),
                            launch.ranks.isEmpty()
                                    ? Set.of()
                                    : launch.ranks.firstEntry().getValue().keySet(),
                            progress::incrementAndGet);
            try {
                return node.setups().open(start, launch.variables);
            } catch (UnusableKey ofJob) {
                throw new Program.NotRunnable(126, String.valueOf(ofJob.getMessage()));
            }
        }
    }

    record Executable(Directories directories) implements LaunchStep {
        @Override
        public String name() {
            return WrapperWait.PROGRAM;
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            List<String> argv = launch.command.words();
            if (launch.image.isEmpty()) {
                PythonPackage.addTo(launch.variables, directories.tools());
                SetupCache.addToPath(launch.directory, launch.variables);
                String searchPath = launch.variables.getOrDefault("PATH", "");
                String name = argv.getFirst();
                launch.waitsFor(name.contains("/") ? name : name + " on the PATH " + searchPath);
                argv = Program.resolve(launch.user, argv, launch.work, searchPath);
            }
            launch.executable = argv.getFirst();
            launch.command = WorkerCommand.of(argv);
            if (launch.hasShell()) {
                launch.command = CallerShell.withFunctions(launch.command, launch.variables);
                launch.command = launch.command.after(new StartMarker(launch.directory).set());
            }
            if (launch.isBatch() && launch.place() == 0) {
                launch.command =
                        launch.command
                                .after(BatchScript.TASK)
                                .wrapped(launch.scriptContainer.hold());
            }
        }
    }

    record Ranks() implements LaunchStep {
        @Override
        public String name() {
            return "its ranks";
        }

        @Override
        public void setUp(Launch launch) {
            if (launch.ranks.isEmpty()) {
                return;
            }
            JobSpec job = launch.job();
            ExitCodes codes = job.retries().exitCodes();
            var manner =
                    new RankStarter.Manner(
                            launch.directory.temporary().resolve(".ranks"),
                            launch.directory.stopFile(),
                            job.failures().killsOnBadExit() ? job.stop().graceMillis() : -1,
                            Stream.concat(codes.requeue().stream(), codes.hold().stream()).toList(),
                            RankStarter.Lines.DIRECT);
            launch.command = launch.command.after(RankStarter.fragment(manner, launch.ranks));
        }
    }

    record Output(String node, Directories directories) implements LaunchStep {
        @Override
        public String name() {
            return "its output file";
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            List<Path> files =
                    OutputFile.files(launch.order, node).stream()
                            .map(launch.work::resolve)
                            .toList();
            if (!files.isEmpty()) {
                copy(launch, files.size() == 1);
            }
            List<Path> chosen = new ArrayList<>(files);
            List<Path> results = new ArrayList<>();
            (launch.sharedCheckpoints().isEmpty() ? results : chosen).add(launch.checkpoints);
            results.add(directories.outputs(launch.order));
            results.add(PartFolder.of(directories, launch.order).beside(launch.rank()));
            new ResultSync(launch.directory)
                    .note(
                            chosen,
                            results,
                            EndedFolders.keepNotes(
                                    directories, launch.order.jobId(), launch.job()));
            if (launch.job().failures().ignoresMemoryKills()) {
                MemoryKillNote.ignore(launch.directory);
            }
            if (files.isEmpty() || launch.image.isPresent()) {
                return;
            }
            for (Path file : files) {
                launch.probe(file);
            }
            new OutputCopy(launch.directory).goesTo(files.getLast());
        }

        /// A program that follows a log would repeat its text whenever the log shrinks.
        private void copy(Launch launch, boolean oneFile) throws IOException {
            Optional<Path> flushed = Optional.empty();
            if (oneFile && new LogFile(launch.directory.path()).keepsOffsets()) {
                var pipes = new LogPipes(launch.directory);
                pipes.createFlushed();
                flushed = Optional.of(pipes.flushed());
            }
            launch.command =
                    OutputFile.copier(launch.order, node, launch.directory.log(), flushed)
                            .map(launch.command::after)
                            .orElse(launch.command);
        }
    }

    /// Runs in front of [Output], whose file gets the mode too.
    record Umask() implements LaunchStep {
        @Override
        public String name() {
            return "its umask";
        }

        @Override
        public void setUp(Launch launch) {
            if (launch.isBatch() && launch.hasShell()) {
                launch.command = CallerShell.withUmask(launch.command, launch.variables);
            }
        }
    }

    /// The controller's record says what to go on from, not what happens to lie here. Where nodes
    /// keep checkpoints, its newest may have been lost with its node.
    private static String resumeFrom(Launch launch, Directories directories) throws IOException {
        Order.StartWorker order = launch.order;
        Optional<Restored> restored = launch.restored;
        WorkerDirectory directory = launch.directory;
        Order.Recovery newest = order.recovery();
        String step = newest.step() < 0 ? "" : " of step " + newest.step();
        if (restored.isPresent()) {
            if (restored.get().step() < newest.step() && !order.joinsSurvivors()) {
                directory.explain(
                        "its checkpoint%s was lost with node %s; it goes on from step %d"
                                .formatted(step, newest.node(), restored.get().step()));
            }
            return restored.get().path().toString();
        }
        if (newest.path().isEmpty() || directory.files().exists(Path.of(newest.path()))) {
            return newest.path();
        }

        String why =
                order.spec().checkpoint().path().isEmpty()
                        ? "its checkpoint%s was lost with node %s before another had a copy; it starts anew"
                                .formatted(step, newest.node())
                        : "its checkpoint%s is %s on node %s, which this node does not see; it starts anew. Save where all nodes can read"
                                .formatted(step, newest.path(), newest.node());
        directory.explain(
                directories
                        .deletions()
                        .explainCheckpoints(order.jobId())
                        .map(deleted -> deleted + "; it starts anew")
                        .orElse(why));
        return "";
    }
}
