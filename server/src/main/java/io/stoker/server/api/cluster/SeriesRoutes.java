package io.stoker.server.api.cluster;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.cluster.Cluster;
import io.stoker.api.cluster.ClusterSeries;
import io.stoker.api.job.GpuSeconds;
import io.stoker.model.AccessRole;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `/api/v1/cluster/series`: the cluster's numbers of the last day, for charts. Soft state.
public final class SeriesRoutes implements ResourceApi, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SeriesRoutes.class);
    private static final long STEP_MILLIS = 5_000;
    private static final int MAX_MINUTES = 1_440;

    /// A sample reads every job and node, so the sampler rests this many times as long as it
    /// worked.
    private static final int REST_FACTOR = 100;

    private final Controller controller;
    private final Supplier<Cluster> cluster;
    private final Samples<ClusterSeries.Sample> samples = new Samples<>();
    private final Thread sampler = Thread.ofVirtual().name("stoker-series").unstarted(this::run);

    /// @param cluster the numbers of all queues
    public SeriesRoutes(Controller controller, Supplier<Cluster> cluster) {
        this.controller = controller;
        this.cluster = cluster;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/cluster/series",
                                "cluster",
                                "Cluster metrics over time: every 5 s for an hour, every minute for a day",
                                this::series)
                        .needsClusterWide(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .query("minutes", "integer", "how far back, 1 to 1440, default 15")
                        .replies(ClusterSeries.class));
    }

    public void start() {
        sampler.start();
    }

    private Reply series(Request request) {
        long minutes = request.query().number("minutes").orElse(15L);
        if (minutes < 1 || minutes > MAX_MINUTES) {
            throw Problem.parameter(
                    "minutes", "expected 1 to %d, found %d".formatted(MAX_MINUTES, minutes));
        }
        long now = controller.now();
        List<ClusterSeries.Sample> items = new ArrayList<>(samples.since(now - minutes * 60_000));
        if (items.isEmpty()) {
            items.add(sample(cluster.get()));
        }
        return Reply.json(new ClusterSeries(V1, "ClusterSeries", items));
    }

    private void run() {
        try {
            long restMillis = STEP_MILLIS;
            while (true) {
                Thread.sleep(restMillis);
                long begin = System.nanoTime();
                try {
                    samples.add(controller.now(), sample(cluster.get()));
                } catch (RuntimeException failure) {
                    LOG.warn("no sample for the charts: {}", failure.toString());
                }
                restMillis =
                        Math.clamp(
                                (System.nanoTime() - begin) / 1_000_000 * REST_FACTOR,
                                STEP_MILLIS,
                                60_000);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private static ClusterSeries.Sample sample(Cluster now) {
        GpuSeconds time = now.gpuSeconds();
        double settled = time.startup() + time.useful() + time.lost() + time.draining();
        Cluster.GpuCounts gpus = now.gpus();
        return new ClusterSeries.Sample(
                now.time(),
                gpus.allocatedRatio(),
                now.telemetry().utilizationRatio(),
                settled > 0 ? time.useful() / settled : null,
                now.jobs().pending(),
                now.jobs().running() + now.jobs().scheduled(),
                now.telemetry().powerWatts(),
                now.rates(),
                now.openFaults(),
                gpus.total() - gpus.down() - gpus.faulted() - gpus.suspect());
    }

    @Override
    public void close() {
        sampler.interrupt();
    }
}
