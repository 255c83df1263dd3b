package io.stoker.api.health;

import io.stoker.api.schema.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Health of one rack.")
public record RackHealth(
        String block,
        String rack,
        HealthSummary summary,
        @Doc("the highest risk of one of its nodes") @Nullable Double maxNodeRisk,
        @Doc("names of up to 20 of its nodes that are not healthy, worst first")
                List<String> unhealthyNodes) {}
