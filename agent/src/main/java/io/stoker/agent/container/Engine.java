package io.stoker.agent.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The program that makes containers on this node.
///
/// @param program `runc`, or `crun`, which takes the same words; empty where there is none
/// @param missing what keeps this node from running containers and the way out; empty when nothing
///   does
public record Engine(Optional<Path> program, String missing) {

    /// Marks an engine of containers: it handles every signal and passes it on, and is no rank.
    public static final String VARIABLE = "STOKER_CONTAINER_ENGINE";

    private static final List<String> NAMES = List.of("runc", "crun");
    private static final List<String> HELPERS = List.of("unshare", "mount");
    private static final int ROOT = 0;

    /// {@return the engine of this node}
    ///
    /// @param searchPath folders with programs, joined by colons
    public static Engine find(String searchPath) {
        Optional<Path> program =
                NAMES.stream().flatMap(name -> program(name, searchPath).stream()).findFirst();
        if (program.isEmpty()) {
            return new Engine(
                    program,
                    "there is no runc or crun on this node; install the packages runc and podman");
        }
        if (!root()) {
            return new Engine(program, "containers need an agent that runs as root");
        }
        for (String helper : HELPERS) {
            if (program(helper, searchPath).isEmpty()) {
                return new Engine(
                        program,
                        "there is no %s on this node; install the packages util-linux and, on Debian, mount"
                                .formatted(helper));
            }
        }
        return new Engine(program, "");
    }

    /// {@return whether this node can run containers}
    public boolean works() {
        return missing.isEmpty();
    }

    /// {@return what to install where only root file systems can be images; empty with podman}
    public static Optional<String> withoutPodman(String searchPath) {
        if (program("podman", searchPath).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                program("docker", searchPath).isPresent()
                        ? "Stoker does not use Docker or its images; install the package podman beside it"
                        : "install the package podman");
    }

    /// {@return a program's file}
    static Optional<Path> program(String name, String searchPath) {
        for (String folder : (searchPath + ":/usr/sbin:/sbin:/usr/bin:/bin").split(":")) {
            Path file = Path.of(folder, name);
            if (!folder.isEmpty() && Files.isRegularFile(file) && Files.isExecutable(file)) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    /// {@return whether this agent runs as root}
    public static boolean root() {
        try {
            return (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid") == ROOT;
        } catch (IOException | UnsupportedOperationException notLinux) {
            return false;
        }
    }
}
