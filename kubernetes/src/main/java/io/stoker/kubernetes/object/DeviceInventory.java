package io.stoker.kubernetes.object;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The devices of each node, from the current ResourceSlices.
public final class DeviceInventory {

    private final Map<String, DeviceSlice> slices = new LinkedHashMap<>();
    private final Map<String, Map<String, DeviceSlice>> byNode = new LinkedHashMap<>();

    /// For each driver, how many of its slices are not countable.
    private final Map<String, Integer> uncountable = new LinkedHashMap<>();

    private final Map<String, Amounts> counts = new LinkedHashMap<>();

    /// @param found null for a deleted slice
    /// @param changed gets the nodes whose devices may differ now
    /// @return whether claims may count differently now
    public boolean put(String name, @Nullable DeviceSlice found, Consumer<String> changed) {
        boolean none = slices.isEmpty();
        DeviceSlice before = found == null ? slices.remove(name) : slices.put(name, found);
        if (Objects.equals(before, found)) {
            return false;
        }
        Set<String> drivers = new TreeSet<>(uncountable.keySet());
        if (before != null) {
            index(before, -1, changed);
        }
        if (found != null) {
            index(found, 1, changed);
        }

        if (none != slices.isEmpty() || !drivers.equals(uncountable.keySet())) {
            counts.clear();
            byNode.keySet().forEach(changed);
            return true;
        }
        return false;
    }

    private void index(DeviceSlice slice, int sign, Consumer<String> changed) {
        if (!slice.countable()) {
            uncountable.merge(slice.pool().driver(), sign, (a, b) -> a + b == 0 ? null : a + b);
            return;
        }
        var own = byNode.computeIfAbsent(slice.node(), _ -> new TreeMap<>());
        own.compute(slice.name(), (_, _) -> sign > 0 ? slice : null);
        if (own.isEmpty()) {
            byNode.remove(slice.node());
        }
        counts.remove(slice.node());
        changed.accept(slice.node());
    }

    public boolean isEmpty() {
        return slices.isEmpty();
    }

    public boolean isCountable(String driver) {
        return !uncountable.containsKey(driver);
    }

    private Stream<DeviceSlice> on(String node) {
        Collection<DeviceSlice> all = byNode.getOrDefault(node, Map.of()).values();
        return all.stream()
                .filter(one ->
                        isCountable(one.pool().driver())
                                && all.stream()
                                        .noneMatch(other -> other.pool().replaces(one.pool())));
    }

    public Stream<DeviceSlice> on(String node, String driver) {
        return on(node).filter(one -> one.pool().driver().equals(driver));
    }

    public Stream<DeviceAttributes> devices(String node) {
        return on(node).flatMap(one -> one.devices().values().stream());
    }

    /// {@return those of the named devices that a node has}
    public Stream<DeviceAttributes> devices(String node, List<String> names) {
        return on(node).flatMap(one ->
                names.stream().flatMap(name -> Stream.ofNullable(one.devices().get(name))));
    }

    public Amounts count(String node) {
        return byNode.containsKey(node)
                ? counts.computeIfAbsent(node, _ -> count(devices(node)))
                : Amounts.NONE;
    }

    public static Amounts count(Stream<DeviceAttributes> devices) {
        return devices.map(one -> one.times(1)).reduce(Amounts.NONE, Amounts::plus);
    }

    /// {@return the least number of such devices on a node that has any; 1 if none is known to}
    public long fewest(DeviceAttributes required, Stream<String> nodes) {
        return nodes.mapToLong(node -> devices(node).filter(one -> one.satisfies(required)).count())
                .filter(count -> count > 0)
                .min()
                .orElse(1);
    }

    /// {@return whether each device that is counted for a selector on a node meets it}
    public boolean allSatisfy(DeviceAttributes required, String node) {
        List<String> counted = required.resources();
        return !counted.isEmpty()
                && isCountable(counted.getFirst())
                && on(node, counted.getFirst()).allMatch(DeviceSlice::exact)
                && devices(node)
                        .allMatch(one ->
                                one.satisfies(required)
                                        || !one.resources().contains(counted.getLast()));
    }
}
