package io.stoker.server.api.cluster;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.cluster.Cluster;
import io.stoker.model.JobState;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.capacity.Realm;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeState;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.access.Identity;
import io.stoker.server.api.explain.WhyShape;
import io.stoker.server.api.job.JobShape;
import io.stoker.server.api.node.NodeShape;
import io.stoker.server.cost.Costs;
import io.stoker.server.http.Json;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import java.util.Arrays;
import java.util.List;

/// The whole cluster in numbers. Safe for any thread.
public final class ClusterShape {

    private final Controller controller;
    private final Views views;
    private final Pulse pulse;
    private final Generator generator;
    private final String version;
    private final long startedAt;

    public ClusterShape(Controller controller, Pulse pulse, Generator generator, String version) {
        this.controller = controller;
        this.views = controller.views();
        this.pulse = pulse;
        this.generator = generator;
        this.version = version;
        this.startedAt = controller.now();
    }

    public Cluster cluster() {
        return cluster(List.of());
    }

    /// {@return the same with the maintenance that affects a caller}
    Cluster cluster(Identity who) {
        return cluster(ComingMaintenance.of(views, who, controller.now()));
    }

    private Cluster cluster(List<Cluster.Maintenance> maintenance) {
        long now = controller.now();
        Totals totals = new Totals();
        NodeShape.Readings readings = new NodeShape.Readings();
        int silentGpus = 0;
        for (NodeImage node : views.nodes()) {
            totals.add(node);
            if (node.state() == NodeState.UP) {
                readings.add(views.telemetry(node.id()));
            } else {
                silentGpus += node.spec().gpus().size();
            }
        }
        views.jobs().forEach(totals::add);
        Controller.JournalStats journal = controller.journalStats();
        JournalStatus members = controller.members().status();
        return new Cluster(
                V1,
                "Cluster",
                version,
                Json.time(now),
                Json.time(startedAt),
                (now - startedAt) / 1000.0,
                views.ready(),
                views.index(),
                totals.nodes(),
                totals.gpus(),
                totals.jobs(),
                pulse.rates(now),
                pulse.waits(),
                JobShape.gpuSeconds(totals.account),
                new Costs(views, now).cluster(),
                withSilent(readings.total(), silentGpus),
                views.faults().stream().filter(fault -> fault.closedAt() == 0).count(),
                new Cluster.Realms(totals.real.json(), totals.simulated.json()),
                new Cluster.Journal(
                        journal.appliedIndex(),
                        journal.sizeBytes(),
                        journal.appends(),
                        journal.commands()),
                WhyShape.policy(views.policy()),
                generator.spec(),
                members.members().stream()
                        .map(one -> ControllerRoutes.shape(members, one))
                        .toList(),
                maintenance.isEmpty() ? null : maintenance);
    }

    /// The GPUs of silent nodes count as not busy, because the allocated share counts them too.
    private static Cluster.Telemetry withSilent(Cluster.Telemetry heard, int silentGpus) {
        return heard.utilizationRatio() instanceof Double ratio
                ? new Cluster.Telemetry(
                        heard.gpus(),
                        heard.simulatedGpus(),
                        ratio * heard.gpus() / (heard.gpus() + silentGpus),
                        heard.maxTemperatureCelsius(),
                        heard.powerWatts())
                : heard;
    }

    /// Counts nodes, GPUs and jobs in one pass.
    private static final class Totals {
        private final int[] nodes = new int[NodeState.values().length];
        private final int[] gpus = new int[NodeShape.GpuState.values().length];
        private final int[] jobs = new int[JobState.values().length];
        private final RealmCount real = new RealmCount();
        private final RealmCount simulated = new RealmCount();
        private int drained;
        private long heldMilli;
        private int heldJobs;
        private GpuTime account = GpuTime.ZERO;

        void add(NodeImage image) {
            nodes[image.state().ordinal()]++;
            drained += image.drained() ? 1 : 0;
            RealmCount realm = image.spec().realm() == Realm.REAL ? real : simulated;
            realm.nodes++;
            for (int i = 0; i < image.spec().gpus().size(); i++) {
                gpus[NodeShape.gpuState(image, i).ordinal()]++;
                heldMilli += NodeShape.heldMilli(image, i);
                realm.gpus++;
                realm.allocated += NodeShape.heldMilli(image, i) > 0 ? 1 : 0;
                realm.virtual += image.spec().gpus().get(i).virtual() ? 1 : 0;
            }
        }

        void add(JobImage job) {
            jobs[job.state().ordinal()]++;
            heldJobs += job.state() == JobState.PENDING && !job.heldBy().isEmpty() ? 1 : 0;
            account = account.plus(job.account());
            RealmCount realm = job.spec().realm() == Realm.REAL ? real : simulated;
            realm.pending += job.state() == JobState.PENDING ? 1 : 0;
            realm.running += job.state() == JobState.RUNNING ? 1 : 0;
        }

        Cluster.NodeCounts nodes() {
            return new Cluster.NodeCounts(
                    real.nodes + simulated.nodes,
                    nodes[NodeState.UP.ordinal()],
                    nodes[NodeState.SUSPECT.ordinal()],
                    nodes[NodeState.LOST.ordinal()],
                    drained,
                    real.nodes,
                    simulated.nodes);
        }

        Cluster.GpuCounts gpus() {
            int total = real.gpus + simulated.gpus;
            return new Cluster.GpuCounts(
                    total,
                    gpus[NodeShape.GpuState.IDLE.ordinal()],
                    gpus[NodeShape.GpuState.ALLOCATED.ordinal()],
                    gpus[NodeShape.GpuState.DRAINING.ordinal()],
                    gpus[NodeShape.GpuState.FAULTED.ordinal()],
                    gpus[NodeShape.GpuState.SUSPECT.ordinal()],
                    gpus[NodeShape.GpuState.DOWN.ordinal()],
                    real.virtual + simulated.virtual,
                    heldMilli,
                    total == 0 ? 0.0 : heldMilli / 1000.0 / total,
                    gpus[NodeShape.GpuState.NOT_READY.ordinal()]);
        }

        Cluster.JobCounts jobs() {
            return new Cluster.JobCounts(
                    Arrays.stream(jobs).sum(),
                    jobs[JobState.PENDING.ordinal()],
                    jobs[JobState.SCHEDULED.ordinal()],
                    jobs[JobState.RUNNING.ordinal()],
                    jobs[JobState.COMPLETED.ordinal()],
                    jobs[JobState.FAILED.ordinal()],
                    jobs[JobState.CANCELLED.ordinal()],
                    jobs[JobState.TIMED_OUT.ordinal()],
                    jobs[JobState.DEADLINE_MISSED.ordinal()],
                    jobs[JobState.REJECTED.ordinal()],
                    heldJobs);
        }
    }

    private static final class RealmCount {
        private int nodes;
        private int gpus;
        private int allocated;
        private int virtual;
        private int pending;
        private int running;

        Cluster.RealmCounts json() {
            return new Cluster.RealmCounts(nodes, gpus, allocated, virtual, pending, running);
        }
    }
}
