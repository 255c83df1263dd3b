package io.stoker.kubernetes.trial;

import io.stoker.control.Outcome;
import io.stoker.control.check.Invariants;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.StateRestorer;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Pod;
import io.stoker.model.Cause;
import io.stoker.model.Command;
import io.stoker.model.Draws;
import io.stoker.model.FeatureLevel;
import io.stoker.model.NodeSpec;
import io.stoker.model.PolicySpec;
import io.stoker.model.Realm;
import io.stoker.model.WorkerExit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Competing gangs while the leader and the apiserver are killed, nodes and pods are deleted, and
/// another scheduler takes GPUs. No node may be overbooked, no gang stay partly bound, and none be
/// lost.
public final class PodTrial {
    private static final int GPUS = 8;
    private static final long START = 1_000_000;
    private static final long FAULTS_UNTIL = START + 60_000;
    private static final long END = FAULTS_UNTIL + 3_600_000;

    /// How long after the last fault a gang may be partly bound.
    private static final long PARTLY_MILLIS = 30_000;

    final Draws draws;
    final ApiModel api = new ApiModel(this::changed);
    final Map<String, KubeNode> nodes = new TreeMap<>();
    final Set<String> knownNodes = new TreeSet<>();
    final Map<String, String> explained = new TreeMap<>();
    long now = START;

    private final TreeMap<Long, ArrayDeque<Runnable>> agenda = new TreeMap<>();
    private final List<Owner> owners = new ArrayList<>();
    private final Set<String> started = new TreeSet<>();
    private final Map<String, Long> boundAt = new TreeMap<>();
    private SimulatedLeader leader;
    private Optional<String> violation = Optional.empty();
    private long apiserverAt;
    private long disturbedAt;
    private int uids;
    private int binds;
    private boolean ended;

    /// @param violation the first rule that was broken
    public record Result(Optional<String> violation, int binds, String digest) {}

    /// Makes a gang's pods again, under the same names, until they have all run together.
    private static final class Owner {
        String name = "";
        int size;
        int gpus;
        int priority;
        long ranSince;
        long partlySince;
        boolean done;
    }

    private PodTrial(long seed) {
        draws = Draws.stream(seed, "kubernetes");
        leader = new SimulatedLeader(this, new ClusterState());
    }

    public static Result run(long seed, int gangs) {
        var trial = new PodTrial(seed);
        try {
            trial.begin(gangs);
            while (trial.violation.isEmpty() && !trial.ended && trial.now < END) {
                trial.step();
            }
        } catch (RuntimeException bug) {
            trial.violate(bug.toString());
        }
        trial.owners.stream()
                .filter(owner -> !owner.done)
                .findFirst()
                .ifPresent(owner -> trial.violate("gang %s never ran".formatted(owner.name)));
        if (trial.now >= END) {
            ClusterState state = trial.leader.state();
            trial.violate(
                    "left over: jobs %s, other pods %s, nodes %s"
                            .formatted(
                                    state.image().jobs().stream()
                                            .filter(job -> !job.state().terminal())
                                            .map(job -> job.id() + " " + job.state())
                                            .toList(),
                                    state.foreign().values().stream()
                                            .filter(use -> use.gpus() > 0)
                                            .toList(),
                                    state.nodes().stream()
                                            .map(node ->
                                                    "%s %s %s with %d workers"
                                                            .formatted(
                                                                    node.spec().name(),
                                                                    node.state(),
                                                                    node.drainReason(),
                                                                    node.holders().size()))
                                            .toList()));
        }
        return new Result(trial.violation, trial.binds, trial.leader.state().digest());
    }

    /// {@return a cluster of one node, to which the caller adds pods}
    static PodTrial withoutFaults() {
        var trial = new PodTrial(1);
        trial.setUp(new Command.RaiseFeatureLevel(START, FeatureLevel.NEWEST));
        trial.addNode("n1");
        trial.advance(FAULTS_UNTIL - START);
        return trial;
    }

    void advance(long millis) {
        long until = now + millis;
        while (now < until) {
            step();
        }
    }

    private void step() {
        now = agenda.firstKey();
        agenda.pollFirstEntry().getValue().forEach(Runnable::run);
    }

