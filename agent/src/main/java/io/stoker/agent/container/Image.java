package io.stoker.agent.container;

import io.stoker.model.edge.ProcessTimeout;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A root file system that containers start from. It is never changed: what a container writes goes
/// into a layer of its own.
///
/// @param root its top folder on this node
/// @param environment variables that it brings
public record Image(Path root, SortedMap<String, String> environment) {
    private static final long PATIENCE_SECONDS = 30;
    private static final int MAX_ENVIRONMENT_BYTES = 1 << 20;
    private static final Pattern VARIABLE =
            Pattern.compile("(?:export )?([A-Za-z_]\\w*)=([\"']?)([^\\x00]*)\\2");

    /// This node does not have the image; the message names the places where it was looked for.
    public static final class Missing extends Exception {
        private static final long serialVersionUID = 1;

        Missing(String message) {
            super(message);
        }
    }

    /// Finds an image on this node. Nothing is fetched from elsewhere.
    ///
    /// @param name the path of a root file system; else the name of one in `images`, or of an image
    ///   that podman has
    /// @param offeredOnly whether jobs may do less than this agent. Then no folder of their choice
    ///   is an image, not even one inside an image: root would mount it, and follow its links
    public static Image find(String name, Path images, String searchPath, boolean offeredOnly)
            throws Missing, IOException {
        if (offeredOnly && name.startsWith("/")) {
            throw new Missing(
                    "image: expected a name on a node with jobUser, found the path '%s'; an administrator links it into %s"
                            .formatted(name, images));
        }
        if (name.startsWith("/")) {
            Path root = Path.of(name).normalize();
            if (!Files.isDirectory(root) || root.getNameCount() == 0) {
                throw new Missing(
                        "image: expected a root file system, found no folder '%s' on this node"
                                .formatted(name));
            }
            return plain(root);
        }
        Path kept = images.resolve(name).normalize();
        boolean allowed = offeredOnly ? images.equals(kept.getParent()) : kept.startsWith(images);
        if (allowed && !kept.equals(images) && Files.isDirectory(kept)) {
            return plain(kept);
        }
        Optional<Path> podman = Engine.program("podman", searchPath);
        if (podman.isEmpty()) {
            String install = Engine.withoutPodman(searchPath).orElse("");
            String remedy =
                    offeredOnly
                            ? "name an image that is there, or ask an administrator: " + install
                            : install + ", or give the path of a root file system";
            throw new Missing(
                    "image: found no '%s' in %s, and no podman on this node; %s"
                            .formatted(name, images, remedy));
        }
        Said mounted = say(List.of(podman.get().toString(), "image", "mount", "--", name));
        Path root = Path.of(mounted.text().strip().lines().findFirst().orElse(""));
        if (mounted.code() != 0 || !root.isAbsolute()) {
            throw new Missing(
                    "image: found no '%s' in %s, and podman does not have it; %srun `podman pull %s` on this node, or give its full name, HOST/PATH:TAG, with that host in the node's imageRegistries"
                            .formatted(
                                    name,
                                    images,
                                    offeredOnly ? "ask an administrator to " : "",
                                    name));
        }
        String each = "{{range .Config.Env}}{{println .}}{{end}}";
        Said said =
                say(List.of(podman.get().toString(), "image", "inspect", "--format", each, name));
        SortedMap<String, String> environment = new TreeMap<>();
        said.text()
                .lines()
                .filter(line -> line.indexOf('=') > 0)
                .forEach(line ->
                        environment.put(
                                line.substring(0, line.indexOf('=')),
                                line.substring(line.indexOf('=') + 1)));
        return new Image(root, environment);
    }

    /// {@return whether it has a folder of this absolute name}
    public boolean hasFolder(Path path) {
        return Files.isDirectory(root.resolve(Path.of("/").relativize(path)));
    }

    public boolean hasShell() {
        return Files.exists(root.resolve("bin/sh"), LinkOption.NOFOLLOW_LINKS);
    }

    /// A folder has its variables in `/etc/environment`, where enroot and steps keep them too.
    private static Image plain(Path root) {
        SortedMap<String, String> environment = new TreeMap<>();
        try {
            Path file = root.resolve("etc/environment").toRealPath();
            // A link must not make the agent read a file of the node.
            if (file.startsWith(root.toRealPath())) {
                SmallFile.regularText(file, MAX_ENVIRONMENT_BYTES)
                        .lines()
                        .map(VARIABLE::matcher)
                        .filter(Matcher::matches)
                        .forEach(line -> environment.put(line.group(1), line.group(3)));
            }
        } catch (IOException none) {
            // It brings no variables.
        }
        return new Image(root, environment);
    }

    record Said(int code, String text) {}

    static Said say(List<String> command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        Process process = ProcessTimeout.start(builder, Duration.ofSeconds(PATIENCE_SECONDS));
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            return new Said(process.waitFor(), text);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return new Said(1, "");
        }
    }
}
