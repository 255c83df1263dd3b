package io.stoker.server.api.health;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.health.ClusterHealth;
import io.stoker.api.health.HealthSummary;
import io.stoker.api.health.NodeHealth;
import io.stoker.api.health.RackHealth;
import io.stoker.control.health.HealthStatus;
import io.stoker.control.health.NodeRisk;
import io.stoker.control.health.RiskModel;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeFaults;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.node.NodeState;
import io.stoker.server.http.Json;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rolls health up from GPUs to nodes, racks and the cluster, for one request.
final class HealthShape {
    private static final int MAX_LISTED = 50;
    private static final int MAX_LISTED_PER_RACK = 20;

    /// From best to worst.
    private enum State {
        HEALTHY,
        DEGRADED,
        AT_RISK,
        FAILED;

        String word() {
            return Json.lower(this).replace('_', '-');
        }
    }

    private record Row(
            NodeImage node, NodeRisk risk, List<FaultImage> faults, List<String> refusedDrains) {
        State state() {
            return HealthShape.state(
                    node.state() == NodeState.LOST && !SuspendedNode.is(node),
                    faults,
                    risk.risk(),
                    node.state() == NodeState.SUSPECT
                            || node.drainSource().isAutomatic()
                            || !risk.findings().isEmpty()
                            || !refusedDrains.isEmpty());
        }

        String name() {
            return node.spec().name();
        }

        long failedGpus() {
            return IntStream.range(0, node.spec().gpus().size())
                    .filter(gpu -> ofGpu(gpu, 0) == State.FAILED)
                    .count();
        }

        State ofGpu(int gpu, double chance) {
            return HealthShape.state(
                    node.state() == NodeState.LOST && !SuspendedNode.is(node),
                    faults.stream()
                            .filter(one -> one.report().gpu() < 0 || one.report().gpu() == gpu)
                            .toList(),
                    chance,
                    risk.findings().stream().anyMatch(one -> one.gpu() == gpu));
        }
    }

    private final Views views;
    private final HealthStatus status;
    private final boolean recorded;
    private final Map<Integer, List<FaultImage>> open;

    HealthShape(Views views) {
        this.views = views;
        this.status = views.health();
        this.recorded = status.since() != 0;
        this.open =
                views.faults().stream()
                        .filter(one -> one.closedAt() == 0)
                        .collect(Collectors.groupingBy(FaultImage::nodeId));
    }

    private static State state(boolean lost, List<FaultImage> faults, double risk, boolean signs) {
        if (lost || faults.stream().anyMatch(one -> one.report().kind() != FaultKind.GPU_SLOW)) {
            return State.FAILED;
        }
        if (risk >= RiskModel.AT_RISK) {
            return State.AT_RISK;
        }
        return signs || !faults.isEmpty() ? State.DEGRADED : State.HEALTHY;
    }

    private Row row(NodeImage node) {
        return new Row(
                node,
                status.of(node.id()),
                open.getOrDefault(node.id(), List.of()),
                node.drained() ? List.of() : views.wantedDrains(node.id()));
    }

    /// What automation would have taken out of service comes first.
    private List<NodeHealth.HealthFinding> findings(Row row) {
        String limit = "automation is at its limit; run `stoker drain " + row.name() + "`. ";
        List<NodeHealth.HealthFinding> all = new ArrayList<>();
        row.refusedDrains()
                .forEach(why ->
                        all.add(new NodeHealth.HealthFinding("DRAIN_REFUSED", null, limit + why)));
        for (int gpu = 0; gpu < row.node().spec().gpus().size(); gpu++) {
            int index = gpu;
            if (!row.node().drained() && (row.node().faultyGpus() >>> gpu & 1) == 0) {
                row.faults().stream()
                        .map(FaultImage::report)
                        .filter(one -> one.gpu() == index && one.kind() == FaultKind.GPU_ERROR)
                        .findFirst()
                        .ifPresent(one ->
                                all.add(
                                        new NodeHealth.HealthFinding(
                                                "QUARANTINE_REFUSED",
                                                index,
                                                limit + one.message())));
            }
        }
        row.risk().findings().forEach(one -> all.add(finding(one)));
        return all;
    }

    private static Stream<Row> riskiest(List<Row> rows, Predicate<Row> wanted, int max) {
        return rows.stream()
                .filter(wanted)
                .sorted(
                        Comparator.comparing(Row::state, Comparator.reverseOrder())
                                .thenComparing(row -> row.node().state() == NodeState.LOST)
                                .thenComparingDouble(row -> -row.risk().risk()))
                .limit(max);
    }

    ClusterHealth cluster() {
        List<Row> rows = views.nodes().stream().map(this::row).toList();
        return new ClusterHealth(
                V1,
                "ClusterHealth",
                views.policy().healthMode(),
                summary(rows),
                RiskModel.AT_RISK,
                riskiest(
                                rows,
                                row ->
                                        row.state() != State.HEALTHY
                                                || row.risk().repeatOffender()
                                                || row.risk().probationUntilAt() != 0,
                                MAX_LISTED)
                        .map(row -> node(row.node()))
                        .toList(),
                riskiest(rows, row -> row.risk().repeatOffender(), MAX_LISTED)
                        .map(Row::name)
                        .toList(),
                predictor());
    }

