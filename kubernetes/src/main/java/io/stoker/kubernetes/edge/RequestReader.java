package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.Amounts;
import java.math.RoundingMode;

/// Reads what a pod needs of its node.
final class RequestReader {
    private RequestReader() {}

    /// As a kubelet counts: sidecars run beside everything after them, other init containers alone.
    static Amounts requests(JsonNode pod) {
        JsonNode spec = pod.path("spec");
        Amounts sidecars = Amounts.NONE;
        Amounts init = Amounts.NONE;
        for (JsonNode container : spec.path("initContainers")) {
            Amounts beside = sidecars.plus(requested(container));
            init = init.max(beside);
            sidecars =
                    container.path("restartPolicy").asText().equals("Always") ? beside : sidecars;
        }
        return spec.path("containers")
                .valueStream()
                .map(RequestReader::requested)
                .reduce(sidecars, Amounts::plus)
                .max(init)
                .max(requested(spec))
                .plus(Constraints.amounts(spec.path("overhead"), RoundingMode.UP))
                .plus(Amounts.of(0, 0, 0, 1));
    }

    private static Amounts requested(JsonNode holder) {
        return Constraints.amounts(holder.path("resources").path("requests"), RoundingMode.UP);
    }
}
