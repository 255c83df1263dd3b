package io.stoker.agent.device;

import io.stoker.agent.container.Container;
import io.stoker.agent.container.ContainerEdits;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the specifications of the Container Device Interface that `nvidia-ctk cdi generate`
/// writes. They are read at each start, because a driver upgrade rewrites them.
record CdiSpecs(DriverFiles node) {
    private static final Logger LOG = LoggerFactory.getLogger(CdiSpecs.class);
    private static final List<String> FOLDERS_BY_PRIORITY = List.of("var/run/cdi", "etc/cdi");
    private static final String KIND = "nvidia.com/gpu";

    /// A GPU or MIG slice.
    ///
    /// @param file the device file of a whole GPU, by which it is found in a specification that has
    ///   no UUIDs; empty for a slice. Indexes would not do: they change when a GPU is lost
    record Wanted(String uuid, String file) {}

    /// {@return the edits of the first specification that has all these devices and is up to date}
    Optional<ContainerEdits> edits(List<Wanted> wanted) {
        for (String folder : FOLDERS_BY_PRIORITY) {
            for (Path file : node.list(folder, "*.{yaml,json}")) {
                try {
                    Optional<Tree> spec = Trees.yaml(file.toString(), Files.readString(file));
                    if (spec.isPresent() && text(spec.get(), "kind").equals(KIND)) {
                        return Optional.of(edits(spec.get(), wanted));
                    }
                } catch (IOException | MalformedException | InvalidPathException unusable) {
                    LOG.warn(
                            "{} is not used: {}; write it again with `nvidia-ctk cdi generate`",
                            file,
                            unusable.getMessage());
                }
            }
        }
        return Optional.empty();
    }

    private ContainerEdits edits(Tree spec, List<Wanted> wanted) throws IOException {
        ContainerEdits edits = ContainerEdits.empty();
        add(spec, edits);
        List<Tree> devices = items(spec, "devices");
        for (Wanted one : wanted) {
            add(
                    devices.stream()
                            .filter(device -> text(device, "name").equals(one.uuid()))
                            .findFirst()
                            .or(() ->
                                    devices.stream()
                                            .filter(device ->
                                                    gpuFiles(device).equals(List.of(one.file())))
                                            .findFirst())
                            .orElseThrow(() -> new IOException("it has no device " + one.uuid())),
                    edits);
        }
        return edits;
    }

    private static List<String> gpuFiles(Tree device) {
        return editsOf(device, "deviceNodes").stream()
                .map(one -> text(one, "path"))
                .filter(path -> path.matches("/dev/nvidia(\\d+|-caps/.*)"))
                .toList();
    }

    private void add(Tree owner, ContainerEdits edits) throws IOException {
        for (Tree device : editsOf(owner, "deviceNodes")) {
            String path = text(device, "path");
            String host = text(device, "hostPath");
            edits.add(
                    new ContainerEdits.Device(
                            existing(host.isEmpty() ? path : host), Path.of(path), true));
        }
        for (Tree mount : editsOf(owner, "mounts")) {
            Container.Mount one =
                    new Container.Mount(
                            existing(text(mount, "hostPath")),
                            Path.of(text(mount, "containerPath")),
                            !texts(mount, "options").contains("ro"));
            edits.mounts().remove(one);
            edits.mounts().add(one);
        }
        for (Tree hook : editsOf(owner, "hooks")) {
            edits.hooks()
                    .add(
                            new ContainerEdits.Hook(
                                    text(hook, "hookName"),
                                    existing(text(hook, "path")).toString(),
                                    texts(hook, "args"),
                                    texts(hook, "env")));
        }
        for (Tree variable : editsOf(owner, "env")) {
            String[] parts = text(variable).split("=", 2);
            edits.environment().put(parts[0], parts.length == 2 ? parts[1] : "");
        }
    }

    private Path existing(String path) throws IOException {
        if (!path.startsWith("/") || !Files.exists(node.onNode(path))) {
            throw new IOException("this node has no file '%s'".formatted(path));
        }
        return node.onNode(path);
    }

    private static List<Tree> editsOf(Tree owner, String key) {
        return field(owner, "containerEdits").map(edits -> items(edits, key)).orElse(List.of());
    }

    private static Optional<Tree> field(Tree tree, String key) {
        return tree instanceof Tree.Entries entries ? entries.get(key) : Optional.empty();
    }

    private static List<Tree> items(Tree tree, String key) {
        return field(tree, key).orElse(tree) instanceof Tree.Items list ? list.values() : List.of();
    }

    private static List<String> texts(Tree tree, String key) {
        return items(tree, key).stream().map(CdiSpecs::text).toList();
    }

    private static String text(Tree tree, String key) {
        return field(tree, key).map(CdiSpecs::text).orElse("");
    }

    private static String text(Tree tree) {
        return tree instanceof Tree.Scalar scalar ? scalar.text() : "";
    }
}
