package io.stoker.server.api.cluster;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.cluster.Cluster;
import io.stoker.api.cluster.ClusterSeries;
import io.stoker.api.job.GpuSeconds;
import io.stoker.model.access.AccessRole;
import io.stoker.server.access.LocalTokens;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.api.tunnel.TunnelRoutes;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.pipeline.OtherControllers;
import io.stoker.server.port.Controller;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `/api/v1/cluster/series`: the cluster's numbers of the last day, for charts.
public final class SeriesRoutes implements ResourceApi, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SeriesRoutes.class);
    private static final long STEP_MILLIS = 5_000;
    private static final int MAX_MINUTES = 1_440;

    /// A sample reads every job and node, so the sampler rests this many times as long as it
    /// worked.
    static final int REST_FACTOR = 100;

    private final Controller controller;
    private final Supplier<Cluster> cluster;
    private final Samples<ClusterSeries.Sample> samples = new Samples<>();
    private final Optional<CurveFile> file;
    private final Thread keeper;
    private final Thread sampler = Thread.ofVirtual().name("stoker-series").unstarted(this::run);

    /// @param cluster the numbers of all queues
    /// @param data absent where the controller keeps no files
    public SeriesRoutes(
            Controller controller,
            Supplier<Cluster> cluster,
            Optional<Path> data,
            OtherControllers others) {
        this.file = data.map(directory -> new CurveFile(directory, controller, samples, others));
        this.keeper =
                Thread.ofPlatform()
                        .name("stoker-curves")
                        .daemon()
                        .unstarted(() -> file.ifPresent(CurveFile::run));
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
                        .replies(ClusterSeries.class),
                Route.get(
                                CurveFile.PATH,
                                "cluster",
                                "With `Upgrade: stoker-tunnel`: sends the charts' curves to another controller",
                                this::curves)
                        .needs(AccessRole.SUBMITTER)
                        .from(Route.Source.SELF));
    }

    public void start() {
        sampler.start();
        keeper.start();
    }

    private Reply curves(Request request) {
        TunnelRoutes.requireUpgrade(request);
        LocalTokens.requireController(request.caller(), "read all curves");
        return new Reply.Served(
                other -> file.ifPresentOrElse(one -> one.send(other), other::close));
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
                    ClusterSeries.Sample sample = sample(cluster.get());
                    samples.add(Instant.parse(sample.time()).toEpochMilli(), sample);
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
                gpus.total() - gpus.down() - gpus.faulted() - gpus.suspect() - gpus.notReady());
    }

    @Override
    public void close() {
        sampler.interrupt();
        file.ifPresent(CurveFile::close);
        keeper.interrupt();
    }
}