    void setUp(Command command) {
        leader.propose(
                _ -> command,
                outcome -> {
                    if (outcome.orElse(null) instanceof Outcome.Refused refused) {
                        violate("set-up refused: " + refused.rejection().message());
                    }
                });
    }

    private void begin(int gangs) {
        setUp(new Command.RaiseFeatureLevel(now, FeatureLevel.NEWEST));
        setUp(
                new Command.SetPolicy(
                        now,
                        PolicySpec.DEFAULT
                                .withOrder("priority")
                                .withBackfill(draws.happens(0.5) ? "easy" : "none")
                                .withPreemption(draws.happens(0.7) ? "priority" : "off"),
                        "trial"));
        for (int i = 4 + draws.below(5); i > 0; i--) {
            addNode("n" + i);
        }
        for (int i = 0; i < gangs; i++) {
            var owner = new Owner();
            owner.name = "g" + i;
            owner.size = 1 + draws.below(4);
            owner.gpus = 1 << draws.below(4);
            owner.priority = 100 * draws.below(3);
            after(draws.between(0, 40_000), () -> owners.add(owner));
        }
        for (int i = 0; i < 20; i++) {
            after(draws.between(1_000, FAULTS_UNTIL - START), this::fault);
        }
        after(250, this::tick);
    }

    private void addNode(String name) {
        NodeSpec spec =
                NodeSpec.simulated(name, GPUS, "H100").toBuilder()
                        .labels(new TreeMap<>(Map.of("v", "" + now)))
                        .build();
        KubeNode node = KubeNode.of(spec, Amounts.of(GPUS, 64_000, 65_536, 110), List.of(), "");
        knownNodes.add(name);
        nodes.put(name, node);
        leader.watch(to -> to.node(name, node));
    }

    void after(long millis, Runnable work) {
        agenda.computeIfAbsent(now + millis, _ -> new ArrayDeque<>()).add(work);
    }

    boolean apiserverUp() {
        return now >= apiserverAt;
    }

    boolean faulty(double chance) {
        return now < FAULTS_UNTIL && draws.happens(chance);
    }

    void violate(String rule) {
        violation = violation.or(() -> Optional.of("at %d ms: %s".formatted(now - START, rule)));
    }

    private void fault() {
        disturbedAt = now;
        String node = List.copyOf(knownNodes).get(draws.below(knownNodes.size()));
        List<Pod> pods = api.pods();
        switch (draws.below(7)) {
            case 0 -> {
                SimulatedLeader old = leader;
                old.kill();
                after(
                        draws.between(300, 3_000),
                        () -> {
                            if (leader == old) {
                                leader =
                                        new SimulatedLeader(
                                                this, StateRestorer.restore(old.state().image()));
                            }
                        });
            }
            case 1 -> {
                apiserverAt = now + draws.between(500, 5_000);
                leader.list();
            }
            case 2 -> leader.list();
            case 3 -> {
                nodes.remove(node);
                leader.watch(to -> to.node(node, null));
                after(
                        2_000,
                        () ->
                                api.pods().stream()
                                        .filter(pod -> pod.node().equals(node))
                                        .forEach(api::remove));
                after(5_000, () -> addNode(node));
            }
            case 4 ->
                    pods.stream()
                            .skip(draws.below(pods.size() + 1))
                            .findFirst()
                            .ifPresent(api::remove);
            case 5 -> addNode(node);
            default -> {
                int gpus = 1 + draws.below(4);
                if (used(node, true) + gpus <= GPUS) {
                    var pod =
                            new Pod(
                                    "other",
                                    "p" + ++uids,
                                    "" + uids,
                                    Amounts.of(gpus, 100, 64, 1),
                                    node,
                                    Optional.empty(),
                                    Optional.empty());
                    api.put(pod);
                    after(draws.between(1_000, 20_000), () -> api.remove(pod));
                }
            }
        }
    }

    /// @param recent whether the pods count that another scheduler has just bound: Kubernetes gives
    ///   two schedulers no way to avoid that race
    private long used(String node, boolean recent) {
        return api.pods().stream()
                .filter(pod -> pod.node().equals(node) && !pod.finished())
                .filter(pod ->
                        recent
                                || pod.placement().isPresent()
                                || now > boundAt.getOrDefault(pod.uid(), 0L) + 10_000)
                .mapToLong(pod -> pod.requests().get(Amounts.GPU))
                .sum();
    }

