package io.stoker.agent.cgroup;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// What this host lets the agent hold workers to, for people to read.
///
/// @param driver `cgroup v2`, `cgroup v1` or `none`
/// @param held the limits that hold
/// @param note one line: what is used, or what is missing and how to get it
public record Isolation(String driver, Set<Held> held, String note) {

    /// A kind of limit.
    public enum Held {
        /// A worker that uses more memory than it asked for is ended alone.
        MEMORY,
        /// A worker gets the CPU time it asked for, and no more.
        CPU,
        /// A worker that starts processes without end fills its own limit, not the node.
        PROCESSES,
        /// A worker reads and writes no faster than the node's owner allows.
        IO,
        /// A worker cannot open GPUs that its job does not hold.
        DEVICES;

        /// {@return its word in text}
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Isolation {
        held = held.isEmpty() ? Set.of() : Set.copyOf(held);
    }

    static Isolation of(String driver, Set<Held> held) {
        Set<Held> missing = EnumSet.allOf(Held.class);
        missing.removeAll(held);
        String words = words(missing);
        return new Isolation(
                driver,
                held,
                "limits through %s%s"
                        .formatted(
                                driver.replace("cgroup v", "control groups version "),
                                words.isEmpty() ? "" : " (not limited: " + words + ")"));
    }

    public Isolation without(Held lost) {
        return !held.contains(lost)
                ? this
                : of(driver, held.stream().filter(one -> one != lost).collect(Collectors.toSet()));
    }

    /// {@return whether memory limits hold}
    public boolean memory() {
        return held.contains(Held.MEMORY);
    }

    /// {@return whether CPU limits hold}
    public boolean cpu() {
        return held.contains(Held.CPU);
    }

    /// {@return whether limits of processes and threads hold}
    public boolean processes() {
        return held.contains(Held.PROCESSES);
    }

    /// {@return the limits that hold, in words, such as `memory cpu`; `none` where there are none}
    public String words() {
        return held.isEmpty() ? "none" : words(EnumSet.copyOf(held));
    }

    private static String words(Set<Held> some) {
        return some.stream().map(Held::word).collect(Collectors.joining(" "));
    }

    /// {@return what an agent started here and now could do} Looks at the top of the tree alone: an
    /// agent in a group of its own would move its neighbours there.
    public static Isolation probe() {
        Cgroups cgroups =
                Cgroups.choose(
                        new Cgroups.Places(
                                Path.of("/sys/fs/cgroup"), Path.of("/dev/null"), "stoker-probe"));
        cgroups.removeParents();
        return cgroups.isolation();
    }
}
