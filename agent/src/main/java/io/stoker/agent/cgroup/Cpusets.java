package io.stoker.agent.cgroup;

import io.stoker.model.edge.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Reads and writes the files of the cpuset controller, in both versions.
final class Cpusets {
    static final String CPUS = "cpuset.cpus";

    private Cpusets() {}

    /// {@return the CPUs in a file with a list such as `0-3,8`; none when it is missing or damaged}
    static SortedSet<Integer> read(Path file) {
        SortedSet<Integer> cpus = new TreeSet<>();
        try {
            for (String range : Files.readString(file).strip().split(",", -1)) {
                String[] ends = range.split("-", -1);
                IntStream.rangeClosed(
                                Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
                        .forEach(cpus::add);
            }
        } catch (IOException | NumberFormatException none) {
            cpus.clear();
        }
        return cpus;
    }

    static void write(Path file, Collection<Integer> cpus) throws IOException {
        Files.writeString(
                file, cpus.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    /// A new group of version 1 takes no process until it has CPUs and memory nodes.
    static void inherit(Path group) throws IOException {
        for (String name : List.of(CPUS, "cpuset.mems")) {
            Path above = group.resolveSibling(name);
            if (read(group.resolve(name)).isEmpty() && !read(above).isEmpty()) {
                Files.writeString(group.resolve(name), Files.readString(above));
            }
        }
    }

    /// Moves a group, and the groups that a container engine made in it. Version 1 wants each
    /// group's CPUs within its parent's at every step.
    static void move(Path group, SortedSet<Integer> cpus) throws IOException {
        SortedSet<Integer> both = read(group.resolve(CPUS));
        both.addAll(cpus);
        write(group.resolve(CPUS), both);
        for (Path inner : groupsIn(group)) {
            try {
                if (!read(inner.resolve(CPUS)).isEmpty()) {
                    move(inner, cpus);
                }
            } catch (IOException failed) {
                if (!FileTree.vanished(inner, failed)) {
                    throw failed;
                }
            }
        }
        write(group.resolve(CPUS), cpus);
    }

    static List<Path> groupsIn(Path group) throws IOException {
        try (Stream<Path> entries = Files.list(group)) {
            return entries.filter(Files::isDirectory).toList();
        }
    }
}
