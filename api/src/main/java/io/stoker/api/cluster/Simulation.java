package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("The job generator of a simulated cluster.")
public record Simulation(
        String apiVersion,
        String kind,
        GeneratorSettings spec,
        List<Preset> presets,
        double minimum,
        double maximum,
        Status status) {

    public record Preset(String name, double jobsPerMinute) {}

    public record Status(int simulatedNodes, boolean faultInjection) {}
}
