package io.stoker.agent.probe;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.JobKind;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.ReplicaTemplate.Probe;
import io.stoker.model.Workload;
import io.stoker.model.route.EngineKey;
import io.stoker.model.worker.Order;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;

/// Gives each replica on this node a port, and probes it there. Safe for any thread.
public final class ReplicaProbes implements AutoCloseable {
    private final String host;
    private final Map<WorkerKey, Integer> ports = new ConcurrentHashMap<>();
    private final Map<WorkerKey, ReplicaWatch> watches = new ConcurrentHashMap<>();

    /// What the probes of one replica say now.
    ///
    /// @param dead whether its liveness probe has failed
    /// @param message why a probe fails
    public record Result(
            WorkerKey key,
            int port,
            boolean ready,
            boolean dead,
            String message,
            boolean timedOut) {}

    /// @param host the address at which gateways reach this node
    public ReplicaProbes(String host) {
        this.host = host;
    }

    /// Adds `PORT` and its like to the variables of a worker that is a replica.
    ///
    /// @return the program, with the port in place of `$PORT` where no shell would put it there
    public List<String> prepare(
            WorkerKey key,
            Order.StartWorker order,
            Path directory,
            Map<String, String> variables,
            List<String> program)
            throws IOException {
        Map<String, String> labels = order.spec().labels();
        Optional<Probe> readiness = Probe.parse(labels.getOrDefault(ReplicaTemplate.READINESS, ""));
        if (readiness.isEmpty() || order.spec().kind() != JobKind.SERVICE) {
            return program;
        }
        Optional<String> engineKey =
                EngineKey.variable(labels).map(name -> variables.getOrDefault(name, ""));
        if (engineKey.filter(String::isEmpty).isPresent()) {
            throw new IOException("route.engineKey: the controller sent no key; upgrade it");
        }
        String port = ports.computeIfAbsent(key, _ -> FreePorts.next()).toString();
        variables.put("PORT", port);
        variables.put("STOKER_HOST", host);
        variables.put("STOKER_SERVICE", labels.getOrDefault(ReplicaTemplate.SERVICE, ""));
        variables.put("STOKER_REVISION", labels.getOrDefault(ReplicaTemplate.REVISION, ""));
        if (order.gang().placeOf(key.rank()) == 0) {
            new ReplicaNote(
                            Integer.parseInt(port),
                            readiness.get(),
                            Probe.parse(labels.getOrDefault(ReplicaTemplate.LIVENESS, "")),
                            false,
                            engineKey.orElse(""))
                    .write(directory);
        }
        return order.spec().workload() instanceof Workload.Exec
                ? program.stream().map(word -> withEndpoint(word, host, port)).toList()
                : program;
    }

    /// {@return a word of a replica's `run` list, with `$STOKER_HOST` and `$PORT` replaced}
    public static String withEndpoint(String word, String host, String port) {
        return word.replaceAll("\\$PORT\\b|\\$\\{PORT}", port)
                .replaceAll("\\$STOKER_HOST\\b|\\$\\{STOKER_HOST}", Matcher.quoteReplacement(host));
    }

    /// Begins to probe a worker that was started or adopted, if it is a replica.
    public void watch(WorkerKey key, Path directory) {
        ReplicaNote.read(directory)
                .ifPresent(note -> {
                    if (ports.putIfAbsent(key, note.port()) == null) {
                        FreePorts.keep(note.port());
                    }
                    watches.computeIfAbsent(
                            key, _ -> new ReplicaWatch(key, host, directory, note).start());
                });
    }

    /// Ends a worker's probes and frees its port.
    public void forget(WorkerKey key) {
        Optional.ofNullable(watches.remove(key)).ifPresent(ReplicaWatch::stop);
        Optional.ofNullable(ports.remove(key)).ifPresent(FreePorts::release);
    }

    public List<Result> results() {
        return watches.values().stream().flatMap(watch -> watch.result().stream()).toList();
    }

    @Override
    public void close() {
        List.copyOf(ports.keySet()).forEach(this::forget);
    }
}
