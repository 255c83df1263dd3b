package io.stoker.scheduler.state;

import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.order.OrderTable;
import io.stoker.scheduler.score.BalancedDescent;
import io.stoker.scheduler.score.DotProduct;
import io.stoker.scheduler.score.EnergyBalance;
import io.stoker.scheduler.score.Fragments;
import io.stoker.scheduler.score.GpuClustering;
import io.stoker.scheduler.score.GpuPacking;
import io.stoker.scheduler.score.GradientDescent;
import io.stoker.scheduler.score.IndexedPlacement;
import io.stoker.scheduler.score.IntelligentScore;
import io.stoker.scheduler.score.NodeScore;
import io.stoker.scheduler.score.OpenbBestFit;
import io.stoker.scheduler.score.Placement;
import io.stoker.scheduler.score.RandomScore;
import io.stoker.scheduler.score.ScoredPlacement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The names in a policy, and the one list of placements. Orders are listed in [OrderTable].
public final class Policies {

    /// Whoever the order puts behind makes room.
    public static final String BY_ORDER = "order";

    private static final String ENERGY = "energy";

    /// The placement that looks at what nodes measure.
    private static final String INTELLIGENT = "intelligent";

    private static final Map<String, Placement> PLACEMENTS = placements();

    private static final List<String> BACKFILLS = List.of("none", "easy", "conservative");
    private static final List<String> PREEMPTIONS =
            List.of("off", "priority", BY_ORDER, PolicySpec.TIER_PREEMPTION);
    private static final List<String> DEFRAGMENTS = List.of("off", "on");

    private Policies() {}

    private static Map<String, Placement> placements() {
        Map<String, Placement> all = new LinkedHashMap<>();
        all.put("best-fit", IndexedPlacement.BEST_FIT);
        all.put("first-fit", IndexedPlacement.FIRST_FIT);
        all.put("spread", IndexedPlacement.SPREAD);
        all.put("worst-fit", IndexedPlacement.SPREAD);
        all.put("random", drawn("random", request -> new RandomScore(request.gpus())));
        all.put("dot-product", scored("dot-product", DotProduct::new));
        all.put("openb-best-fit", scored("openb-best-fit", OpenbBestFit::new));
        all.put("gpu-packing", scored("gpu-packing", request -> new GpuPacking(request.gpus())));
        all.put(ENERGY, scored(ENERGY, EnergyBalance::new));
        all.put(INTELLIGENT, scored(INTELLIGENT, IntelligentScore::new));
        all.put(
                "gpu-clustering",
                scored("gpu-clustering", request -> new GpuClustering(request.gpus())));
        all.put("fgd", forMix("fgd", GradientDescent::new));
        all.put(
                "stoker",
                new ScoredPlacement(
                        "stoker",
                        true,
                        ScoredPlacement.Ties.FIRST,
                        BalancedDescent.SLOPE,
                        BalancedDescent::new));
        return all;
    }

    /// A score of the request alone; ties go to the lowest node number.
    private static Placement scored(String word, Function<WorkerRequest, NodeScore> maker) {
        return new ScoredPlacement(
                word, false, ScoredPlacement.Ties.FIRST, 0, (request, _) -> maker.apply(request));
    }

    /// The same, with a draw between equal nodes.
    private static Placement drawn(String word, Function<WorkerRequest, NodeScore> maker) {
        return new ScoredPlacement(
                word, false, ScoredPlacement.Ties.DRAWN, 0, (request, _) -> maker.apply(request));
    }

    /// A score that looks at the mix of work; ties go to the lowest node number.
    private static Placement forMix(
            String word, BiFunction<WorkerRequest, Fragments, NodeScore> maker) {
        return new ScoredPlacement(word, true, ScoredPlacement.Ties.FIRST, 0, maker);
    }

    /// {@return whether queues, not only jobs, decide who is next under this order}
    public static boolean takesTurns(String order) {
        return order.equals(OrderTable.FAIR) || order.equals(OrderTable.MULTIFACTOR);
    }

    /// {@return the order a policy names}
    public static Optional<Order> order(PolicySpec policy) {
        return OrderTable.order(policy);
    }

    /// {@return the placement of this name}
    public static Optional<Placement> placement(String name) {
        return Optional.ofNullable(PLACEMENTS.get(name));
    }

    /// {@return whether the placement of this name looks at what nodes measure}
    public static boolean looksAtConditions(String place) {
        return place.equals(INTELLIGENT);
    }

    /// {@return the ways to let jobs pass one that waits}
    public static List<String> backfillNames() {
        return BACKFILLS;
    }

    /// {@return whether this order looks at priorities: only such an order goes with preemption by
    /// priority}
    public static boolean knowsPriorities(String order) {
        return OrderTable.PRIORITY_ORDERS.contains(order);
    }

    /// {@return the orders that look at priorities}
    public static List<String> priorityOrders() {
        return OrderTable.PRIORITY_ORDERS;
    }

    /// {@return the kinds of preemption}
    public static List<String> preemptionNames() {
        return PREEMPTIONS;
    }

    /// {@return whether jobs are moved so that another finds a place: the words for no and yes}
    public static List<String> defragmentNames() {
        return DEFRAGMENTS;
    }

    /// {@return whether the policy has jobs moved so that another finds a place}
    public static boolean defragments(PolicySpec policy) {
        return policy.defragment().equals("on");
    }

    /// {@return whether jobs may be moved beside this way to let others pass: not where each
    /// waiting job has been promised a start that follows from where others run now}
    public static boolean movesGoWith(String backfill) {
        return !backfill.equals("conservative");
    }

    /// {@return the names of the orders}
    public static List<String> orderNames() {
        return OrderTable.names();
    }

    /// {@return the names of the orders that a queue may have for its own jobs}
    public static List<String> ownOrderNames() {
        return OrderTable.ownNames();
    }

    /// {@return the names of the placements}
    public static List<String> placementNames() {
        return List.copyOf(PLACEMENTS.keySet());
    }
}
