package io.stoker.bench.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.rig.LiveControllers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Competing gangs while the leader of three controllers, the apiserver and kube-scheduler are
/// killed. This class plays the kubelets and the gangs' owners, and checks every list of pods that
/// it reads.
final class GangKills {
    private static final int NODES = 8;
    private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ControlPlane plane;
    private final int gangs;
    private final Map<Integer, Long> wholeSince = new TreeMap<>();
    private final Set<Integer> done = new TreeSet<>();
    private final Map<Integer, Long> partlyBoundSince = new TreeMap<>();
    private final LateVolumes volumes;

    /// The turn of the kill that comes while a gang waits for its volume.
    private final Map<Integer, Integer> heldKills = new TreeMap<>();

    private final Deque<Integer> otherKills = new ArrayDeque<>();
    private final int kills;
    private long longestPartlyBoundNanos;
    private int madeAgain;

    private GangKills(ControlPlane plane, int gangs, int kills, boolean extender)
            throws IOException {
        this.plane = plane;
        this.gangs = gangs;
        this.kills = kills;
        this.volumes = new LateVolumes(plane);
        for (int turn = 0; turn < kills; turn++) {
            // Every other kill of each of the three targets.
            if (extender
                    && turn / 3 % 2 == 0
                    && heldKills.putIfAbsent(gangAt(turn), turn) == null) {
                volumes.claim(gangAt(turn));
            } else {
                otherKills.add(turn);
            }
        }
    }

    private int gangAt(int turn) {
        return (int) ((turn + 1L) * gangs / (kills + 2));
    }

    private static int size(int gang) {
        return 2 + gang % 3;
    }

    /// @throws IllegalStateException when a node is overbooked, or a gang stays partly bound or
    ///   never runs whole
    static Map<String, Object> run(
            ControlPlane plane, String stoker, int gangs, int kills, boolean extender)
            throws IOException, InterruptedException {
        plane.createNodes(NODES);
        var run = new GangKills(plane, gangs, kills, extender);
        try (LiveControllers controllers =
                LiveControllers.start(
                        stoker,
                        List.of(
                                "--kubeconfig",
                                plane.kubeconfig(),
                                "--kube-binding",
                                extender ? "extender" : "direct"))) {

            var killer = new Kills(plane, controllers, extender);
            int made = run.round();
            long progressAt = System.nanoTime();
            for (int before = 0; run.done.size() < gangs; before = run.done.size()) {
                run.madeAgain += run.round();
                progressAt = run.done.size() > before ? System.nanoTime() : progressAt;
                if (System.nanoTime() - progressAt > TIMEOUT_NANOS) {
                    throw new IllegalStateException(
                            "expected %d gangs to run whole, found %d; see %s%n%s"
                                    .formatted(
                                            gangs,
                                            before,
                                            controllers.keepLog(),
                                            plane.tail("scheduler.log")));
                }
                run.killIfDue(killer, run.done.size() > before);
                Thread.sleep(200);
            }
            Map<String, Object> row = BenchResult.row("gangs", gangs, "pods", made);
            row.putAll(killer.counts());
            row.put("podsMadeAgain", run.madeAgain);
            row.put("longestPartlyBoundSeconds", run.longestPartlyBoundNanos / 1e9);
            return row;
        }
    }

    /// @param freed whether GPUs have just become free, so that binds are under way
    private void killIfDue(Kills killer, boolean freed) throws IOException, InterruptedException {
        if (freed && !otherKills.isEmpty() && done.size() >= gangAt(otherKills.getFirst())) {
            Thread.sleep(13L * otherKills.getFirst() % 50);
            killer.kill(otherKills.removeFirst());
        }
        for (var due : new TreeMap<>(heldKills).entrySet()) {
            if (volumes.awaited(due.getKey()) && killer.bindsAreHeld()) {
                killer.kill(due.getValue());
                madeAgain += round();
                volumes.provide(due.getKey());
                heldKills.remove(due.getKey());
            }
        }
    }

    /// Kubernetes binds pod by pod, so a kill between two binds leaves a part until the next leader
    /// or apiserver is there.
    private void requireWhole(int gang, int bound) {
        Long since = partlyBoundSince.remove(gang);
        if (bound > 0 && bound < size(gang)) {
            long now = System.nanoTime();
            long start = since == null ? now : since;
            partlyBoundSince.put(gang, start);
            longestPartlyBoundNanos = Math.max(longestPartlyBoundNanos, now - start);
            if (heldKills.containsKey(gang) || now - start > TIMEOUT_NANOS / 2) {
                throw new IllegalStateException(
                        "gang g%d: expected 0 or %d bound pods, found %d"
                                .formatted(gang, size(gang), bound));
            }
        }
    }

    /// {@return how many pods it made}
    private int round() throws IOException {
        Map<String, JsonNode> pods = new TreeMap<>();
        Map<String, Integer> used = new TreeMap<>();
        for (JsonNode pod : plane.get(ControlPlane.PODS).path("items")) {
            pods.put(pod.at("/metadata/name").asText(), pod);
            String node = pod.at("/spec/nodeName").asText();
            if (!node.isEmpty()
                    && !pod.at("/status/phase").asText().equals("Succeeded")
                    && used.merge(
                                    node,
                                    pod.at("/spec/containers/0/resources/limits/nvidia.com~1gpu")
                                            .asInt(),
                                    Integer::sum)
                            > ControlPlane.GPUS) {
                throw new IllegalStateException("node %s is overbooked".formatted(node));
            }
        }
        List<String> missing = new ArrayList<>();
        for (int gang = 0; gang < gangs; gang++) {
            if (!done.contains(gang)) {
                own(gang, pods, missing);
            }
        }
        plane.create(ControlPlane.PODS, missing.size(), missing::get);
        return missing.size();
    }

    private void own(int gang, Map<String, JsonNode> pods, List<String> missing)
            throws IOException {
        List<String> running = new ArrayList<>();
        int bound = 0;
        for (int rank = 0; rank < size(gang); rank++) {
            String name = "g%d-%d".formatted(gang, rank);
            JsonNode pod = pods.get(name);
            if (pod == null) {
                String json =
                        ControlPlane.pod(
                                name,
                                ControlPlane.gangLabels("g" + gang, size(gang)),
                                1 << gang % 4);
                missing.add(
                        rank == 1 && heldKills.containsKey(gang)
                                ? LateVolumes.mount(json, gang)
                                : json);
            } else if (pod.path("metadata").has("deletionTimestamp")) {
                plane.send("DELETE", ControlPlane.PODS + "/" + name, "{'gracePeriodSeconds': 0}")
                        .join();
            } else if (pod.at("/status/phase").asText().equals("Running")) {
                running.add(name);
                bound++;
            } else if (pod.path("spec").has("nodeName")) {
                phase(name, "Running");
                bound++;
            }
        }
        requireWhole(gang, bound);
        if (running.size() < size(gang)) {
            wholeSince.remove(gang);
        } else if (System.nanoTime() - wholeSince.computeIfAbsent(gang, _ -> System.nanoTime())
                > RUN_NANOS) {
            done.add(gang);
            for (String name : running) {
                phase(name, "Succeeded");
            }
        }
    }

    private void phase(String pod, String phase) throws IOException {
        plane.send(
                        "PATCH",
                        ControlPlane.PODS + "/" + pod + "/status",
                        "{'status': {'phase': '%s'}}".formatted(phase))
                .join();
    }
}
