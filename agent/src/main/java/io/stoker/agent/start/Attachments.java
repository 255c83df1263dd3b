package io.stoker.agent.start;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.RoleVariables;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.worker.Order;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// What interactive workers have beside their processes: named ports and an idle limit. Safe for
/// any thread.
public final class Attachments {

    private static final String NOTE = "interactive";
    private static final String IDLE = "-idle";
    private static final String GANG = "-gang";

    private final Set<WorkerKey> timedOut = ConcurrentHashMap.newKeySet();

    private final Map<WorkerKey, Map<String, Long>> notes = new ConcurrentHashMap<>();

    /// Chooses a worker's ports and adds their variables.
    void prepare(
            WorkerKey key,
            Order.StartWorker order,
            WorkerDirectory directory,
            Map<String, String> variables)
            throws IOException {
        Interactive asked = Interactive.of(order.spec().labels());
        Map<String, Long> note = new TreeMap<>();
        for (String name : asked.ports()) {
            int port = RoleVariables.ownPort(order, name).orElseGet(FreePorts::next);
            note.put(name, (long) port);
            variables.put("STOKER_PORT_" + name.toUpperCase(Locale.ROOT), Integer.toString(port));
            variables.putIfAbsent("PORT", Integer.toString(port));
        }
        if (asked.idleMillis() > 0) {
            note.put(IDLE, asked.idleMillis());
            if (order.spec().workers() > 1 || order.spec().elastic().active()) {
                note.put(GANG, 1L);
            }
        }
        if (!note.isEmpty()) {
            notes.put(key, note);
            Files.write(
                    directory.path().resolve(NOTE),
                    note.entrySet().stream()
                            .map(one -> one.getKey() + " " + one.getValue())
                            .toList());
        }
    }

    /// Reads what an earlier agent has prepared.
    public void adopt(WorkerKey key, WorkerDirectory directory) {
        try {
            Map<String, Long> note = new TreeMap<>();
            Files.readAllLines(directory.path().resolve(NOTE))
                    .forEach(line ->
                            note.put(line.split(" ")[0], Long.parseLong(line.split(" ")[1])));
            notes.put(key, note);
            ports(key).values().forEach(FreePorts::keep);
        } catch (IOException | RuntimeException none) {
            // The worker is not interactive.
        }
    }

    /// {@return a worker's ports by name}
    public Map<String, Integer> ports(WorkerKey key) {
        Map<String, Integer> ports = new TreeMap<>();
        notes.getOrDefault(key, Map.of())
                .forEach((name, value) -> ports.put(name, value.intValue()));
        ports.remove(IDLE);
        ports.remove(GANG);
        return ports;
    }

    /// {@return the idle limits in milliseconds, of the workers that have one}
    public Map<WorkerKey, Long> idleLimits() {
        Map<WorkerKey, Long> limits = new HashMap<>();
        notes.forEach((key, note) ->
                Optional.ofNullable(note.get(IDLE)).ifPresent(millis -> limits.put(key, millis)));
        return limits;
    }

    public boolean hasPeers(WorkerKey key) {
        return notes.getOrDefault(key, Map.of()).containsKey(GANG);
    }

    /// {@return the workers with peers that have reached their idle limit; a live set}
    public Set<WorkerKey> timedOut() {
        return timedOut;
    }

    void forget(WorkerKey key) {
        ports(key).values().forEach(FreePorts::release);
        notes.remove(key);
    }
}
