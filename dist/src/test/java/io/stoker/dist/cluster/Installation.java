package io.stoker.dist.cluster;

import io.stoker.dist.TestWaits;
import io.stoker.spec.slurm.SlurmOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The launcher with Slurm's commands in a home folder. Its `java` has the test's classes, and
/// counts its starts.
final class Installation implements AutoCloseable {
    final Map<String, String> variables = new TreeMap<>();
    private final Path folder;

    Installation(Path folder) throws IOException {
        this.folder = folder;
        Path bin = Files.createDirectories(folder.resolve("bin"));
        program(bin.resolve("stoker"), Files.readString(Path.of("../stoker")));
        Files.copy(Path.of("../deploy/resident.sh"), bin.resolve("resident.sh"));
        for (String name : SlurmOptions.COMMANDS) {
            Files.createSymbolicLink(bin.resolve(name), bin.resolve("stoker"));
        }
        Files.createSymbolicLink(bin.resolve("srun"), bin.resolve("stoker"));
        program(
                Files.createDirectories(folder.resolve("current/runtime/bin")).resolve("java"),
                "#!/bin/bash\necho >>'%s'\nexec '%s/bin/java' \"${@/#*classes.jar/'%s'}\"\n"
                        .formatted(
                                Files.createFile(folder.resolve("starts")),
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path")));
        if (System.getProperty("stoker.test.java") instanceof String arguments) {
            // The checkout's build is current, and its start-up cache saves most of each start.
            for (String name : List.of("lib", "lib.list", "verbs.aot")) {
                Files.createSymbolicLink(
                        folder.resolve("current").resolve(name),
                        Path.of(arguments).resolveSibling(name));
            }
        } else {
            Files.writeString(folder.resolve("current/lib.list"), "classes.jar\n");
        }
        variables.put("HOME", folder.toString());
        variables.put("XDG_RUNTIME_DIR", folder.toString());
        variables.put("PATH", bin + ":" + System.getenv("PATH"));
        variables.put("USER", System.getProperty("user.name"));
    }

    private static void program(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// {@return what shell text prints on both outputs}
    String bash(String line) throws IOException {
        var builder =
                new ProcessBuilder("timeout", "300", "bash", "-c", line)
                        .directory(folder.toFile())
                        .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(variables);
        Process process = builder.start();
        process.getOutputStream().close();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    long javaStarts() throws IOException {
        return Files.size(folder.resolve("starts"));
    }

    /// {@return the files by which launchers find resident processes}
    List<Path> addresses() throws IOException {
        try (Stream<Path> files =
                Files.list(Files.createDirectories(folder.resolve("stoker-resident")))) {
            return files.filter(file -> file.toString().endsWith(".address")).toList();
        }
    }

    /// Ends the resident processes, and forgets the last call.
    @Override
    public void close() throws IOException {
        for (Path address : addresses()) {
            Path process = Path.of("/proc", Files.readString(address).split(" ")[0], "cwd");
            Files.delete(address);
            TestWaits.await().until(() -> !Files.exists(process));
        }
        Files.deleteIfExists(folder.resolve("stoker-resident/last-call"));
    }
}
