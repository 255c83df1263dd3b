package io.stoker.agent.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/// One worker's container: a folder with its description as the Open Container Initiative defines
/// it, and the command that runs it in the foreground.
///
/// The engine runs as the first process of a process namespace of its own. So the container ends
/// with it, however it ends, and programs inside get signals as they do outside, which the first
/// process of a namespace would not. The network, and memory that workers of one node share, are
/// the node's: gangs meet as they do without containers.
///
/// @param folder the worker's folder for it; nothing inside the container sees it
/// @param name unique on this node
public record Container(Path folder, String name) {
    private static final long PATIENCE_SECONDS = 30;

    /// A part of the node that the container sees under the same name.
    ///
    /// @param source file or folder on the node
    /// @param target its name inside
    /// @param writable whether programs may change it
    public record Mount(Path source, Path target, boolean writable) {

        /// {@return a part that programs may change}
        public static Mount shared(Path path) {
            return new Mount(path, path, true);
        }

        /// {@return a part that programs may only read}
        public static Mount shown(Path path) {
            return new Mount(path, path, false);
        }
    }

    /// What runs in it.
    ///
    /// @param argv program and arguments; the program is looked for in the image
    /// @param environment all of its variables
    /// @param directory where it starts
    /// @param mounts in this order, with those of `edits`
    /// @param edits the node's devices, with what their drivers need
    /// @param driver installs the libraries that `mounts` leaves out
    /// @param group its control group, from the top of the tree; empty for one inside that of who
    ///   starts it
    /// @param uid the user it runs as, by number
    /// @param gid the group it runs as, by number
    /// @param groups all of its groups
    /// @param limits its resource limits, such as `nofile=1024:unlimited`; others are the agent's
    public record Inside(
            List<String> argv,
            SortedMap<String, String> environment,
            Path directory,
            List<Mount> mounts,
            ContainerEdits edits,
            DriverScript driver,
            String group,
            int uid,
            int gid,
            List<Integer> groups,
            List<String> limits) {}

    /// Lays a layer over the image that takes what the container writes. A disk that cannot hold
    /// such a layer, because it is one itself, is replaced by memory.
    private static final String TEXT =
            """
            box=$1 image=$2; shift 2
            over() {
              mkdir -p "$1/upper" "$1/scratch" "$box/root" &&
              mount -t overlay -o "nodev,lowerdir=$image,upperdir=$1/upper,workdir=$1/scratch" stoker "$box/root"
            }
            over "$box/layer" 2>/dev/null || {
              mkdir -p "$box/memory" && mount -t tmpfs stoker "$box/memory" && over "$box/memory"
            } || {
              echo "stoker: image: this node cannot lay a layer over '$image'" >&2
              exit 126
            }
            exec "$@"
            """;

    /// Writes the description.
    ///
    /// @param setup words in front of the engine, inside its namespaces
    /// @return the command that runs the container and ends with its code
    public List<String> prepare(Engine engine, Image image, Inside inside, List<String> setup)
            throws IOException {
        if (image.root().toString().matches(".*[,:\\\\].*")) {
            throw new IOException(
                    "image: expected a path without comma, colon and backslash, found '%s'"
                            .formatted(image.root()));
        }
        // The description holds the job's secrets.
        Files.createDirectories(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.write(folder.resolve("config.json"), Description.json(inside, folder));
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "/usr/bin/unshare",
                                "--mount",
                                "--propagation=slave",
                                "--pid",
                                "--fork",
                                "--kill-child",
                                "--mount-proc"));
        command.addAll(setup);
        command.addAll(
                List.of(
                        "/bin/sh",
                        "-c",
                        TEXT,
                        "stoker-container",
                        folder.toString(),
                        image.root().toString()));
        command.addAll(inside.driver().beforeEngine(folder.resolve("root")));
        command.addAll(engine(engine));
        if (engine.program().orElseThrow().endsWith("runc")) {
            // Its warnings are not the job's output. A fatal error still goes to standard error.
            command.addAll(List.of("--log", folder.resolve("engine.log").toString()));
        } else if (inside.group().isEmpty()) {
            // Under cgroup v1, crun would move the container out of its worker's groups and limits.
            command.add("--cgroup-manager=disabled");
        }
        command.addAll(List.of("run", "--bundle", folder.toString(), name));
        return command;
    }

    /// {@return the command that runs `argv` in the running container, as its program's user}
    ///
    /// @param enginePid the engine's process, whose namespaces its state refers to
    public List<String> exec(
            Engine engine, long enginePid, Optional<String> terminal, List<String> argv)
            throws IOException {
        // A whole description, because crun's --env drops all other variables.
        Path process = Files.createTempFile(folder, "exec", ".json");
        Files.write(process, Description.exec(folder.resolve("config.json"), terminal, argv));
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--target",
                                Long.toString(enginePid),
                                "--mount",
                                "--pid",
                                "--"));
        command.addAll(engine(engine));
        command.addAll(List.of("exec", "--process", process.toString()));
        terminal.ifPresent(_ -> command.add("--tty"));
        command.add(name);
        return command;
    }

    /// Removes what an engine left that was killed: its control groups. It also deletes the
    /// descriptions, which hold the job's secrets.
    public void sweep(Engine engine) throws IOException {
        try {
            deleteInEngine(engine);
        } finally {
            if (Files.isDirectory(folder)) {
                try (var descriptions = Files.newDirectoryStream(folder, "{config,exec*}.json")) {
                    for (Path file : descriptions) {
                        Files.deleteIfExists(file);
                    }
                }
            }
        }
    }

    private void deleteInEngine(Engine engine) throws IOException {
        if (engine.program().isEmpty() || !Files.exists(folder.resolve("state").resolve(name))) {
            return;
        }
        List<String> command = engine(engine);
        command.addAll(List.of("delete", "--force", name));
        Process process =
                new ProcessBuilder(command)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private List<String> engine(Engine engine) {
        return new ArrayList<>(
                List.of(
                        engine.program().orElseThrow().toString(),
                        "--root",
                        folder.resolve("state").toString()));
    }
}
