package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.physics.SaveCost;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Reads `saving`: what the periodic checkpoints of all jobs cost.
///
/// ```yaml
/// checkpoint: 10m
/// saving: {size: 80, tier: remote, bandwidth: 100, copy: 25, background: true}
/// ```
///
/// `size` is 1e9 bytes on each GPU. `tier` is `local`, `peer` or `remote`, whose `bandwidth` counts
/// for a node, a GPU and the cluster, in 1e9 bytes a second. `copy` is the bandwidth from a GPU to
/// its node's memory; without `background` a gang stops until all is written.
final class SavingReader {

    private static final List<String> KEYS =
            List.of("size", "tier", "bandwidth", "copy", "background");

    /// Assumed: half of a PCIe 5 link.
    private static final double COPY = 25;

    private SavingReader() {}

    static Optional<SaveCost> read(Section fields) {
        Optional<SaveCost> cost =
                fields.section("saving", KEYS, "{size: 80, tier: remote}").map(SavingReader::cost);
        String checkpoint = fields.text("checkpoint").orElse("none");
        if (cost.isPresent() && (checkpoint.equals("none") || checkpoint.equals("notice"))) {
            throw new ExperimentException(
                    fields.at("saving"),
                    "saving: expected checkpoint with a time such as 10m beside it, found "
                            + checkpoint);
        }
        return cost;
    }

    private static SaveCost cost(Section own) {
        SaveCost.Tier tier =
                SaveCost.Tier.valueOf(
                        own.oneOf("tier", List.of("local", "peer", "remote"))
                                .orElse("remote")
                                .toUpperCase(Locale.ROOT));
        return new SaveCost(
                own.gigabytes("size", false)
                        .orElseThrow(() -> PhysicsReader.missing(own, "saving", "size")),
                tier,
                own.gigabytesPerSecond("bandwidth").orElse(usual(tier)),
                own.gigabytesPerSecond("copy").orElse(COPY),
                own.truth("background").orElse(true));
    }

    /// Assumed: a few fast disks, half of a network card of 400 Gbit/s, and a store in the middle
    /// of the 50 to 200 that large runs are reported to have.
    private static double usual(SaveCost.Tier tier) {
        return switch (tier) {
            case LOCAL -> 20;
            case PEER -> 25;
            case REMOTE -> 100;
        };
    }
}
