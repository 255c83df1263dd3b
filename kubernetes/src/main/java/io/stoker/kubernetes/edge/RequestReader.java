package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.Amounts;
import java.math.RoundingMode;
import java.util.TreeMap;

/// Reads what a pod needs of its node.
final class RequestReader {
    private RequestReader() {}

    /// As a kubelet counts: sidecars run beside everything after them, other init containers alone.
    static Amounts requests(JsonNode pod) {
        JsonNode spec = pod.path("spec");
        Amounts sidecars = Amounts.NONE;
        Amounts init = Amounts.NONE;
        for (JsonNode container : spec.path("initContainers")) {
            Amounts beside = sidecars.plus(held(pod, container, "initContainerStatuses"));
            init = init.max(beside);
            sidecars =
                    container.path("restartPolicy").asText().equals("Always") ? beside : sidecars;
        }
        return spec.path("containers")
                .valueStream()
                .map(container -> held(pod, container, "containerStatuses"))
                .reduce(sidecars, Amounts::plus)
                .max(init)
                .max(requested(spec))
                .plus(Constraints.amounts(spec.path("overhead"), RoundingMode.UP))
                .plus(new Amounts(Amounts.of(0, 0, 0, 1).byName(), DeviceReader.claimsOf(pod)));
    }

    /// During a resize a container holds the larger of both sizes, unless the kubelet has refused
    /// the new one for good.
    private static Amounts held(JsonNode pod, JsonNode container, String statuses) {
        for (JsonNode status : pod.path("status").path(statuses)) {
            if (status.path("name").equals(container.path("name")) && status.has("resources")) {
                Amounts actual =
                        requested(status)
                                .max(
                                        Constraints.amounts(
                                                status.path("allocatedResources"),
                                                RoundingMode.UP));
                var wanted = new TreeMap<>(requested(container).byName());
                if (pod.at("/status/conditions")
                        .valueStream()
                        .anyMatch(RequestReader::isInfeasible)) {
                    wanted.keySet().removeAll(actual.byName().keySet());
                }
                return actual.max(new Amounts(wanted));
            }
        }
        return requested(container);
    }

    private static boolean isInfeasible(JsonNode condition) {
        return condition.path("type").asText().equals("PodResizePending")
                && condition.path("reason").asText().equals("Infeasible");
    }

    private static Amounts requested(JsonNode holder) {
        return Constraints.amounts(holder.path("resources").path("requests"), RoundingMode.UP);
    }
}
