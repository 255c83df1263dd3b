package io.stoker.agent.sandbox;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.container.Container;
import io.stoker.agent.container.Container.Mount;
import io.stoker.agent.container.ContainerEdits;
import io.stoker.agent.container.DriverScript;
import io.stoker.agent.container.Engine;
import io.stoker.agent.container.Image;
import io.stoker.agent.device.ContainerDevices;
import io.stoker.agent.device.DriverFiles;
import io.stoker.agent.device.NodeMounts;
import io.stoker.agent.device.WorkerGpus;
import io.stoker.agent.launch.OwnName;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.PythonPackage;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.BindMount;
import io.stoker.model.feature.ScriptImage;
import io.stoker.model.files.JobFiles;
import io.stoker.model.interactive.Streams;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Puts a worker's program into a container. It finds there what it finds outside, under the same
/// names: its own folder, its checkpoints, outputs and GPUs, the programs that speak to the agent,
/// and the node's network.
///
/// @param engine what makes containers here
/// @param images root file systems by name
/// @param searchPath the agent's own `PATH`
/// @param node what every container gets
public record ContainerLaunch(Engine engine, Path images, String searchPath, NodeMounts node) {

    /// Variables that name places of the node, which the image does not have.
    private static final List<String> OF_THE_NODE =
            List.of("LD_LIBRARY_PATH", "SHELL", "SSL_CERT_DIR", "SSL_CERT_FILE", "CUDA_HOME");

    /// Where a container finds a control group, by a file that only such a group has.
    private static final Map<String, String> LIMIT_FILES =
            Map.of(
                    "cgroup.controllers",
                    "",
                    "memory.limit_in_bytes",
                    "memory",
                    "cpu.cfs_quota_us",
                    "cpu");

    static final List<Path> NETWORK_FILES =
            List.of(
                    OwnName.HOSTS,
                    Path.of("/etc/resolv.conf"),
                    Path.of("/etc/hostname"),
                    Path.of("/etc/nccl.conf"));

    /// A container ends with its first process. During a stop this one waits for the others: in the
    /// container's process namespace, `kill -0 -1` succeeds while any of them exists.
    private static final String INIT =
            """
            _stopped=$1 _timed_out=$2; shift 2
            trap : TERM
            (exec "$@"); code=$?
            if [ -e "$_stopped" ] || [ -e "$_timed_out" ]; then
              while kill -0 -1; do sleep 0.05 || sleep 1; done 2>/dev/null
            fi
            exit "$code"
            """;

    /// runc copies each stream through a pipe of its own, so lines could pass each other.
    private static final String ONE_STREAM = "exec 2>&1\n";

    /// {@return the image that a job asks for}
    public Image image(Order.StartWorker order, boolean asAnotherUser)
            throws IOException, Program.NotRunnable {
        if (!engine.works()) {
            throw new Program.NotRunnable(126, "image: " + engine.missing());
        }
        try {
            return Image.find(order.spec().launch().image(), images, searchPath, asAnotherUser);
        } catch (Image.Missing missing) {
            throw new Program.NotRunnable(126, String.valueOf(missing.getMessage()));
        }
    }

    /// {@return whether a container has a folder without the node's of that name}
    public boolean hasFolder(Order.StartWorker order, Image image, Path folder) {
        return image.hasFolder(folder) && !isSubmissionFolder(order.spec(), folder)
                || Stream.concat(
                                node.configured().stream(),
                                BindMount.of(order.spec().environment()).stream())
                        .anyMatch(one ->
                                !one.source().equals(one.target())
                                        && folder.startsWith(one.target()));
    }

    /// It holds the user's code and must keep what the job writes, also where images have that
    /// name, as with `/workspace`. A container cannot give up its `/` or its `/tmp`.
    private static boolean isSubmissionFolder(JobSpec job, Path folder) {
        return job.labels().containsKey(JobFiles.RELATIVE_WORKDIR)
                && !List.of(Path.of("/"), Path.of("/tmp")).contains(folder);
    }

    /// Gives a clear reason early. The rights are enforced when the container is made.
    ///
    /// @param next hears each source before it is touched
    public void requireMounts(
            JobSpec job, Enclosure enclosure, Optional<JobUser> user, Consumer<String> next)
            throws IOException, Program.NotRunnable {
        if (ScriptImage.of(job).isEmpty()) {
            return;
        }
        String readable = "test -r \"$1\" && { test -f \"$1\" || cd \"$1\"; }";
        for (BindMount one : node.configured()) {
            next.accept(one.source());
            if (!ChosenFolders.succeeds(
                    enclosure, Optional.empty(), readable, Path.of(one.source()))) {
                throw new IOException(
                        "nodeMounts: the agent can read no file or folder '%s'; create it, or remove the entry"
                                .formatted(one.source()));
            }
        }
        for (BindMount one : BindMount.of(job.environment())) {
            next.accept(one.source());
            if (!ChosenFolders.succeeds(enclosure, user, readable, Path.of(one.source()))) {
                throw new Program.NotRunnable(
                        126,
                        "mounts: this node has no file or folder '%s' that %s may read; create it, allow it, or name another"
                                .formatted(
                                        one.source(),
                                        user.map(who -> "user '" + who.name() + "'")
                                                .orElse("the agent")));
            }
        }
    }

    /// {@return the container of a worker, whether there is one or not}
    public static Container of(WorkerDirectory directory) {
        String path = directory.path().toString();
        return new Container(
                directory.container(),
                "stoker-%08x-%s".formatted(path.hashCode(), directory.path().getFileName()));
    }

