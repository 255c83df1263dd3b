package io.stoker.control.health;

import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeFaults;
import java.util.List;

/// One node's forecast with its evidence.
///
/// @param risk the chance that it fails within 48 hours of `at`
/// @param basis the strongest kind of evidence, such as `recent-fault` or `anomaly`
/// @param probationUntilAt 0 unless it is on probation
public record NodeRisk(
        long at,
        double risk,
        String basis,
        NodeFaults history,
        List<Finding> findings,
        long probationUntilAt) {
    /// The basis of a node without faults or findings.
    public static final String NO_EVIDENCE = "none";

    public boolean atRisk() {
        return risk >= RiskModel.AT_RISK;
    }

    public boolean repeatOffender() {
        return RiskModel.repeatOffender(at, history.recent());
    }

    /// {@return one GPU's part of the risk: its own evidence and an equal share of the background}
    public double ofGpu(int gpu, int gpus) {
        double own =
                RiskModel.BACKGROUND / gpus
                        + RiskModel.ofHistory(
                                at,
                                history.recent().stream().filter(one -> one.gpu() == gpu).toList())
                        + RiskModel.ofFindings(
                                findings.stream().filter(one -> one.gpu() == gpu).toList());
        return 1
                - StrictMath.pow(
                        1 - risk, own / RiskModel.expected(at, history.recent(), findings));
    }
}
