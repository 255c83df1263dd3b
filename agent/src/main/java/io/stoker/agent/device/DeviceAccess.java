package io.stoker.agent.device;

import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps each worker's device filter at what its job holds on this node. Devices are kept by
/// number, so a driver that stops answering changes nothing for running workers. Safe for any
/// thread.
final class DeviceAccess {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceAccess.class);

    /// In a worker's directory: `job` or `worker`, its own devices, and all guarded ones.
    private static final String NOTE = "device-access";

    /// @param closed empty until this agent has written the filter
    private record Filter(boolean opensPeers, Optional<Set<String>> closed) {}

    private final Cgroups cgroups;
    private final Set<String> guarded = new TreeSet<>();
    private final NavigableMap<WorkerKey, Set<String>> held = new TreeMap<>();
    private final NavigableMap<WorkerKey, Filter> filters = new TreeMap<>();
    private boolean outdated;

    DeviceAccess(Cgroups cgroups) {
        this.cgroups = cgroups;
    }

    /// {@return the entries of the workers in the same attempt}
    static <T> SortedMap<WorkerKey, T> ofAttempt(NavigableMap<WorkerKey, T> all, WorkerKey key) {
        return all.subMap(
                new WorkerKey(key.jobId(), key.epoch(), 0),
                new WorkerKey(key.jobId(), key.epoch() + 1, 0));
    }

    synchronized void hold(WorkerKey key, Set<String> devices) {
        held.put(key, devices);
        outdated |= guarded.addAll(devices);
    }

    synchronized Set<String> heldByJob(WorkerKey key) {
        Set<String> all = new TreeSet<>();
        ofAttempt(held, key).values().forEach(all::addAll);
        return all;
    }

    synchronized boolean isHeld(String device) {
        return held.values().stream().anyMatch(devices -> devices.contains(device));
    }

    /// Closes devices to every job that does not hold them, and repeats what has failed.
    synchronized void guard(Set<String> devices) throws IOException {
        outdated |= guarded.addAll(devices);
        if (outdated) {
            update(filters);
            outdated = false;
        }
    }

    /// Writes the filter of a new control group, and opens its devices to its peers.
    synchronized void enforce(WorkerKey key, boolean opensPeers, Path directory)
            throws IOException {
        Files.write(
                directory.resolve(NOTE),
                List.of(
                        opensPeers ? "job" : "worker",
                        String.join(",", held.getOrDefault(key, Set.of())),
                        String.join(",", guarded)));
        filters.put(key, new Filter(opensPeers, Optional.of(Set.of())));
        update(ofAttempt(filters, key));
    }

    /// Takes effect at the next [#guard]. A worker of release 0.2.0 has no note, and keeps its
    /// filter.
    synchronized void adopt(WorkerKey key, Path directory) {
        try {
            String[] lines =
                    SmallFile.regularText(directory.resolve(NOTE), WorkerDirectory.MOST_FILE_BYTES)
                            .split("\n", -1);
            if (lines.length > 3) {
                hold(key, numbers(lines[1]));
                guarded.addAll(numbers(lines[2]));
                filters.put(key, new Filter(lines[0].equals("job"), Optional.empty()));
                outdated = true;
            }
        } catch (IOException none) {
            LOG.debug("{} keeps its device filter: {}", key, none.toString());
        }
    }

    private static Set<String> numbers(String line) {
        return Stream.of(line.split(","))
                .filter(one -> one.matches("c \\d{1,4}:\\d{1,7}"))
                .collect(Collectors.toSet());
    }

    /// {@return whether the worker was known}
    synchronized boolean release(WorkerKey key) {
        boolean known = held.containsKey(key);
        filters.remove(key);
        if (held.remove(key) instanceof Set<String> freed && !freed.isEmpty()) {
            try {
                update(ofAttempt(filters, key));
            } catch (IOException failed) {
                outdated = true;
                LOG.error(
                        "{}: its GPUs are still open to its job; no worker starts until they are closed",
                        key,
                        failed);
            }
        }
        return known;
    }

    private void update(Map<WorkerKey, Filter> some) throws IOException {
        for (Map.Entry<WorkerKey, Filter> entry : some.entrySet()) {
            WorkerKey key = entry.getKey();
            boolean opensPeers = entry.getValue().opensPeers();
            Set<String> closed = new HashSet<>(guarded);
            closed.removeAll(opensPeers ? heldByJob(key) : held.getOrDefault(key, Set.of()));
            Set<String> changed = new HashSet<>(guarded);
            entry.getValue()
                    .closed()
                    .ifPresent(before ->
                            changed.removeIf(one -> before.contains(one) == closed.contains(one)));
            if (!changed.isEmpty()) {
                entry.setValue(new Filter(opensPeers, Optional.empty())); // It may fail halfway.
                cgroups.closeDevices(key.directoryName(), closed, changed);
                entry.setValue(new Filter(opensPeers, Optional.of(closed)));
            }
        }
    }
}
