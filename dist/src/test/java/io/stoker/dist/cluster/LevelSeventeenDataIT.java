package io.stoker.dist.cluster;

import static io.stoker.dist.cluster.ReleasedDataIT.output;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.assembly.ClusterProcess;

/// Opens what version 0.5.0 wrote under the same script, with the features that it added.
class LevelSeventeenDataIT extends LevelSixteenDataIT {
    @Override
    Recording recording() {
        return new Recording(
                "0.5.0",
                17,
                211,
                "7b8f8a58bff8",
                136,
                "e07ed11f9d17",
                "13 jobs, 4 nodes and 6 queues",
                "1000016",
                "0.2 +0.4",
                "8",
                ",0.003722,11.7,0.001117,");
    }

    @Override
    String measuredUse() {
        return ",0.003477,0.001202";
    }

    @Override
    void assertRecordedState(ClusterProcess controller) throws Exception {
        super.assertRecordedState(controller);
        Shell ada = shell(controller, "ada.token");
        assertThat(output(ada, "policy")).containsPattern("lendUnassigned +on");
        assertThat(output(ada, "queue", "show", "robotics"))
                .containsPattern("owns +n2")
                .containsPattern("quota +none");
        assertThat(output(ada, "queue", "show", "robotics/notebooks"))
                .contains("does not inherit max-time");
        assertThat(output(ada, "job", "14"))
                .containsPattern("saved +step 9")
                .containsPattern("1 +started .*USER_ERROR")
                .containsPattern("2 +started .*SUCCESS");
        assertThat(output(ada, "job", "15")).containsPattern("reader +COMPLETED");
    }
}
