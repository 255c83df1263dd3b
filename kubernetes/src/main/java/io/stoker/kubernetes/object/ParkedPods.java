package io.stoker.kubernetes.object;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Keeps a long queue from occupying kube-scheduler, which would filter all nodes for each refused
/// pod after every backoff. Such a pod is accepted for any node instead, and its `bind` call stays
/// open until Stoker refuses it.
///
/// kube-scheduler counts the pod as on that node meanwhile. So it must have no volumes, ports or
/// devices, and no other pod's affinity or spread constraint may mean it.
public final class ParkedPods {
    /// Shorter than the timeout of kube-scheduler's request.
    public static final long MAX_MILLIS = 540_000;

    /// Each takes a connection, and gangs need the others.
    private static final int MAX_PODS = 6_000;

    private record Entry(Pod pod, Consumer<Extender.Answer> done) {}

    private final Map<String, Entry> parked = new LinkedHashMap<>();

    /// Waiting pods whose filters depend on where other pods are.
    private final Map<String, Pod> dependent = new LinkedHashMap<>();

    public boolean has(Pod pod) {
        return parked.containsKey(pod.uid());
    }

    /// {@return whether the pod is parked from now on}
    public boolean add(Pod pod) {
        if (parked.size() < MAX_PODS
                && dependent.values().stream().noneMatch(other -> means(other, pod))) {
            parked.put(pod.uid(), new Entry(pod, _ -> {}));
        }
        return has(pod);
    }

    /// Takes a parked pod's `bind` call.
    ///
    /// @return what ends that call, if it is still open
    public Runnable hold(Pod pod, Consumer<Extender.Answer> done, String why) {
        release(pod);
        var entry = new Entry(pod, done);
        parked.put(pod.uid(), entry);
        return () -> {
            if (parked.remove(pod.uid(), entry)) {
                done.accept(Extender.Answer.error(why));
            }
        };
    }

    public void release(Pod pod) {
        if (parked.remove(pod.uid()) instanceof Entry entry) {
            entry.done().accept(Extender.Answer.error("the pod is filtered again"));
        }
    }

    /// {@return whether parked pods may have falsified this pod's last offer}
    public boolean changed(Pod pod, boolean gone) {
        boolean waits = pod.waits() && !gone;
        if (parked.get(pod.uid()) instanceof Entry entry
                && !(waits && entry.pod().traits().equals(pod.traits()))) {
            release(pod);
        }
        Needs.Filters filters = pod.needs().map(Needs::filters).orElse(Needs.Filters.NONE);
        boolean depends =
                !filters.spreads().isEmpty()
                        || !filters.seeks().isEmpty()
                        || !pod.traits().avoids().isEmpty();
        Pod before = depends && waits ? dependent.put(pod.uid(), pod) : dependent.remove(pod.uid());
        List<Pod> meant =
                depends && before == null
                        ? parked.values().stream()
                                .map(Entry::pod)
                                .filter(other -> means(pod, other))
                                .toList()
                        : List.of();
        meant.forEach(this::release);
        return !meant.isEmpty();
    }

    private static boolean means(Pod pod, Pod other) {
        Needs.Filters filters = pod.needs().map(Needs::filters).orElse(Needs.Filters.NONE);
        return Stream.of(filters.spreads(), filters.seeks(), pod.traits().avoids())
                .flatMap(List::stream)
                .anyMatch(term -> term.matches(other));
    }
}
