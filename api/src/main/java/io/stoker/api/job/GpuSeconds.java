package io.stoker.api.job;

import io.stoker.api.schema.Doc;

@Doc("GPU time by use. Once nothing is held any more, `held` is the sum of the others.")
public record GpuSeconds(
        double held, double startup, double useful, double lost, double draining) {}
