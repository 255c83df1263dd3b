package io.stoker.agent.container;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The commands of `rootless.sh`, by which a job's user makes the container of a step or a batch
/// script. The kernel checks each path against that account, so there is no check here to get past.
/// Processes, network, devices and control groups stay the worker's.
///
/// @param scripts where [#SCRIPTS] are installed
/// @param plan the agent's folder of the step or worker, with the files `container.*`
public record RootlessContainer(Path scripts, Path plan) {
    /// In the order of their installation: the last one reads the others.
    public static final List<String> SCRIPTS =
            List.of("images.sh", "mounts.sh", "driver.sh", "export.sh", "rootless.sh");

    private static final String EXPORT =
            """
            command -p mkfifo -m 600 "$2/container.pipe" && command -p chown "$3" "$2/container.pipe" || exit 126
            ( /usr/bin/env -i PATH=/usr/bin:/bin /bin/sh "$1/export.sh" "$4" "$2" "$5" "$6" 2>/dev/null > "$2/container.pipe" & )
            shift 6; exec "$@"
            """;

    /// {@return the text of one of [#SCRIPTS]}
    public static String script(String name) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(RootlessContainer.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public static boolean isPlanned(Path plan) {
        return Files.exists(plan.resolve("container.options"));
    }

    /// {@return the paths on the node that a plan mounts or unpacks; none without a plan}
    public static List<Path> sources(Path plan) throws IOException {
        if (!isPlanned(plan)) {
            return List.of();
        }
        return Stream.concat(
                        Files.readAllLines(plan.resolve("container.mounts")).stream()
                                .map(line -> line.split("\t", 2)[0]),
                        Files.readAllLines(plan.resolve("container.options")).stream()
                                .filter(line -> line.startsWith("image="))
                                .map(line -> line.split("=", 2)[1]))
                .filter(source -> source.startsWith("/"))
                .map(Path::of)
                .toList();
    }

    public Path file(String kind) {
        return plan.resolve("container." + kind);
    }

    /// {@return the command that makes the container, and keeps it while `argv` runs outside}
    public List<String> hold(List<String> argv) {
        return command("hold", argv);
    }

    /// {@return the command that becomes `argv` in the container}
    public List<String> enter(List<String> argv) {
        return command("enter", argv);
    }

    /// {@return the command that offers an image in a pipe, with the agent's rights, and becomes
    /// `argv`}
    public List<String> export(ImageExport image, int uid, List<String> argv) {
        return Stream.concat(
                        Stream.of(
                                "/bin/sh",
                                "-c",
                                EXPORT,
                                "stoker-export",
                                scripts.toString(),
                                plan.toString(),
                                Integer.toString(uid),
                                image.image().root().toString(),
                                image.complete() ? "readable" : "public",
                                image.header()),
                        argv.stream())
                .toList();
    }

    private List<String> command(String verb, List<String> argv) {
        return Stream.concat(
                        Stream.of(
                                "/bin/sh",
                                "-c",
                                ". \"$1/rootless.sh\"",
                                "stoker-container",
                                scripts.toString(),
                                plan.toString(),
                                verb),
                        argv.stream())
                .toList();
    }
}
