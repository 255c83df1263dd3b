package io.stoker.agent.cgroup;

import io.stoker.model.edge.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The `devices` controller of cgroup v1. A denial reaches the groups that a container's engine has
/// made inside; a permission must be repeated in each.
public final class DeviceLists {
    /// A group that exists once the engine has written its list, which runc reads back and
    /// compares.
    private static final String ENGINE_DONE = "engine-done";

    private static final String HOOK =
            """
            PATH=/usr/bin:/bin; cat >/dev/null
            cd "$1" && mkdir "$2" || exit 1; shift 2
            find . -mindepth 1 -type d | while read -r group; do
              for device; do echo "$device rw" >"$group/devices.allow"; done 2>/dev/null
            done
            exit 0
            """;

    private DeviceLists() {}

    /// {@return whether a denial has an effect below `parent`} It has none against an inherited
    /// wildcard.
    static boolean work(Path parent) {
        Path list = parent.resolve("devices.list");
        try {
            Path probe = Files.createDirectories(parent.resolve("device-probe"));
            try {
                Files.writeString(probe.resolve("devices.deny"), "c 195:0 rw");
            } finally {
                Cgroups.removeGroup(probe);
            }
            return !Files.exists(list)
                    || Files.readAllLines(list).stream()
                            .noneMatch(line -> line.matches("c (\\*|195|226):\\* r.*"));
        } catch (IOException refused) {
            return false;
        }
    }

    static void update(Path group, Set<String> closed, Set<String> changed) throws IOException {
        for (String device : changed) {
            // Not `m`: runc allows making any device, which a group below a denial cannot.
            String rule = device + " rw";
            if (closed.contains(device)) {
                Files.writeString(group.resolve("devices.deny"), rule);
            } else {
                Files.writeString(group.resolve("devices.allow"), rule);
                if (Files.exists(group.resolve(ENGINE_DONE))) {
                    allowBelow(group, rule);
                }
            }
        }
    }

    private static void allowBelow(Path group, String rule) throws IOException {
        for (Path inner : Cpusets.groupsIn(group)) {
            try {
                Files.writeString(inner.resolve("devices.allow"), rule);
                allowBelow(inner, rule);
            } catch (IOException failed) {
                if (!FileTree.vanished(inner, failed)) {
                    throw failed;
                }
            }
        }
    }

    /// {@return the command of a hook that gives a container those of `devices` that its worker can
    /// open; empty under cgroup v2} The kernel refuses the others, at which the engine would fail.
    public static Optional<List<String>> containerHook(Cell cell, List<String> devices) {
        return cell.directories().stream()
                .filter(group -> Files.exists(group.resolve("devices.allow")))
                .findFirst()
                .map(group ->
                        Stream.concat(
                                        Stream.of(
                                                "/bin/sh",
                                                "-c",
                                                HOOK,
                                                "stoker-devices",
                                                group.toString(),
                                                ENGINE_DONE),
                                        devices.stream())
                                .toList());
    }
}
