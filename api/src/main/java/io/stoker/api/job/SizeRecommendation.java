package io.stoker.api.job;

import io.stoker.api.schema.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("What one worker should request, by its measured use. What was not measured is null.")
public record SizeRecommendation(
        @Nullable Double cpus,
        @Nullable Long memoryMib,
        @Doc("a share of one GPU") @Nullable Double gpus,
        double measuredSeconds,
        @Doc("the resources that `rightSize` lets the cluster change") List<String> applies) {}
