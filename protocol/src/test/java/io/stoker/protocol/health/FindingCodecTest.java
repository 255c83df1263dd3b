package io.stoker.protocol.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.health.Finding;
import io.stoker.protocol.proto.HealthReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingCodecTest {
    @Test
    void findingsSurviveTheWire() {
        List<Finding> findings =
                List.of(
                        new Finding(7, "GPU-7", Finding.Kind.NVLINK, "link 3 is down"),
                        new Finding(Finding.NODE, "", Finding.Kind.XID, "SXid 12028"));
        assertThat(FindingCodec.decode(FindingCodec.encode(findings), 8)).isEqualTo(findings);
    }

    @Test
    void aReportIsBoundedAndAboutTheNodesOwnGpus() {
        HealthReport.Builder report = HealthReport.newBuilder();
        report.addFindingsBuilder().setGpu(8).setKind("XID");
        report.addFindingsBuilder().setGpu(-2).setKind("XID");
        report.addFindingsBuilder().setGpu(0).setKind("NEWER");
        for (int i = 0; i < 1000; i++) {
            report.addFindingsBuilder().setGpu(1).setKind("XID").setEvidence("a\nb".repeat(1000));
        }
        assertThat(FindingCodec.decode(report.build(), 8))
                .hasSize(Finding.MAX_PER_NODE)
                .allSatisfy(one -> {
                    assertThat(one.gpu()).isOne();
                    assertThat(one.evidence())
                            .hasSizeLessThanOrEqualTo(Finding.MAX_EVIDENCE_CHARS)
                            .doesNotContain("\n");
                });
    }
}
