package io.stoker.api.job;

import io.stoker.api.cost.CostEstimate;
import io.stoker.api.schema.Doc;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A job file that was checked and not submitted.")
public record JobDryRun(
        String apiVersion,
        String kind,
        Metadata metadata,
        JobSpecification spec,
        boolean dryRun,
        @Nullable CostEstimate cost) {

    public record Metadata(
            @Doc("always null") @Nullable Long id, String name, Map<String, String> labels) {}
}
