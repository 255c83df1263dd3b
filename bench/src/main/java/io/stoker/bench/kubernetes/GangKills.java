package io.stoker.bench.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.rig.LiveControllers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Competing gangs while the leader of three controllers and the apiserver are killed. This class
/// plays the kubelets and the gangs' owners, and checks every list of pods that it reads.
final class GangKills {
    private static final int NODES = 8;
    private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ControlPlane plane;
    private final int gangs;
    private final Map<Integer, Long> wholeSince = new TreeMap<>();
    private final Set<Integer> done = new TreeSet<>();
    private int madeAgain;

    private GangKills(ControlPlane plane, int gangs) {
        this.plane = plane;
        this.gangs = gangs;
    }

    private static int size(int gang) {
        return 2 + gang % 3;
    }

    /// @throws IllegalStateException when a node is overbooked, or a gang never runs whole
    static Map<String, Object> run(ControlPlane plane, String stoker, int gangs, int kills)
            throws IOException, InterruptedException {
        plane.createNodes(NODES);
        var run = new GangKills(plane, gangs);
        try (LiveControllers controllers =
                LiveControllers.start(stoker, List.of("--kubeconfig", plane.kubeconfig()))) {

            int killed = 0;
            int made = run.round();
            long progressAt = System.nanoTime();
            for (int before = 0; run.done.size() < gangs; before = run.done.size()) {
                run.madeAgain += run.round();
                progressAt = run.done.size() > before ? System.nanoTime() : progressAt;
                if (System.nanoTime() - progressAt > TIMEOUT_NANOS) {
                    throw new IllegalStateException(
                            "expected %d gangs to run whole, found %d; see %s"
                                    .formatted(gangs, before, controllers.keepLog()));
                }
                // GPUs have just become free, so binds are under way.
                if (run.done.size() > before
                        && killed < kills
                        && run.done.size() >= (killed + 1L) * gangs / (kills + 2)) {
                    Thread.sleep(13L * killed % 50);
                    if (killed++ % 2 == 0) {
                        controllers.killAndRestartLeader();
                    } else {
                        plane.script("crash");
                    }
                }
                Thread.sleep(200);
            }
            return BenchResult.row(
                    "gangs",
                    gangs,
                    "pods",
                    made,
                    "leaderKills",
                    (killed + 1) / 2,
                    "apiserverKills",
                    killed / 2,
                    "podsMadeAgain",
                    run.madeAgain);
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
        for (int rank = 0; rank < size(gang); rank++) {
            String name = "g%d-%d".formatted(gang, rank);
            JsonNode pod = pods.get(name);
            if (pod == null) {
                missing.add(
                        ControlPlane.pod(
                                name,
                                "'stoker.io/gang': 'g%d', 'stoker.io/gang-size': '%d'"
                                        .formatted(gang, size(gang)),
                                1 << gang % 4));
            } else if (pod.path("metadata").has("deletionTimestamp")) {
                plane.send("DELETE", ControlPlane.PODS + "/" + name, "{'gracePeriodSeconds': 0}")
                        .join();
            } else if (pod.at("/status/phase").asText().equals("Running")) {
                running.add(name);
            } else if (pod.path("spec").has("nodeName")) {
                phase(name, "Running");
            }
        }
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
