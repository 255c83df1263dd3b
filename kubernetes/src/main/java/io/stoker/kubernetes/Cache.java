package io.stoker.kubernetes;

import io.stoker.control.Outcome;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Taint;
import io.stoker.model.Command;
import io.stoker.model.Order;
import io.stoker.model.WorkerExit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;

/// The Kubernetes objects with their indexes, and what must be looked at again. Each change marks
/// only the nodes, jobs and gangs that it can affect.
final class Cache {
    static final String ACTOR = "kubernetes";

    final Map<String, KubeNode> nodes = new LinkedHashMap<>();
    final Map<String, Tracked> pods = new LinkedHashMap<>();
    final Map<String, Related> related = new LinkedHashMap<>();
    final Map<String, Gang> gangs = new LinkedHashMap<>();
    final Map<Long, Gang> gangOfJob = new LinkedHashMap<>();
    final Map<Placement, Order> orders = new LinkedHashMap<>();

    /// How many nodes have each list of taints.
    final Map<List<Taint>, Integer> taints = new LinkedHashMap<>();

    final SequencedSet<String> dirtyNodes = new LinkedHashSet<>();
    final SequencedSet<Long> dirtyJobs = new LinkedHashSet<>();
    final SequencedSet<Gang> dirtyGangs = new LinkedHashSet<>();

    /// The nodes, jobs and gangs for which a command is on its way through the journal.
    final Map<Object, Integer> proposing = new LinkedHashMap<>();

    final Effects effects;
    final Usage usage = new Usage(this);
    final Devices devices = new Devices(this);
    final Templates templates = new Templates(this);

    /// Whether a kube-scheduler filters the nodes for each pod.
    boolean extender;

    long now;
    int proposals;

    private final Map<String, Set<Tracked>> byNode = new LinkedHashMap<>();
    private final Map<String, Set<Tracked>> byNominated = new LinkedHashMap<>();
    private final Map<Long, Set<Tracked>> byJob = new LinkedHashMap<>();
    private final Map<String, Set<Gang>> readers = new LinkedHashMap<>();
    private final TreeMap<Long, List<Runnable>> timers = new TreeMap<>();

    Cache(Effects effects) {
        this.effects = effects;
    }

    Collection<Tracked> on(String node) {
        return byNode.getOrDefault(node, Set.of());
    }

    Collection<Tracked> of(long jobId) {
        return byJob.getOrDefault(jobId, Set.of());
    }

    /// {@return the unbound pods for which another scheduler has preempted on a node}
    Collection<Tracked> nominated(String node) {
        return byNominated.getOrDefault(node, Set.of());
    }

    Gang gang(String namespace, String name) {
        return gangs.computeIfAbsent(namespace + "/" + name, _ -> new Gang(namespace, name));
    }

    void drop(Gang gang) {
        gangs.remove(gang.key(), gang);
        gang.reads.forEach(key -> remove(readers, key, gang));
    }

    /// Changes a pod, and its place in the indexes.
    void update(Tracked tracked, Runnable change) {
        remove(byNode, tracked.pod.node(), tracked);
        remove(byNominated, tracked.pod.traits().nominated(), tracked);
        tracked.pod.placement().ifPresent(as -> remove(byJob, as.jobId(), tracked));
        mark(tracked);
        if (tracked.gang != null) {
            tracked.gang.waiting.remove(tracked);
            tracked.gang = null;
        }
        change.run();
        Pod pod = tracked.pod;
        if (tracked.usesNode()) {
            byNode.computeIfAbsent(pod.node(), _ -> new LinkedHashSet<>()).add(tracked);
        }
        if (!tracked.gone && !pod.traits().nominated().isEmpty()) {
            byNominated
                    .computeIfAbsent(pod.traits().nominated(), _ -> new LinkedHashSet<>())
                    .add(tracked);
        }
        // A pod that is gone stays until its job has taken note of how it ended.
        pod.placement()
                .ifPresent(as ->
                        byJob.computeIfAbsent(as.jobId(), _ -> new LinkedHashSet<>()).add(tracked));
        if (pod.waits() && !tracked.gone) {
            String alone = "pod/" + pod.uid();
            String named = tracked.needs().member().gang();
            Gang gang =
                    gang(
                            pod.namespace(),
                            named.isEmpty() || gangs.containsKey(pod.namespace() + "/" + alone)
                                    ? alone
                                    : named);
            gang.waiting.add(tracked);
            tracked.gang = gang;
        }
        mark(tracked);
    }

    private void mark(Tracked tracked) {
        if (!tracked.pod.traits().nominated().isEmpty()) {
            dirtyNodes.add(tracked.pod.traits().nominated());
        }
        if (!tracked.pod.node().isEmpty()) {
            dirtyNodes.add(tracked.pod.node());
        }
        tracked.pod.placement().ifPresent(as -> dirtyJobs.add(as.jobId()));
        if (tracked.gang != null) {
            dirtyGangs.add(tracked.gang);
        }
    }

    void gone(Tracked tracked) {
        pods.remove(tracked.pod.key(), tracked);
        update(tracked, () -> tracked.gone = true);
    }

    void forget(long jobId, Tracked gone) {
        remove(byJob, jobId, gone);
    }

    /// {@return an object that a gang depends on from now on}
    Optional<Related> read(Gang gang, String key) {
        gang.reads.add(key);
        readers.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(gang);
        return Optional.ofNullable(related.get(key));
    }

    void relatedChanged(String key) {
        dirtyGangs.addAll(readers.getOrDefault(key, Set.of()));
    }

    void at(long time, Runnable work) {
        timers.computeIfAbsent(time, _ -> new ArrayList<>()).add(work);
    }

    void runTimers() {
        while (!timers.isEmpty() && timers.firstKey() <= now) {
            timers.pollFirstEntry().getValue().forEach(Runnable::run);
        }
    }

    void proposeForJob(long jobId, LongFunction<Command> command) {
        propose(jobId, command, () -> dirtyJobs.add(jobId));
    }

    void exit(Placement as, WorkerExit exit) {
        proposeForJob(
                as.jobId(),
                at -> new Command.ReportWorkerExited(at, as.jobId(), as.epoch(), as.rank(), exit));
    }

    void cancel(long jobId, String reason) {
        proposeForJob(jobId, at -> new Command.CancelJob(at, jobId, ACTOR, reason));
    }

    /// Proposes a command; its subject is looked at again when the answer has come.
    void propose(Object subject, LongFunction<Command> command, Runnable again) {
        proposals++;
        proposing.merge(subject, 1, Integer::sum);
        Runnable release =
                () -> {
                    proposing.computeIfPresent(
                            subject, (_, count) -> count == 1 ? null : count - 1);
                    again.run();
                };
        effects.propose(
                command,
                outcome -> {
                    proposals--;
                    if (outcome.orElse(null) instanceof Outcome.Done) {
                        release.run();
                    } else {
                        at(now + 1_000, release);
                    }
                });
    }

    private static <K, V> void remove(Map<K, Set<V>> index, K key, V value) {
        index.computeIfPresent(key, (_, all) -> all.remove(value) && all.isEmpty() ? null : all);
    }
}
