package io.stoker.agent.process;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.container.Image;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.device.NodeDevices;
import io.stoker.agent.device.WorkerGpus;
import io.stoker.agent.files.NodeUploads;
import io.stoker.agent.files.WrittenFiles;
import io.stoker.agent.launch.BatchScript;
import io.stoker.agent.launch.HostFile;
import io.stoker.agent.launch.LongVariables;
import io.stoker.agent.launch.MasterPort;
import io.stoker.agent.launch.MpiLaunchers;
import io.stoker.agent.launch.OutputFile;
import io.stoker.agent.launch.RankStarter;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.probe.ReplicaProbes;
import io.stoker.agent.sandbox.ApiFiles;
import io.stoker.agent.sandbox.ApiToken;
import io.stoker.agent.sandbox.BatchContainers;
import io.stoker.agent.sandbox.BatchContainers.Wrappers;
import io.stoker.agent.sandbox.ChosenFolders;
import io.stoker.agent.sandbox.ContainerFolders;
import io.stoker.agent.sandbox.ContainerLaunch;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.Handover;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.ScriptWarnings;
import io.stoker.agent.sandbox.Secrets;
import io.stoker.agent.sandbox.Shim;
import io.stoker.agent.sandbox.ShortTmp;
import io.stoker.agent.sandbox.StartFolder;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.DiskNote;
import io.stoker.agent.workdir.EndedFolders;
import io.stoker.agent.workdir.GangFile;
import io.stoker.agent.workdir.MapProgram;
import io.stoker.agent.workdir.NoticeFile;
import io.stoker.agent.workdir.OutputPromise;
import io.stoker.agent.workdir.PythonPackage;
import io.stoker.agent.workdir.StartMarker;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Allocation;
import io.stoker.model.ArrayTask;
import io.stoker.model.CheckpointInterval;
import io.stoker.model.ExitCodes;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Order;
import io.stoker.model.ResultRules;
import io.stoker.model.WorkerRetries;
import io.stoker.model.Workload;
import io.stoker.model.feature.JobFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Turns an order into a process: its directory, environment, program and control groups, and the
/// shim that leads it.
///
/// @param bootId this boot of the machine
record WorkerLaunch(
        Directories directories,
        GangFile gangs,
        WorkerEnvironment environment,
        Cgroups cgroups,
        NodeDevices devices,
        Enclosure enclosure,
        ContainerLaunch containers,
        BatchContainers batchContainers,
        ReplicaProbes probes,
        Attachments attachments,
        NodeUploads uploads,
        SetupCache setups,
        String bootId) {

    private static final String OWN_FILES = "its files on this node";

    /// Lets the commands that look up an account or an image reach their own timeouts.
    private static final long LOOKUP_MILLIS = 30_000;

    /// Starts a worker.
    ///
    /// @param restored the checkpoint that was put back for it, if there is one
    /// @throws Program.NotRunnable when its job file asks for what this node cannot run
    /// @throws MasterPort.Taken when its gang cannot meet where it was told to
    LiveWorker start(PendingStart start, Order.StartWorker ordered, Optional<Restored> restored)
            throws IOException, Program.NotRunnable, MasterPort.Taken {
        WorkerKey key = start.key();

        Order.StartWorker order =
                MpiLaunchers.asBatch(
                        MasterPort.settle(ordered),
                        WorkerEnvironment.argv(ordered.spec().workload()));
        if (order.gang() != ordered.gang()) {
            gangs.set(key, order.gang());
        }
        WorkerDirectory directory = WorkerDirectory.of(directories.workers(), key);
        start.step(OWN_FILES, directory.path());
        if (restored.filter(one -> one.path().startsWith(directory.resumed())).isEmpty()) {
            directory.deleteLeftover();
        }
        Allocation holds = order.allocation();
        WorkerDirectory.Spec spec = storedSpec(order);
        directory.create(spec);
        directory.user(order.spec().user());
        new ShortTmp(directory).create(order);
        DiskNote.of(directory).begin(holds.scratchMib());
        long intervalMillis =
                CheckpointInterval.advise(
                        order.recovery().saveMillis(), order.recovery().failureMillis());
        NoticeFile.advise(directory, intervalMillis);
        gangs.know(key, order.gang());
        gangs.write(key);
        start.step("the name service", order.spec().user(), LOOKUP_MILLIS);
        Optional<JobUser> user =
                enclosure.assignUser(directory, order.spec().user(), devices.groups(holds));
        start.step("its workdir", spec.workingDirectory());
        var startFolder = new StartFolder(directory, enclosure, user);
        JobSpec settled = startFolder.settle(order.spec());
        if (settled != order.spec()) {
            order = order.withSpec(settled);
            spec = storedSpec(order);
            directory.create(spec);
        }
        containers.requireMounts(
                order.spec(), enclosure, user, source -> start.step("a mount", source));
        Optional<ChosenFolders> chosen = user.map(one -> new ChosenFolders(one, enclosure));
        start.step(
                "its checkpoint folder",
                directories.checkpoints(order.jobId(), spec.checkpoints()));
        directories
                .deletions()
                .explain(directories.checkpoints(order.jobId(), spec.checkpoints()))
                .ifPresent(directory::explain);
        Path checkpoints = checkpointFolder(order.jobId(), spec.checkpoints(), chosen);
        boolean contained = !order.spec().launch().image().isEmpty();
        start.step("its image", order.spec().launch().image(), LOOKUP_MILLIS);
        Optional<Image> image =
                contained
                        ? Optional.of(containers.image(order, user.isPresent()))
                        : Optional.empty();
        var unpacked = new AtomicLong();
        start.step("its upload to be unpacked", directory.work(), 0, unpacked::get);
        uploads.unpack(order.spec(), directory, user, unpacked::incrementAndGet);
        start.step("its workdir", spec.workingDirectory());
        Path work = workingDirectory(order, directory, image, startFolder);
        start.step("its checkpoint", order.recovery().path());
        SortedMap<String, String> variables =
                environment.of(
                        order,
                        new WorkerEnvironment.Places(
                                directory.path(),
                                checkpoints,
                                resumeFrom(order, restored, directory),
                                intervalMillis,
                                directories.tools()),
                        System.currentTimeMillis());
        ApiToken.settle(variables, directory.temporary());
        new ApiFiles(directories.tools()).addTo(variables);
        new Secrets(directories.secrets()).settle(variables, order.spec().user());
        outputs(start, order, directory, variables);
        HostFile.write(order, directory.path(), variables);
        for (String name : LongVariables.moveToFiles(variables, directory.path())) {
            directory.explain(
                    "%1$s is too long for Linux; read the file in %1$s_FILE".formatted(name));
        }
        start.step("its GPUs", "");
        attachments.prepare(key, order, directory, variables);
        WorkerGpus gpus = devices.prepare(key, order, variables);
        enclosure
                .shm()
                .prepare(
                        order,
                        directory,
                        variables,
                        List.of(directory.path(), work, checkpoints, directories.outputs()));
        List<String> program =
                MapProgram.withListIn(
                        directory.temporary().resolve("map-inputs"),
                        probes.prepare(
                                key,
                                order,
                                directory.path(),
                                variables,
                                WorkerEnvironment.argv(order.spec().workload())));
        if (user.isPresent()) {
            boolean many = restored.isPresent() || unpacked.get() > 0;
            start.step(OWN_FILES, directory.path(), many ? JobUser.CHOWN_TIMEOUT.toMillis() : 0);
            hand(user.get(), order, directory, checkpoints);
            start.step("its home directory", user.get().account().home());
            user.get().name(variables, order.spec().environment(), directory.work());
        }
        if (order.spec().launch().launcher() == LaunchRules.Launcher.BATCH) {
            Files.createDirectories(directory.asks());
            int place = order.gang().placeOf(order.allocation().rank());
            program =
                    BatchScript.command(place, order.spec().workload(), program, directory.path());
            if (user.isPresent()) {
                user.get().own(directory.asks());
                if (Files.exists(BatchScript.file(directory.path()))) {
                    user.get().own(BatchScript.file(directory.path()));
                }
            }
        }
        if (unpacked.get() > 0) {
            WrittenFiles.begin(directory);
        }
        start.step("its workdir", work);
        new ScriptWarnings(directory, enclosure, user).write(order.spec(), work);
        SortedMap<Integer, SortedMap<String, String>> ranks = environment.ranks(order);
        Optional<Path> setup =
                setups.open(
                        order.spec(),
                        directory,
                        work,
                        image.map(one -> one.root().toString()).orElse(""),
                        variables,
                        ranks.isEmpty() ? Set.of() : ranks.firstEntry().getValue().keySet());
        if (setup.isPresent() && user.isPresent()) {
            user.get().own(setup.get());
        }
        Wrappers wrappers =
                batchContainers.prepareScript(key, order, directory, user, variables, work);
        // Where only steps have containers, the first step runs `setup` in its own.
        if (wrappers != Wrappers.NONE || !JobFeature.SCRIPT_CONTAINER.usedBy(order.spec())) {
            program = SetupCache.command(directory, program);
        }
        program = wrappers.enter().apply(program);
        List<String> argv = program;
        if (!contained) {
            enclosure.requireVisible("checkpoint.path", checkpoints, user);
            // Without a user it is entered before the mount, and stays usable.
            if (user.isPresent()) {
                enclosure.requireVisible("workdir", work, user);
            }
            PythonPackage.addTo(variables, directories.tools());
            SetupCache.addToPath(directory, variables);
            String searchPath = variables.getOrDefault("PATH", "");
            String name = program.getFirst();
            start.step(
                    "its program", name.contains("/") ? name : name + " on the PATH " + searchPath);
            argv = Program.resolve(user, program, work, searchPath);
        }
        String executable = argv.getFirst();
        if (image.map(Image::hasShell).orElse(true)) {
            argv = new StartMarker(directory).set(argv);
        }
        if (order.spec().launch().launcher() == LaunchRules.Launcher.BATCH
                && order.gang().placeOf(order.allocation().rank()) == 0) {
            argv = wrappers.hold().apply(BatchScript.asTask(argv));
        }
        if (!ranks.isEmpty()) {
            argv = RankStarter.command(manner(order.spec(), directory), ranks, argv);
        }
        argv = OutputFile.command(order, environment.nodeName(), directory.log(), argv);
        ContainerFolders folders = new ContainerFolders(chosen);
        if (image.isPresent()) {
            work =
                    folders.add(
                            order,
                            directories,
                            directory,
                            containers.hasFolder(order, image.get(), work),
                            work,
                            checkpoints,
                            variables);
        }
        StartSteps.beforeSpawn(
                start,
                directory,
                order.spec().launch().image(),
                OutputFile.files(order, environment.nodeName()).stream()
                        .map(work::resolve)
                        .toList(),
                executable);
        Cell cell = createCell(key, order);
        devices.enforce(key, gpus);
        SortedMap<String, String> outside = variables;
        if (image.isPresent()) {
            outside =
                    new TreeMap<>(
                            Map.of("PATH", containers.searchPath(), WorkerProcesses.ENGINE, "1"));
            argv =
                    containers.command(
                            order,
                            directory,
                            image.get(),
                            argv,
                            variables,
                            work,
                            folders,
                            cell,
                            gpus);
            argv = cell.keepingContainer(argv);
        } else if (user.isPresent()) {
            outside = Handover.carrying(variables);
            argv = enclosure.confine(directory, Handover.command(work, argv));
        } else {
            argv = enclosure.confine(directory, argv);
        }
        // By this the guard of the lease knows them.
        outside.put("STOKER_NOTIFY", directory.notifications().toString());
        long latestUptimeMillis = GuardTable.uptimeMillis() + start.commit();
        Spawn.Child child =
                enclosure.start(
                        Shim.startingBy(
                                latestUptimeMillis,
                                enclosure.command(
                                        directory.path(),
                                        spec.memoryMib(),
                                        cell.joins(),
                                        wrappers.export().apply(argv))),
                        outside,
                        contained || user.isPresent() ? Path.of("/") : work,
                        attachments.input(key, order, directory),
                        directory.log());

        ProcessStat shim =
                ProcessStat.of(child.pid()).orElse(new ProcessStat(child.pid(), 0, 'X', 0, 0));
        return new LiveWorker(directory, spec, cell, shim, Optional.of(child));
    }

    Cell createCell(WorkerKey key, Order.StartWorker order) throws IOException {
        return cgroups.create(
                key.directoryName(),
                enclosure.limits(order).withNetworkMbps(order.allocation().networkMbps()));
    }

    private WorkerDirectory.Spec storedSpec(Order.StartWorker order) {
        return new WorkerDirectory.Spec(
                bootId,
                order.allocation().memoryMib(),
                order.spec().stop().checkpointSignal(),
                order.spec().workingDirectory().orElse(""),
                order.recovery().failureMillis(),
                silenceMillis(order.spec()),
                sharedCheckpoints(order),
                order.spec().logs().keepMillis(),
                order.spec().logs().progressPattern());
    }

    /// A path of the job's own that cannot be made is its fault: it would be tried without end
    /// else.
    private Path checkpointFolder(long jobId, String shared, Optional<ChosenFolders> chosen)
            throws IOException, Program.NotRunnable {
        if (chosen.isPresent() && !shared.isEmpty()) {
            return chosen.get().make(Path.of(shared));
        }
        try {
            return directories.create(directories.checkpoints(jobId, shared));
        } catch (IOException impossible) {
            if (shared.isEmpty()) {
                throw impossible;
            }
            throw new Program.NotRunnable(
                    126,
                    "checkpoint.path: expected a folder that every node can make, but this one cannot: "
                            + impossible.getMessage());
        }
    }

    /// What others share belongs to whom it belongs.
    private void hand(
            JobUser user, Order.StartWorker order, WorkerDirectory directory, Path checkpoints)
            throws IOException {
        List<Path> others =
                new ArrayList<>(List.of(directories.outputs(order.jobId(), order.spec())));
        if (order.spec().checkpoint().path().isEmpty()) {
            others.add(checkpoints);
        }
        user.take(directory, others);
    }

    /// A path may name the job, so that several can save below one directory.
    private static String sharedCheckpoints(Order.StartWorker order) {
        return order.spec()
                .checkpoint()
                .path()
                .replace("${STOKER_JOB_ID}", Long.toString(order.jobId()))
                .replace("${STOKER_JOB_NAME}", order.spec().name());
    }

    /// Shows a worker where it leaves its outputs, and where the jobs before it left theirs.
    void outputs(
            PendingStart start,
            Order.StartWorker order,
            WorkerDirectory directory,
            SortedMap<String, String> variables)
            throws IOException {
        Path own = directories.outputs(order.jobId(), order.spec());
        start.step("its output folder", own);
        directories.deletions().explain(own).ifPresent(directory::explain);
        variables.put("STOKER_OUTPUT_DIR", directories.create(own).toString());
        ResultRules results = order.spec().results();
        int rank = order.gang().rankOf(order.allocation().rank());
        OutputPromise.of(results, own, rank).write(directory);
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
        List<Path> inputs = order.spec().inputs().stream().map(directories::outputs).toList();
        if (inputs.isEmpty()) {
            return;
        }
        variables.put("STOKER_INPUT_DIR", inputs.getFirst().toString());
        variables.put(
                "STOKER_INPUT_DIRS",
                inputs.stream().map(Path::toString).collect(Collectors.joining(":")));
        // A script from Slurm depends on other jobs without reading their outputs.
        boolean reads =
                !(order.spec().workload() instanceof Workload.Script script)
                        || !order.spec().environment().containsKey("SLURM_SUBMIT_DIR")
                        || script.text().contains("STOKER_INPUT_DIR");
        for (Path input : inputs) {
            start.step("an input", input);
            if (reads && !Files.isDirectory(input)) {
                directory.explain(
                        directories
                                .deletions()
                                .explain(input)
                                .map(why -> "job %s: %s".formatted(input.getFileName(), why))
                                .orElse(
                                        "job %s ran on another node, and its outputs are not seen here; give all nodes the same nodeOutputs on a shared file system"
                                                .formatted(input.getFileName())));
            }
        }
    }

    /// After a replacement the leader ends a gang that is silent for `joinTimeout`.
    private static long silenceMillis(JobSpec spec) {
        long hangMillis = spec.failures().hangMillis();
        return hangMillis > 0
                ? hangMillis
                : WorkerRetries.of(spec).map(WorkerRetries::joinMillis).orElse(0L);
    }

    private static RankStarter.Manner manner(JobSpec spec, WorkerDirectory directory) {
        ExitCodes codes = spec.retries().exitCodes();
        return new RankStarter.Manner(
                directory.temporary().resolve(".ranks"),
                directory.stopFile(),
                spec.failures().killsOnBadExit() ? spec.stop().graceMillis() : -1,
                Stream.concat(codes.requeue().stream(), codes.hold().stream()).toList(),
                RankStarter.Lines.DIRECT);
    }

    private Path workingDirectory(
            Order.StartWorker order,
            WorkerDirectory directory,
            Optional<Image> image,
            StartFolder startFolder)
            throws IOException, Program.NotRunnable {
        Optional<String> asked = order.spec().workingDirectory();
        if (asked.isEmpty()) {
            return directory.work();
        }
        Path path = directory.work().resolve(asked.get());
        if (image.isPresent() && containers.hasFolder(order, image.get(), path)) {
            return path;
        }
        startFolder.require(asked.get());
        return path;
    }

    /// The controller's record says what to go on from, not what happens to lie here. Where nodes
    /// keep checkpoints, its newest may have been lost with its node.
    private String resumeFrom(
            Order.StartWorker order, Optional<Restored> restored, WorkerDirectory directory)
            throws IOException {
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