    int apply(Call call) {
        int status = api.apply(call);
        if (call instanceof Call.Explain(Pod pod, String message, _)) {
            explained.put(pod.key(), message);
        }
        if (call instanceof Call.Bind && status == 201) {
            binds++;
            if (used(call.pod().node(), false) > GPUS) {
                violate(
                        "node %s is overbooked by pod %s"
                                .formatted(call.pod().node(), call.pod().name()));
            }
        }
        return status;
    }

    /// The kubelet's part.
    private void changed(Pod pod, boolean gone) {
        leader.watch(to -> {
            if (gone) {
                to.podDeleted(pod);
            } else {
                to.pod(pod);
            }
        });
        if (gone || pod.node().isEmpty()) {
            return;
        }
        boundAt.putIfAbsent(pod.uid(), now);
        boolean first = started.add(pod.uid());
        if (first || pod.deleting()) {
            after(
                    draws.between(10, 2_000),
                    () ->
                            api.pod(pod.key())
                                    .filter(same -> same.uid().equals(pod.uid()))
                                    .ifPresent(same -> {
                                        if (same.deleting()) {
                                            api.remove(same);
                                        } else if (!same.finished()) {
                                            api.put(
                                                    same.with(
                                                            false,
                                                            phase(
                                                                    used(same.node(), true) > GPUS
                                                                            ? Pod.Phase.FAILED
                                                                            : Pod.Phase.RUNNING)));
                                        }
                                    }));
        }
    }

    private static Pod.Status phase(Pod.Phase phase) {
        return new Pod.Status(
                phase,
                Optional.of(new WorkerExit(137, Cause.NODE, "refused"))
                        .filter(_ -> phase == Pod.Phase.FAILED),
                "",
                true);
    }

    private void tick() {
        owners.stream().filter(owner -> !owner.done).forEach(this::own);
        ClusterState state = leader.state();
        if (now % 2_000 == 0) {
            Invariants.check(state).forEach(this::violate);
        }
        if (now > FAULTS_UNTIL
                && state.finishedCount() == state.jobCount()
                && owners.stream().allMatch(owner -> owner.done)
                && state.free().freeGpuMilli(Realm.REAL) == 1_000L * GPUS * knownNodes.size()) {
            ended = true;
        } else {
            after(250, this::tick);
        }
    }

    private void own(Owner owner) {
        List<Pod> pods = new ArrayList<>();
        for (int rank = 0; rank < owner.size; rank++) {
            String name = owner.name + "-" + rank;
            Optional<Pod> pod = api.pod("ml/" + name);
            pod.filter(Pod::finished).ifPresentOrElse(api::remove, () -> pod.ifPresent(pods::add));
            if (pod.isEmpty()) {
                api.put(
                        new Pod(
                                "ml",
                                name,
                                "" + ++uids,
                                Amounts.of(owner.gpus, 1_000, 1_024, 1),
                                "",
                                Optional.of(
                                        Needs.of(
                                                new Needs.Member(owner.name, owner.size, ""),
                                                owner.priority)),
                                Optional.empty()));
            }
        }
        List<Pod> bound =
                pods.stream().filter(pod -> !pod.node().isEmpty() && !pod.deleting()).toList();
        boolean whole =
                bound.size() == owner.size
                        && bound.stream()
                                        .map(pod -> pod.placement().orElseThrow().epoch())
                                        .distinct()
                                        .count()
                                == 1;
        owner.partlySince = bound.isEmpty() || whole ? now : owner.partlySince;
        if (now > Math.max(owner.partlySince, disturbedAt) + PARTLY_MILLIS) {
            violate("gang %s stays partly bound".formatted(owner.name));
        }
        if (!whole || bound.stream().anyMatch(pod -> pod.status().phase() != Pod.Phase.RUNNING)) {
            owner.ranSince = now;
        } else if (now - owner.ranSince >= 4_000) {
            owner.done = true;
            bound.forEach(pod -> api.put(pod.with(false, phase(Pod.Phase.SUCCEEDED))));
        }
    }
}
