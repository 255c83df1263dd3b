package io.stoker.dist.cluster;

import static io.stoker.dist.cluster.ReleasedDataIT.output;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.assembly.ClusterProcess;

/// Opens what version 0.4.0 wrote under the same script, with the features that it added.
class LevelSixteenDataIT extends LevelFifteenDataIT {
    @Override
    Recording recording() {
        return new Recording(
                "0.4.0",
                16,
                180,
                "d5f277097185",
                119,
                "aed470ad66fd",
                "11 jobs, 4 nodes and 4 queues",
                "1014",
                "0.2 +0.5",
                "8",
                ",0.003545,8.1,0.001063,");
    }

    /// {@return the idle GPU-hours and the energy of job 13}
    String measuredUse() {
        return ",0.003106,0.001173";
    }

    @Override
    void removeRealGpus(Shell admin) {
        output(admin, "decommission", "n3");
    }

    @Override
    void assertRecordedState(ClusterProcess controller) throws Exception {
        super.assertRecordedState(controller);
        Shell ada = shell(controller, "ada.token");
        Shell admin = shell(controller, "controller/token");
        assertThat(output(admin, "policy"))
                .containsPattern("lostAfter +3m")
                .containsPattern("privateShm +true")
                .containsPattern("userShare +on")
                .containsPattern("probation +on");
        assertThat(output(ada, "queue", "show", "lab"))
                .containsPattern("tier +2")
                .contains("requeue after 30m", "250 W", "never preempted");
        assertThat(output(ada, "job", "13"))
                .containsPattern("(0.00[34]) of \\1 GPU-hours idle")
                .containsPattern("2 +started .*SUCCESS");
        assertThat(output(ada, "job", "13", "-o", "json")).contains("framework\": \"auto");
        assertThat(output(admin, "usage -q lab --since 2026-12 -o csv".split(" ")))
                .contains(measuredUse());
    }
}
