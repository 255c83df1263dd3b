package io.stoker.api.stream;

import io.stoker.api.schema.Doc;

@Doc("The state and load of every GPU.")
public record HeatmapCells(
        int gpus,
        @Doc(
                        "Base64 of two bytes for each GPU. First byte: bits 0 to 3 are the state (0 "
                                + "idle, 1 allocated, 2 draining, 3 faulted, 4 suspect, 5 down, 6 not ready), bit 6 is "
                                + "simulated, bit 7 virtual. Second byte: 0 to 255 for a utilisation of 0 to 1,"
                                + " or for the held share where there is no telemetry")
                String cells) {}
