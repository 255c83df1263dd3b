package io.stoker.dist.assembly;

import io.stoker.model.capacity.Realm;
import io.stoker.model.edge.Periodic;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.server.api.node.FaultInjector;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.view.Views;
import io.stoker.simulator.edge.live.WallClockDriver;
import io.stoker.simulator.failure.FailureProfile;
import io.stoker.simulator.failure.SteadyFailures;
import io.stoker.simulator.fleet.FleetModel;
import io.stoker.simulator.fleet.RunTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Simulated nodes in a live cluster: they fail by themselves and on request, and their telemetry
/// is marked as made up.
final class DemoFleet implements FaultInjector, AutoCloseable {
    private static final long LEASE_MILLIS = 8_000;
    private static final long TEAMS_MILLIS = 250;
    private static final int RACKS_PER_BLOCK = 16;

    /// A larger fleet has the failures of this many nodes, and reports them without heartbeats.
    private static final int SMALL_FLEET = 64;

    private static final int NODES_PER_RACK = 4;
    private final LiveShell shell;
    private final WallClockDriver driver;
    private final DemoService service;
    private final DemoTeams teams;
    private final boolean warm;
    private final ScheduledThreadPoolExecutor telemetry;

    private DemoFleet(LiveShell shell, WallClockDriver driver, ClusterPlan.DemoPlan plan) {
        this.service = new DemoService(shell, plan);
        this.teams = new DemoTeams(shell, plan);
        this.warm = plan.milliJobsPerMinute() > 0;
        this.shell = shell;
        this.driver = driver;
        this.telemetry =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("demo-telemetry").factory());
    }

    /// Makes the fleet and attaches it to the shell; its nodes rest until [#start].
    static DemoFleet attach(LiveShell shell, ClusterPlan.DemoPlan plan) {
        WallClockDriver driver = new WallClockDriver(nodes(plan), model(plan), plan.seed(), shell);
        shell.attach(driver);
        return new DemoFleet(shell, driver, plan);
    }

    private static FleetModel model(ClusterPlan.DemoPlan plan) {
        double often = plan.speed() * Math.min(1, (double) SMALL_FLEET / plan.nodes());
        SteadyFailures usual = (SteadyFailures) FailureProfile.OCTET;
        return FleetModel.OCTET
                .withFailures(
                        new SteadyFailures(
                                usual.name(),
                                usual.leastPerMinute() * often,
                                usual.mostPerMinute() * often,
                                Math.round(usual.leastRepairMillis() / plan.speed()),
                                Math.round(usual.mostRepairMillis() / plan.speed())))
                .withRuns((_, spec) -> {
                    RunTimes.Run run = RunTimes.of(spec);
                    return run.millis() == RunTimes.FOREVER
                            ? run
                            : new RunTimes.Run(
                                    Math.round(run.millis() / plan.speed()),
                                    run.exit(),
                                    run.utilizationRatio());
                });
    }

    private static List<NodeSpec> nodes(ClusterPlan.DemoPlan plan) {
        List<NodeSpec> nodes = new ArrayList<>();
        for (int i = 1; i <= plan.nodes(); i++) {
            int block = (i - 1) / (NODES_PER_RACK * RACKS_PER_BLOCK);
            nodes.add(
                    NodeSpec.simulated("sim-" + i, plan.gpusPerNode(), plan.gpuType())
                            .in(
                                    block == 0 ? "sim-block" : "sim-block-" + (block + 1),
                                    "sim-rack-" + ((i - 1) / NODES_PER_RACK + 1))
                            .withLease(plan.nodes() > SMALL_FLEET ? 0 : LEASE_MILLIS));
        }
        return nodes;
    }

    /// Powers every node on.
    void start() {
        if (warm) {
            // Prices come before any work, or its cost would stay unknown.
            teams.run();
        }
        driver.start();
        Periodic.schedule(telemetry, service, 0, 1, TimeUnit.SECONDS);
        Periodic.schedule(
                telemetry,
                this::copyTelemetry,
                driver.telemetryMillis(),
                driver.telemetryMillis(),
                TimeUnit.MILLISECONDS);
        if (warm) {
            Periodic.schedule(telemetry, teams, TEAMS_MILLIS, TEAMS_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public Optional<String> inject(Injection injection) {
        try {
            driver.inject(
                    injection.nodeId(),
                    injection.gpu(),
                    injection.kind(),
                    injection.durationMillis(),
                    injection.message());
            return Optional.empty();
        } catch (IllegalArgumentException | IllegalStateException refused) {
            return Optional.of(DataDirectory.message(refused));
        }
    }

    @Override
    public void close() {
        telemetry.shutdownNow();
        driver.close();
    }

    private void copyTelemetry() {
        for (NodeImage node : shell.views().nodes()) {
            if (node.spec().realm() == Realm.SIMULATED) {
                List<Views.GpuReading> readings =
                        driver.telemetry(node.id()).stream().map(DemoFleet::reading).toList();
                shell.telemetry(node.id(), readings);
            }
        }
    }

    private static Views.GpuReading reading(io.stoker.simulator.fleet.GpuReading made) {
        return new Views.GpuReading(
                made.index(),
                true,
                true,
                made.utilizationRatio(),
                made.memoryUsedBytes(),
                made.temperatureCelsius(),
                made.powerWatts(),
                made.energyMillijoules(),
                0,
                0);
    }
}
