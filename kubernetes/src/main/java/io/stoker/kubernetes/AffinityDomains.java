package io.stoker.kubernetes;

import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.MemberRules;
import io.stoker.kubernetes.gang.Planning;
import io.stoker.kubernetes.gang.Slot;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.GangLayout;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Pod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// Chooses the node pool, zone or other domain for pods with required affinity to each other.
/// kube-scheduler would tie them all to wherever the first one lands.
final class AffinityDomains {
    private AffinityDomains() {}

    /// How many of a gang's largest pods a domain holds.
    private record Room(int now, int afterPreemption, int empty) {
        Room plus(Room other) {
            return new Room(
                    now + other.now, afterPreemption + other.afterPreemption, empty + other.empty);
        }

        int grade(int needed) {
            return now >= needed ? 3 : afterPreemption >= needed ? 2 : empty >= needed ? 1 : 0;
        }
    }

    /// Sets [Planning#affinity]. A gang stays with its domain until another is of a better grade.
    ///
    /// @param allowed the nodes of a pod, regardless of any domain
    static void choose(
            Cache cache, Gang gang, MemberRules rules, Function<Tracked, Set<String>> allowed) {
        MemberRules.Near near = rules.near().orElseThrow();
        Planning.Domain domain = gang.planning.affinity;
        Tracked largest =
                Collections.max(
                        near.pods(),
                        Comparator.comparingLong((Tracked one) ->
                                        one.pod.requests().gpus().stream()
                                                .mapToLong(one.pod.requests()::get)
                                                .sum())
                                .thenComparingLong(one -> one.pod.requests().get(Amounts.CPU)));
        Amounts each = cache.devices.needed(largest.pod);
        int needed =
                (int)
                        near.pods().stream()
                                .filter(one -> cache.devices.needed(one.pod).equals(each))
                                .count();
        int max = rules.onePerNode() ? 1 : needed;
        Map<String, Room> rooms = new TreeMap<>();
        for (String name : allowed.apply(largest)) {
            KubeNode node = Objects.requireNonNull(cache.nodes.get(name));
            if (node.spec().labels().get(near.label()) instanceof String value
                    && node.closed().isEmpty()) {

                rooms.merge(
                        near.label() + "=" + value, room(cache, node, largest, max), Room::plus);
            }
        }
        if (rooms.entrySet().stream()
                .allMatch(one ->
                        one.getValue().grade(needed) == 0 || domain.tried.contains(one.getKey()))) {
            domain.tried.clear();
        }
        domain.condition =
                rooms.entrySet().stream()
                        .filter(one -> !domain.tried.contains(one.getKey()))
                        .max(
                                Comparator.comparingInt((Map.Entry<String, Room> one) ->
                                                one.getValue().grade(needed))
                                        .thenComparing(one -> one.getKey().equals(domain.condition))
                                        .thenComparingInt(
                                                one -> -Math.abs(one.getValue().now() - needed)))
                        .map(Map.Entry::getKey)
                        .orElse(near.label());
        domain.pods = new LinkedHashSet<>(near.pods());
        cache.review(gang);
    }

    /// Sets [Planning#layout].
    static void layOut(
            Cache cache, Gang gang, List<Tracked> members, Function<Tracked, Set<String>> allowed) {
        Map<String, GangLayout.Host> hosts = new LinkedHashMap<>();
        List<GangLayout.Member> all = new ArrayList<>();
        for (Tracked one : members) {

            Amounts needs = cache.devices.needed(one.pod);
            all.add(
                    new GangLayout.Member(
                            one.pod,
                            needs,
                            allowed.apply(one).stream()
                                    .map(name ->
                                            hosts.computeIfAbsent(name, _ -> host(cache, name)))
                                    .filter(host ->
                                            needs.lacking(host.used(), host.offered()).isEmpty())
                                    .toList()));
        }
        gang.planning.layOut(cache.now, GangLayout.search(all, cache.now));
    }

    /// {@return whether these places break a rule between the pods}
    static boolean breakRules(Cache cache, Map<Tracked, Slot> chosen) {
        return chosen.size() <= GangLayout.MAX_PODS
                && chosen.values().stream().map(Slot::node).allMatch(cache.nodes::containsKey)
                && GangLayout.search(
                                chosen.entrySet().stream()
                                        .map(pair ->
                                                new GangLayout.Member(
                                                        pair.getKey().pod,
                                                        Amounts.NONE,
                                                        List.of(
                                                                host(
                                                                        cache,
                                                                        pair.getValue().node()))))
                                        .toList(),
                                0)
                        .isEmpty();
    }

    private static GangLayout.Host host(Cache cache, String name) {
        KubeNode node = Objects.requireNonNull(cache.nodes.get(name));
        return new GangLayout.Host(
                node.spec(),
                cache.usage.occupants(name).stream()
                        .map(cache.devices::needed)
                        .reduce(Amounts.NONE, Amounts::plus),
                node.closed().isEmpty() ? cache.devices.offered(node) : Amounts.NONE);
    }

    private static Room room(Cache cache, KubeNode node, Tracked largest, int max) {
        Amounts each = cache.devices.needed(largest.pod);
        ToIntFunction<Predicate<Pod>> beside =
                stays ->
                        fitting(
                                each,
                                cache.usage.occupants(node.spec().name()).stream()
                                        .filter(stays)
                                        .map(cache.devices::needed)
                                        .reduce(Amounts.NONE, Amounts::plus),
                                cache.devices.offered(node),
                                max);
        return new Room(
                beside.applyAsInt(_ -> true),
                beside.applyAsInt(pod ->
                        pod.placement().isEmpty()
                                || pod.traits().priority() >= largest.needs().priority()),
                beside.applyAsInt(_ -> false));
    }

    private static int fitting(Amounts each, Amounts before, Amounts allocatable, int max) {
        int count = 0;
        for (Amounts used = before;
                count < max && each.lacking(used, allocatable).isEmpty();
                used = used.plus(each)) {
            count++;
        }
        return count;
    }
}
