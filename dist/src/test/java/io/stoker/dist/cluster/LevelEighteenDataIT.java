package io.stoker.dist.cluster;

import static io.stoker.dist.cluster.ReleasedDataIT.output;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.assembly.ClusterProcess;

/// Opens what version 0.6.0 wrote under the same script, with the features that it added.
class LevelEighteenDataIT extends LevelSeventeenDataIT {
    LevelEighteenDataIT() {
        // The recorded directory comes from a restore, which ends a disabled user's tokens.
        refusalOfBob = "the token is not known here";
    }

    @Override
    Recording recording() {
        return new Recording(
                "0.6.0",
                18,
                287,
                "86d157b99706",
                170,
                "74a0f70fe0f2",
                "20 jobs, 4 nodes and 7 queues",
                "1000023",
                "0.5 +1.0",
                "8",
                ",0.004346,28.8,0.001304,");
    }

    @Override
    String measuredUse() {
        return ",0.003725,0.001340";
    }

    @Override
    void assertLaterFeaturesRun(Shell admin) {
        output(admin, "release", "19");
        output(admin, "wait", "19", "--timeout", "1m");
        assertThat(output(admin, "logs", "19")).contains("private-word named-weights");
    }

    @Override
    void assertRecordedState(ClusterProcess controller) throws Exception {
        super.assertRecordedState(controller);
        Shell ada = shell(controller, "ada.token");
        assertThat(output(ada, "queue", "show", "vision")).contains("per user 50 GPU-hours");
        assertThat(output(ada, "workflow", "w16"))
                .contains("(pipeline)  COMPLETED")
                .containsPattern("17 +check +COMPLETED +fit");
        assertThat(output(ada, "result", "model"))
                .contains("shared with queue:nlp")
                .containsPattern("1 +ready +1 +14 B .* n1 +job 16");
        assertThat(output(ada, "job", "18")).containsPattern("role server .*ports http");
        assertThat(output(ada, "job", "19", "-o", "json"))
                .contains("\"WORD\"", "\"note\"", "ada/model:1")
                .doesNotContain("private-word");
        assertThat(output(ada, "job", "20")).containsPattern("best +20_0, loss 1, X=1");
        assertThat(output(ada, "usage --by label:project --since 2026-12".split(" ")))
                .contains("digits");
    }
}
