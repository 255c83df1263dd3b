package io.stoker.control.warning;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.reservation.ReservationImage;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Tells a submitter that maintenance keeps a job from starting. A job for which enough other nodes
/// remain gets no warning.
public final class MaintenanceWarning {

    private MaintenanceWarning() {}

    /// @param job with its queue's defaults
    public static Optional<String> of(ClusterState state, JobSpec job, long now) {
        long fromAt = Math.max(now, job.time().beginAt());
        long millis = job.time().longestMillis();
        List<ReservationImage> windows =
                state.reservations().values().stream()
                        .filter(one ->
                                one.spec().maintenance()
                                        && one.endAt() > fromAt
                                        && (millis == 0 || one.startAt() < fromAt + millis))
                        .sorted(Comparator.comparingLong(ReservationImage::startAt))
                        .toList();
        if (windows.isEmpty()) {
            return Optional.empty();
        }
        Predicate<NodeSpec> selected = NodeSelector.matcher(state.selectorOf(job));
        var freeGpus = new TreeMap<Integer, Integer>();
        state.nodes().stream()
                .filter(node -> node.spec().realm() == job.realm() && selected.test(node.spec()))
                .forEach(node -> freeGpus.put(node.id(), node.spec().gpus().size()));
        if (!fits(job, freeGpus)) {
            return Optional.empty();
        }
        for (ReservationImage window : windows) {
            Map<String, Long> single = window.spec().place().singleGpus();
            for (int id : window.nodes()) {
                if (state.knownNode(id) instanceof Node node
                        && single.get(node.spec().name()) instanceof Long mask) {
                    freeGpus.computeIfPresent(
                            id, (_, gpus) -> Math.max(0, gpus - Long.bitCount(mask)));
                } else {
                    freeGpus.remove(id);
                }
            }
            if (!fits(job, freeGpus)) {
                return Optional.of(text(job, window, fromAt));
            }
        }
        return Optional.empty();
    }

    private static boolean fits(JobSpec job, Map<Integer, Integer> gpusByNode) {
        long gpuMilli =
                job.elastic().active() ? job.gpuMilliOf(job.leastWorkers()) : job.totalGpuMilli();
        return !gpusByNode.isEmpty()
                && gpusByNode.values().stream().mapToLong(gpus -> gpus * 1_000L).sum() >= gpuMilli;
    }

    private static String text(JobSpec job, ReservationImage window, long fromAt) {
        String text =
                "maintenance %s takes nodes that %s needs, from %s%s, so it waits"
                        .formatted(
                                window.spec().name(),
                                job.name(),
                                time(window.startAt()),
                                window.endAt() == Long.MAX_VALUE
                                        ? " on"
                                        : " until " + time(window.endAt()));
        long minutesLeft = (window.startAt() - fromAt) / 60_000;
        return minutesLeft < 2
                ? text
                : "%s; with a --time below %s it can start before"
                        .formatted(text, TimeRules.limitText(minutesLeft * 60_000));
    }

    private static Instant time(long at) {
        return Instant.ofEpochSecond(at / 1_000);
    }
}
