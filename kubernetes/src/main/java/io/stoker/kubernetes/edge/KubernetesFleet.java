package io.stoker.kubernetes.edge;

import io.stoker.control.Fleet;
import io.stoker.control.state.ClusterState;
import io.stoker.kubernetes.Reconciler;
import io.stoker.kubernetes.edge.log.PodLogLines;
import io.stoker.kubernetes.edge.log.PodLogPiece;
import io.stoker.kubernetes.edge.log.PodLogs;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Placement;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Periodic;
import io.stoker.model.worker.Order;
import io.stoker.server.port.Controller;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.shell.LiveShell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The nodes of a Kubernetes cluster as a fleet. Only the leader talks to the apiserver.
public final class KubernetesFleet implements Fleet, NodeLogs, Extender {
    private static final Logger LOG = LoggerFactory.getLogger(KubernetesFleet.class);
    private static final long TICK_MILLIS = 50;
    private static final long RESTART_MILLIS = 10_000;

    private final LiveShell shell;
    private final ApiServer api;
    private final String namespace;

    private final OwnNamespaces ownNamespaces;
    private final KubeSettings settings;
    private final ScheduledExecutorService ticks =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("kubernetes-tick").factory());
    private final AtomicBoolean ticking = new AtomicBoolean();
    private volatile @Nullable Leadership leadership;

    // Owned by the brain's thread.
    private long term;
    private long startedAt;

    private KubernetesFleet(
            LiveShell shell, ApiServer api, String namespace, KubeSettings settings) {
        this.settings = settings;
        ownNamespaces =
                new OwnNamespaces(
                        api,
                        namespace,
                        () ->
                                shell.views()
                                        .access()
                                        .signingKey()
                                        .filter(_ -> !settings.templateNamespace().isEmpty()));
        this.shell = shell;
        this.api = api;
        this.namespace = namespace;
    }

    /// Starts to schedule pods whenever this controller leads, until the shell is closed.
    ///
    /// @throws IOException when a setting cannot be used; the message says why
    public static Extender attach(LiveShell shell, KubeSettings settings) throws IOException {
        String namespace = settings.namespace();
        if (!namespace.matches("[a-z0-9-]{0,63}")) {
            throw new IOException(
                    "kubeNamespace: expected at most 63 lower-case letters, digits and dashes, found "
                            + namespace);
        }
        var api = new ApiServer(settings.kubeconfig());
        var fleet =
                new KubernetesFleet(
                        shell, api, namespace.isEmpty() ? api.namespace() : namespace, settings);
        shell.attach((Fleet) fleet);
        shell.tellOfLead(_ -> fleet.followTerm());
        shell.views()
                .subscribe(
                        recorded -> fleet.post((to, state) -> to.event(state, recorded.event())));
        Periodic.schedule(fleet.ticks, fleet::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
        LOG.info(
                "Kubernetes: scheduling pods with schedulerName {}; jobs with an image run in namespace {}",
                String.join(", ", settings.schedulerNames()),
                fleet.namespace);
        return fleet;
    }

    @Override
    public CompletableFuture<Extender.Answer> filter(
            String podNamespace, String name, String uid, List<String> nodes) {
        return leadership instanceof Leadership current
                ? current.filter(podNamespace + "/" + name, uid, nodes)
                : CompletableFuture.completedFuture(Leadership.NOT_LEADER);
    }

    @Override
    public CompletableFuture<Extender.Answer> bind(
            String podNamespace, String name, String uid, String node) {
        return leadership instanceof Leadership current
                ? current.bind(podNamespace + "/" + name, uid, node)
                : CompletableFuture.completedFuture(Leadership.NOT_LEADER);
    }

    private void tick() {
        if (ticking.compareAndSet(false, true)) {
            shell.read(state -> {
                ticking.set(false);
                followTerm();
                if (leadership instanceof Leadership current) {
                    current.step(state, true);
                }
            });
        }
    }

    private void followTerm() {
        Leadership before = leadership;
        boolean failed =
                before != null && before.closed() && shell.now() - startedAt >= RESTART_MILLIS;
        if ((term != shell.term() || failed) && !ticks.isShutdown()) {
            if (before != null) {
                before.close();
            }
            term = shell.term();
            startedAt = shell.now();
            leadership = term == 0 ? null : new Leadership(shell, api, namespace, settings);
        }
    }

    private void post(BiConsumer<Reconciler, ClusterState> input) {
        if (leadership instanceof Leadership current) {
            current.post(input);
        }
    }

    @Override
    public boolean owns(int nodeId) {
        return shell.views().node(nodeId).filter(node -> KubeNode.is(node.spec())).isPresent();
    }

    @Override
    public void carryOut(Order order) {
        post((to, state) -> to.order(state, order));
    }

    @Override
    public CompletableFuture<Controller.LogPiece> piece(
            int nodeId, long jobId, long epoch, int rank, long offset, int maxBytes) {
        var reader = new PodLogPiece(offset, maxBytes);
        return log(new Placement(jobId, epoch, rank), reader)
                .thenApply(response ->
                        response.status() == 200
                                ? reader.finish()
                                : new Controller.LogPiece(false, 0, 0, new byte[0]));
    }

    @Override
    public CompletableFuture<WorkerLines> lines(WorkerLines.Question question) {
        WorkerLines.Worker worker = question.worker();
        var reader = new PodLogLines(question, shell.now());
        return log(new Placement(worker.jobId(), worker.epoch(), worker.rank()), reader)
                .thenApply(response ->
                        switch (response.status()) {
                            case 200 -> reader.finish();
                            // The pod has not been made or has not started, or it was deleted.
                            case 400, 404 -> WorkerLines.missing(question, "");
                            default -> WorkerLines.missing(question, response.reply().message());
                        });
    }

    /// Stoker has no right to read the logs of pods that others made.
    private CompletableFuture<ApiServer.Response> log(Placement as, PodLogs<?> reader) {
        return shell.views()
                .anyJob(as.jobId())
                .filter(job -> !job.spec().launch().image().isEmpty())
                .map(job -> ownNamespaces.log(as.podName(job.submittedAt()), reader))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(
                                new ApiServer.Response(
                                        403,
                                        "Stoker did not make this pod; use `kubectl logs`"
                                                .getBytes(StandardCharsets.UTF_8),
                                        0)));
    }

    @Override
    public CompletableFuture<Duplex> tunnel(TunnelRequest request) {
        return CompletableFuture.failedFuture(
                new IOException("it is a pod; use `kubectl exec` or `kubectl port-forward`"));
    }

    @Override
    public void close() {
        ticks.shutdownNow();
        if (leadership instanceof Leadership current) {
            current.close();
        }
        api.close();
    }
}
