package io.stoker.model.health;

import java.util.ArrayList;
import java.util.List;

/// Turns the readings of one node's GPUs into findings. It has no clock and one writer.
///
/// Temperature depends on load, so it is compared only at steady and similar power: with the GPU's
/// own past and with its peers, by median and MAD. The thresholds are assumptions; they were not
/// fitted to real failures.
public final class NodeDetector {

    /// The time between two points. Samples that come sooner are skipped.
    public static final long STEP_MILLIS = 60_000;

    private static final double DEVIATIONS = 4;
    private static final double MIN_ABOVE_PAST_CELSIUS = 10;

    /// Healthy GPUs differ by their place in the air flow.
    private static final double MIN_ABOVE_PEERS_CELSIUS = 18;

    private static final int MIN_PEERS = 3;

    private final List<GpuHistory> gpus = new ArrayList<>();
    private List<Finding> findings = List.of();
    private long nextAt = Long.MIN_VALUE;

    /// Starts without a past.
    public NodeDetector() {}

    /// Takes one sample of each GPU.
    ///
    /// @param now milliseconds on any clock that does not go back
    /// @param samples in index order; another UUID at an index starts a new history
    /// @return all current findings, at most [Finding#MAX_PER_NODE]
    public List<Finding> observe(long now, List<GpuSample> samples) {
        if (now < nextAt) {
            return findings;
        }
        nextAt = now + STEP_MILLIS;
        gpus.subList(Math.min(samples.size(), gpus.size()), gpus.size()).clear();
        for (int i = 0; i < samples.size(); i++) {
            GpuSample sample = samples.get(i);
            if (i == gpus.size()) {
                gpus.add(new GpuHistory(sample.uuid()));
            } else if (!gpus.get(i).uuid.equals(sample.uuid())) {
                gpus.set(i, new GpuHistory(sample.uuid()));
            }
            gpus.get(i).add(now, sample);
        }
        List<Point> points = gpus.stream().filter(GpuHistory::settled).map(Point::of).toList();
        for (Point point : points) {
            List<Point> peers =
                    points.stream().filter(peer -> !peer.gpu().equals(point.gpu())).toList();
            point.gpu().judged(now, anomaly(point, peers));
        }
        List<Finding> found = new ArrayList<>();
        for (int i = 0; i < gpus.size(); i++) {
            gpus.get(i).report(i, found);
        }
        findings = found.stream().limit(Finding.MAX_PER_NODE).toList();
        return findings;
    }

    /// A settled GPU against its own past; both numbers are `NaN` while it has none.
    private record Point(GpuHistory gpu, double abovePast, double deviation) {
        static Point of(GpuHistory gpu) {
            double[] past = gpu.past();
            return new Point(gpu, gpu.celsius() - Medians.of(past), Medians.deviation(past));
        }
    }

    private static String anomaly(Point point, List<Point> peers) {
        GpuHistory gpu = point.gpu();
        // A warmer room moves all GPUs from their past, and is no fault of one.
        double[] moved =
                peers.stream().mapToDouble(Point::abovePast).filter(Double::isFinite).toArray();
        double room = moved.length == 0 ? 0 : Math.max(0, Medians.of(moved));
        if (point.abovePast() - room
                > Math.max(MIN_ABOVE_PAST_CELSIUS, DEVIATIONS * point.deviation())) {
            return GpuHistory.text(
                    "%.0f C at %.0f W is %.0f C above its own past",
                    gpu.celsius(), gpu.watts(), point.abovePast());
        }
        double[] others =
                peers.stream()
                        .map(Point::gpu)
                        .filter(peer -> GpuHistory.similar(peer.watts(), gpu.watts()))
                        .mapToDouble(GpuHistory::celsius)
                        .toArray();
        double abovePeers = gpu.celsius() - Medians.of(others);
        if (others.length >= MIN_PEERS
                && abovePeers
                        > Math.max(
                                MIN_ABOVE_PEERS_CELSIUS, DEVIATIONS * Medians.deviation(others))) {
            return GpuHistory.text(
                    "%.0f C at %.0f W is %.0f C above its peers",
                    gpu.celsius(), gpu.watts(), abovePeers);
        }
        return "";
    }
}