    private ClusterHealth.Predictor predictor() {
        HealthStatus.Score score = status.score();
        return new ClusterHealth.Predictor(
                Json.time(status.since()),
                score.open(),
                score.hits(),
                score.falseAlarms(),
                score.failures(),
                ratio(score.hits(), score.hits() + score.falseAlarms()),
                ratio(score.hits(), score.failures()),
                ratio(score.leadMillis() / 1_000.0, score.hits()),
                status.outcomes().stream()
                        .map(one ->
                                new ClusterHealth.RiskOutcomes(
                                        one.basis(),
                                        one.forecasts(),
                                        rounded(one.expected() / one.forecasts()),
                                        rounded((double) one.failures() / one.forecasts())))
                        .toList());
    }

    List<RackHealth> racks() {
        Map<List<String>, List<Row>> racks = new LinkedHashMap<>();
        for (NodeImage node : views.nodes()) {
            racks.computeIfAbsent(
                            List.of(node.spec().block(), node.spec().rack()),
                            _ -> new ArrayList<>())
                    .add(row(node));
        }
        return racks.entrySet().stream()
                .map(one -> rack(one.getKey(), one.getValue()))
                .sorted(Comparator.comparing(RackHealth::block).thenComparing(RackHealth::rack))
                .toList();
    }

    private RackHealth rack(List<String> place, List<Row> rows) {
        return new RackHealth(
                place.getFirst(),
                place.getLast(),
                summary(rows),
                shown(rows.stream().mapToDouble(row -> row.risk().risk()).max().orElse(0)),
                riskiest(rows, row -> row.state() != State.HEALTHY, MAX_LISTED_PER_RACK)
                        .map(Row::name)
                        .toList());
    }

    private HealthSummary summary(List<Row> rows) {
        int[] counts = new int[State.values().length];
        int gpus = 0;
        long failedGpus = 0;
        double expected = 0;
        double noFailure = 1;
        State worst = State.HEALTHY;
        for (Row row : rows) {
            State state = row.state();
            counts[state.ordinal()]++;
            worst = state.compareTo(worst) > 0 ? state : worst;
            gpus += row.node().spec().gpus().size();
            failedGpus += state == State.FAILED ? row.failedGpus() : 0;
            if (row.node().state() != NodeState.LOST) {
                expected += row.risk().risk();
                noFailure *= 1 - row.risk().risk();
            }
        }
        int failed = counts[State.FAILED.ordinal()];
        return new HealthSummary(
                (failed > 0 && failed < rows.size() ? State.DEGRADED : worst).word(),
                rows.size(),
                counts[State.HEALTHY.ordinal()],
                counts[State.DEGRADED.ordinal()],
                counts[State.AT_RISK.ordinal()],
                failed,
                gpus,
                (int) failedGpus,
                shown(1 - noFailure),
                shown(expected));
    }

    NodeHealth node(NodeImage node) {
        Row row = row(node);
        NodeRisk risk = row.risk();
        int gpus = node.spec().gpus().size();
        return new NodeHealth(
                V1,
                "NodeHealth",
                node.id(),
                row.name(),
                node.spec().block(),
                node.spec().rack(),
                row.state().word(),
                shown(risk.risk()),
                risk.basis(),
                risk.repeatOffender(),
                risk.history().total(),
                row.faults().stream().map(HealthShape::openFault).toList(),
                risk.history().recent().stream().map(HealthShape::pastFault).toList(),
                findings(row),
                IntStream.range(0, gpus)
                        .mapToObj(gpu -> gpu(row, gpu, risk.ofGpu(gpu, gpus)))
                        .toList(),
                Json.time(risk.probationUntilAt()));
    }

    private NodeHealth.GpuHealth gpu(Row row, int index, double risk) {
        return new NodeHealth.GpuHealth(index, row.ofGpu(index, risk).word(), shown(risk));
    }

    private static NodeHealth.OpenFault openFault(FaultImage fault) {
        return new NodeHealth.OpenFault(
                fault.id(),
                fault.report().kind().name(),
                index(fault.report().gpu()),
                Json.time(fault.openedAt()),
                fault.report().message());
    }

    private static NodeHealth.PastFault pastFault(NodeFaults.Entry fault) {
        return new NodeHealth.PastFault(
                fault.faultId(),
                fault.kind().name(),
                index(fault.gpu()),
                Json.time(fault.at()),
                Json.time(fault.repairedAt()));
    }

    private static NodeHealth.HealthFinding finding(Finding finding) {
        return new NodeHealth.HealthFinding(
                finding.kind().name(), index(finding.gpu()), finding.evidence());
    }

    private static @Nullable Integer index(int gpu) {
        return gpu < 0 ? null : gpu;
    }

    private @Nullable Double shown(double value) {
        return recorded ? rounded(value) : null;
    }

    private static @Nullable Double ratio(double part, long whole) {
        return whole == 0 ? null : rounded(part / whole);
    }

    private static double rounded(double value) {
        return Math.round(value * 10_000) / 10_000.0;
    }
}