    /// {@return the command that runs `argv` in a container}
    ///
    /// @param variables the worker's; those that name places of the node are replaced
    /// @param work where it starts
    /// @param folders what it finds beside its own
    public List<String> command(
            Order.StartWorker order,
            WorkerDirectory directory,
            Image image,
            WorkerCommand program,
            SortedMap<String, String> variables,
            Path work,
            ContainerFolders folders,
            Cell cell,
            WorkerGpus gpus)
            throws IOException, Program.NotRunnable {
        Optional<JobUser> user = folders.chosen().map(ChosenFolders::user);
        List<Mount> own = new ArrayList<>();
        own.add(new Mount(new ShmFolder(directory.path()).path(), ShmFolder.NODE, true));
        own.add(new Mount(directory.temporary(), Path.of("/tmp"), true));
        for (Path file : NETWORK_FILES) {
            boolean corrected = file.equals(OwnName.HOSTS) && Files.exists(directory.hosts());
            if (Files.exists(file)) {
                own.add(new Mount(corrected ? directory.hosts() : file, file, false));
            }
        }
        node.ncclFiles().stream().map(Mount::shown).forEach(own::add);
        own.add(Mount.shown(directory.path()));
        directory.openToWorker().stream().map(Mount::shared).forEach(own::add);
        own.add(new Mount(directory.temporary(), new ShortTmp(directory).path(), true));
        List<Mount> mounts = folders.around(own);
        cell.prepareForContainer();
        mounts.addAll(limitFiles(cell));
        ContainerEdits edits = ContainerDevices.of(gpus, cell);
        adapt(order, image, variables, directory, edits);
        edits.mounts().stream().filter(one -> !DriverScript.isLibrary(one)).forEach(mounts::add);
        var named = new ContainerMounts(image, directory, folders.chosen());
        named.add(node.configured(), false);
        named.add(BindMount.of(order.spec().environment()), true);
        // The engine would make and enter it as root.
        boolean entersItself = user.isPresent() && !work.equals(directory.work());
        List<String> command = new ArrayList<>();
        if (image.hasShell()) {
            String stopFile = directory.stopFile().toString();
            String timedOutFile = directory.timedOutFile().toString();
            boolean apart =
                    Files.exists(directory.pipes())
                            && Streams.of(order.spec().labels()).output() == Streams.Output.APART;
            String init = apart ? INIT : ONE_STREAM + INIT;
            command.addAll(List.of("/bin/sh", "-c", init, "stoker-init", stopFile, timedOutFile));
        }
        command.addAll((entersItself ? program.after(Handover.entering(work)) : program).words());
        return of(directory)
                .prepare(
                        engine,
                        image,
                        new Container.Inside(
                                command,
                                variables,
                                entersItself ? directory.work() : work,
                                named.among(mounts),
                                edits,
                                ContainerDevices.driver(gpus, edits),
                                cell.containerGroup(),
                                user.map(JobUser::uid).orElse(0),
                                user.map(JobUser::gid).orElse(0),
                                user.map(one -> one.account().groups()).orElse(List.of()),
                                user.map(one -> one.account().limits()).orElse(List.of())),
                        named.setup());
    }

    private void adapt(
            Order.StartWorker order,
            Image image,
            SortedMap<String, String> variables,
            WorkerDirectory directory,
            ContainerEdits edits) {
        Map<String, String> asked = order.spec().environment();
        List<String> ofSite = node.winningVariables();
        OF_THE_NODE.stream()
                .filter(name -> !asked.containsKey(name) && !ofSite.contains(name))
                .forEach(variables::remove);
        image.environment().forEach(variables::putIfAbsent);
        String path =
                Optional.ofNullable(asked.get("PATH"))
                        .or(() -> Optional.ofNullable(image.environment().get("PATH")))
                        .orElse(WorkerEnvironment.DEFAULT_PATH);
        String tools = variables.getOrDefault("PATH", "").split(":", 2)[0];
        variables.put("PATH", tools + ":" + path);
        for (String name : NodeMounts.SEARCH_PATHS) {
            if (!asked.containsKey(name) && node.nodeEnv().get(name) instanceof String folders) {
                append(folders, name, variables);
            }
        }
        if (!asked.containsKey("HOME")) {
            Path home = Path.of(variables.getOrDefault("HOME", "/root"));
            if (!image.hasFolder(home)) {
                variables.put("HOME", directory.work().toString());
            }
        }
        edits.environment()
                .forEach((name, value) -> {
                    if (!asked.containsKey(name)) {
                        variables.put(name, value);
                    }
                });
        PythonPackage.addTo(variables, Path.of(tools));
        SetupCache.addToPath(directory, variables);
        appendIfMounted(DriverScript.LIBRARIES, "LD_LIBRARY_PATH", variables, edits);
        appendIfMounted(DriverFiles.PROGRAMS, "PATH", variables, edits);
    }

    private static void appendIfMounted(
            Path folder, String name, Map<String, String> variables, ContainerEdits edits) {
        if (edits.mounts().stream().anyMatch(mount -> mount.target().startsWith(folder))) {
            append(folder.toString(), name, variables);
        }
    }

    private static void append(String folders, String name, Map<String, String> variables) {
        if (!folders.isEmpty()) {
            variables.merge(
                    name,
                    folders,
                    (before, added) -> before.isEmpty() ? added : before + ":" + added);
        }
    }

    /// Runtimes size their heaps and thread pools by these files.
    private static List<Mount> limitFiles(Cell cell) {
        List<Mount> mounts = new ArrayList<>();
        for (Path group : cell.directories()) {
            LIMIT_FILES.forEach((file, target) -> {
                if (Files.exists(group.resolve(file))) {
                    mounts.add(new Mount(group, Path.of("/sys/fs/cgroup", target), false));
                }
            });
        }
        return mounts;
    }
}
