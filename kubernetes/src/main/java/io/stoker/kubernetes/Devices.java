package io.stoker.kubernetes;

import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.DeviceClaim;
import io.stoker.kubernetes.object.DeviceClass;
import io.stoker.kubernetes.object.DeviceSlice;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Pod;
import io.stoker.model.GpuSpec;
import io.stoker.model.NodeSelector;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts the devices that pods claim. kube-scheduler allocates them, so each count errs towards
/// letting a pod through. The setters take null for an object that was deleted.
public final class Devices {
    private final Cache cache;
    private final Map<String, DeviceClass> classes = new LinkedHashMap<>();
    private final Map<String, DeviceClaim> claims = new LinkedHashMap<>();
    private final Map<String, DeviceSlice> slices = new LinkedHashMap<>();
    private final Map<String, Map<String, DeviceSlice>> byNode = new LinkedHashMap<>();

    /// For each driver, how many of its slices are not countable.
    private final Map<String, Integer> uncountable = new LinkedHashMap<>();

    // These may keep a device from the next pod although a worker has ended.
    private final Map<String, DeviceSlice> inexactSlices = new LinkedHashMap<>();
    private final Map<String, DeviceClaim> sharedClaims = new LinkedHashMap<>();

    /// For each claim, the one waiting pod whose request includes it.
    private final Map<String, String> charged = new LinkedHashMap<>();

    Devices(Cache cache) {
        this.cache = cache;
    }

    public void deviceClass(String name, @Nullable DeviceClass found) {
        if (!Objects.equals(
                found, found == null ? classes.remove(name) : classes.put(name, found))) {
            markAll();
        }
    }

    public void slice(String name, @Nullable DeviceSlice found) {
        boolean none = slices.isEmpty();
        DeviceSlice before = found == null ? slices.remove(name) : slices.put(name, found);
        Set<String> drivers = new TreeSet<>(uncountable.keySet());
        if (before != null) {
            index(before, -1);
        }
        if (found != null) {
            index(found, 1);
        }
        if (none != slices.isEmpty() || !drivers.equals(uncountable.keySet())) {
            markAll();
        }
    }

    private void index(DeviceSlice slice, int sign) {
        inexactSlices.compute(slice.name(), (_, _) -> sign > 0 && !slice.exact() ? slice : null);
        if (!slice.countable()) {
            uncountable.merge(slice.driver(), sign, (a, b) -> a + b == 0 ? null : a + b);
            return;
        }
        var own = byNode.computeIfAbsent(slice.node(), _ -> new TreeMap<>());
        own.compute(slice.name(), (_, _) -> sign > 0 ? slice : null);
        if (own.isEmpty()) {
            byNode.remove(slice.node());
        }
        cache.dirtyNodes.add(slice.node());
    }

    public void claim(String key, @Nullable DeviceClaim found) {
        sharedClaims.compute(
                key, (_, _) -> found != null && found.users().size() > 1 ? found : null);
        if (found == null) {
            claims.remove(key);
            charged.remove(key);
        } else {
            claims.put(key, found);
            boundUsers(found).forEach(pod -> cache.dirtyNodes.add(pod.node()));
        }
        cache.relatedChanged(key);
    }

    private void markAll() {
        cache.dirtyNodes.addAll(cache.nodes.keySet());
        cache.dirtyGangs.addAll(cache.gangs.values());
    }

    private Stream<Pod> boundUsers(DeviceClaim claim) {
        return claim.users().stream()
                .flatMap(key -> Stream.ofNullable(cache.pods.get(key)))
                .filter(Tracked::usesNode)
                .map(one -> one.pod);
    }

    private Stream<DeviceSlice> on(String node) {
        return byNode.getOrDefault(node, Map.of()).values().stream()
                .filter(one -> !uncountable.containsKey(one.driver()));
    }

    /// {@return all that a node offers, with its devices}
    Amounts offered(KubeNode node) {
        return on(node.spec().name())
                .map(DeviceSlice::devices)
                .reduce(node.allocatable(), Amounts::plus);
    }

    Optional<GpuSpec> gpu(String node, String driver) {
        return on(node).filter(one -> one.driver().equals(driver))
                .flatMap(one -> one.gpu().stream())
                .findFirst();
    }

    /// {@return the devices that the claims of some bound pods hold}
    Amounts held(Amounts requests) {
        return known(requests)
                .map(one -> wanted(one).max(one.allocated()))
                .reduce(Amounts.NONE, Amounts::plus);
    }

