package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import org.jspecify.annotations.Nullable;

@Doc("The rate of the job generator.")
public record GeneratorSettings(
        double jobsPerMinute,
        @Doc("null when the rate is none of the presets") @Nullable String preset,
        boolean paused,
        long seed) {}
