package io.stoker.dist.cluster;

import static io.stoker.dist.cluster.ReleasedDataIT.output;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.ClusterProcess;

/// Opens what version 0.3.0 wrote under the same script, with the features that it added.
class LevelFifteenDataIT extends LevelFourteenDataIT {
    @Override
    Recording recording() {
        return new Recording(
                "0.3.0",
                15,
                145,
                "660a60aaacce",
                96,
                "d7ed2fc5f899",
                "10 jobs, 3 nodes and 3 queues",
                "1013",
                "[0-9.]+ +[0-9.]+",
                "8",
                ",0.003554,8.4,0.001066,");
    }

    @Override
    void assertRecordedState(ClusterProcess controller) throws Exception {
        super.assertRecordedState(controller);
        Shell ada = shell(controller, "ada.token");
        Shell admin = shell(controller, "controller/token");
        assertThat(output(admin, "topology")).containsPattern("leaf7 +5 +n.1-2.");
        assertThat(output(admin, "node", "test")).containsPattern("(?i)n1 .*passed");
        assertThat(output(ada, "queue", "show", "short"))
                .contains("hostname=n1", "grace 20s", "(hard)");
        assertThat(output(admin, "users")).contains("ada").doesNotContainPattern("\\beve\\b");
        assertThat(output(ada, "jobs", "--all"))
                .containsPattern("8 +renamed +nlp +ada +PENDING")
                .containsPattern("9 +forced +default +ada +CANCELLED");
        assertThat(output(ada, "job", "8", "-o", "json")).contains("partition\": \"short");
        assertThat(output(ada, "tasks", "10")).contains("LR", "0.01");
        String series = controller.url() + "/api/v1/jobs/9/series";
        TestWaits.await()
                .untilAsserted(() -> assertThat(get(series, "ada.token")).contains("1.25"));
    }
}
