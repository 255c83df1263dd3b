package io.stoker.protocol.health;

import io.stoker.model.health.Finding;
import io.stoker.protocol.proto.HealthReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A node's findings as heartbeats carry them.
public final class FindingCodec {

    private FindingCodec() {}

    /// {@return the first [Finding#MAX_PER_NODE] findings as a message}
    public static HealthReport encode(List<Finding> findings) {
        HealthReport.Builder out = HealthReport.newBuilder();
        findings.stream()
                .limit(Finding.MAX_PER_NODE)
                .forEach(one ->
                        out.addFindingsBuilder()
                                .setGpu(one.gpu())
                                .setUuid(one.uuid())
                                .setKind(one.kind().name())
                                .setEvidence(one.evidence()));
        return out.build();
    }

    /// Skips kinds that only a newer agent knows, and GPUs that the node does not have.
    ///
    /// @param gpus how many GPUs the node registered
    /// @return at most [Finding#MAX_PER_NODE] findings
    public static List<Finding> decode(HealthReport report, int gpus) {
        List<Finding> findings = new ArrayList<>();
        for (HealthReport.Finding one : report.getFindingsList()) {
            if (findings.size() < Finding.MAX_PER_NODE
                    && one.getGpu() >= Finding.NODE
                    && one.getGpu() < gpus) {
                Arrays.stream(Finding.Kind.values())
                        .filter(kind -> kind.name().equals(one.getKind()))
                        .forEach(kind ->
                                findings.add(
                                        new Finding(
                                                one.getGpu(),
                                                one.getUuid(),
                                                kind,
                                                one.getEvidence())));
            }
        }
        return List.copyOf(findings);
    }
}