    /// {@return a pod's requests with the devices of all its claims}
    Amounts needed(Pod pod) {
        return known(pod.requests()).map(this::wanted).reduce(pod.requests(), Amounts::plus);
    }

    /// {@return a kind of device of which a node has too few for the claims that a pod adds}
    Optional<String> lacking(Pod pod, Amounts others, KubeNode node) {
        return known(pod.requests())
                .filter(one -> !others.claims().contains(one.key()))
                .map(this::wanted)
                .reduce(Amounts::plus)
                .flatMap(added -> added.lacking(held(others), offered(node)));
    }

    /// kube-scheduler offers no node whose devices are in use, so it cannot confirm a preemption.
    ///
    /// @return whether a pod is sure to pass its filters on a declared node where the counts
    ///   suffice
    boolean countsSuffice(Tracked one) {
        List<String> keys = counted(one.pod.requests());
        return !keys.isEmpty()
                && keys.stream()
                        .allMatch(key ->
                                claims.get(key) instanceof DeviceClaim claim
                                        && claim.exact()
                                        && claim.requests().stream()
                                                .map(List::getFirst)
                                                .allMatch(
                                                        request -> isExact(request, one.needs())));
    }

    private boolean isExact(DeviceClaim.Request request, Needs needs) {
        if (!(classes.get(request.deviceClass()) instanceof DeviceClass known)
                || !known.exact()
                || resources(request).isEmpty()) {
            return false;
        }
        String driver = known.resources().getFirst();
        return Stream.concat(
                        inexactSlices.values().stream()
                                .filter(one -> one.driver().equals(driver))
                                .map(DeviceSlice::node),
                        sharedClaims.values().stream()
                                .filter(one -> one.allocated().get(driver) > 0)
                                .flatMap(this::boundUsers)
                                .map(Pod::node))
                .flatMap(name -> Stream.ofNullable(cache.nodes.get(name)))
                .map(KubeNode::spec)
                .noneMatch(NodeSelector.matcher(String.join(",", needs.selector())));
    }

    /// Without classes or slices the API may be away or forbidden, which must stop no pod.
    private List<String> counted(Amounts requests) {
        return classes.isEmpty() || slices.isEmpty() ? List.of() : requests.claims();
    }

    private Stream<DeviceClaim> known(Amounts requests) {
        return counted(requests).stream().flatMap(key -> Stream.ofNullable(claims.get(key)));
    }

    /// {@return a waiting pod's requests with the devices that no other pod counts}
    ///
    /// @throws IllegalArgumentException while a claim is missing
    Amounts requested(Pod pod) {
        Amounts all = pod.requests();
        for (String key : counted(pod.requests())) {
            if (cache.pods.get(pod.key()) instanceof Tracked tracked
                    && tracked.gang instanceof Gang gang) {
                cache.read(gang, key);
            }
            DeviceClaim claim = claims.get(key);
            if (claim == null) {
                throw new IllegalArgumentException(
                        key + " does not exist yet, or Stoker may not read it");
            }
            if (charge(claim, pod)) {
                all = all.plus(wanted(claim));
            }
        }
        return all;
    }

    private boolean charge(DeviceClaim claim, Pod pod) {
        if (boundUsers(claim).anyMatch(user -> !user.key().equals(pod.key()))) {
            return false;
        }
        Tracked first = cache.pods.get(charged.getOrDefault(claim.key(), ""));
        if (first == null
                || !first.pod.waits() && !first.usesNode()
                || !first.pod.requests().claims().contains(claim.key())) {
            charged.put(claim.key(), pod.key());
        }
        return pod.key().equals(charged.get(claim.key()));
    }

    /// {@return what a claim takes whichever alternatives it gets}
    private Amounts wanted(DeviceClaim claim) {
        var counts = new TreeMap<String, Long>();
        for (List<DeviceClaim.Request> any : claim.requests()) {
            for (String name : resources(any.getFirst())) {
                counts.merge(
                        name,
                        any.stream()
                                .mapToLong(one -> resources(one).contains(name) ? one.count() : 0)
                                .min()
                                .orElseThrow(),
                        Long::sum);
            }
        }
        return new Amounts(counts);
    }

    private List<String> resources(DeviceClaim.Request request) {
        return classes.get(request.deviceClass()) instanceof DeviceClass known
                        && known.resources().stream().noneMatch(uncountable::containsKey)
                ? known.resources()
                : List.of();
    }
}
