package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.server.view.JobProgress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Counts and orders cover more than one page of a list.
class CountsAndOrdersTest {
    private final TestServer server = new TestServer();

    @AfterEach
    void close() {
        server.close();
    }

    private JsonNode get(String path) {
        return server.get("/api/v1/" + path).json();
    }

    private List<String> indices(long array, String query) {
        return get("jobs/%d/tasks?%s".formatted(array, query)).findValuesAsText("index");
    }

    private void report(long task, long step, double loss) {
        var scalars = Map.of("loss", new JobProgress.StepValue(step, loss));
        var shell = server.cluster.controller();
        shell.viewStore()
                .progress(shell.now(), new JobProgress.Words(task, 1, 0, step, 0, scalars));
    }

    @Test
    void countsEveryPendingJobByItsReason() {
        server.submit("{\"run\":\"x\",\"begin\":\"+2h\"}");
        for (int i = 0; i < 501; i++) {
            server.submit("{\"run\":\"x\",\"held\":true}");
        }

        JsonNode reasons = get("wait-reasons");

        assertThat(reasons.findValuesAsText("jobs")).containsExactly("501", "1");
        assertThat(reasons.at("/items/0/code").asText()).isEqualTo("JobHeldUser");
        assertThat(get("cluster").at("/jobs/pending").asInt()).isEqualTo(502);
    }

    @Test
    void sortsAndCountsAllTasksWithNanAndMissingValuesLast() {
        long array = server.submit("{\"run\":\"x\",\"held\":true,\"array\":\"1-1200\"}");
        report(array + 5, 3, Double.NaN);
        report(array + 1_100, 2, 10);
        report(array + 1_200, 1, 9);
        server.post("/api/v1/jobs/%d_1150/cancel".formatted(array), "");

        assertThat(indices(array, "sort=metrics.loss&limit=4"))
                .containsExactly("1200", "1100", "5", "1");
        assertThat(indices(array, "sort=-metrics.loss&limit=4"))
                .containsExactly("1100", "1200", "5", "1");
        assertThat(indices(array, "sort=-step&limit=3")).containsExactly("5", "1100", "1200");
        assertThat(indices(array, "sort=state&limit=2")).containsExactly("1150", "1");
        String next =
                get("jobs/%d/tasks?sort=-index&limit=2".formatted(array))
                        .at("/metadata/continue")
                        .asText();
        assertThat(indices(array, "sort=-index&limit=2&continue=" + next))
                .containsExactly("1198", "1197");
        assertThat(get("jobs/%d/task-metrics?q=loss".formatted(array)).get("items"))
                .hasToString("[{\"name\":\"loss\",\"tasks\":3,\"notFinite\":1}]");
        assertThat(get("jobs/%d/tasks?sort=loss".formatted(array)).get("detail").asText())
                .contains("sort: expected index", "found loss");
    }

    @Test
    void sortsValuesAsNumbersBeforeTexts() {
        long array =
                server.submit(
                        """
                        {"run":"x","held":true,"matrix":{"L":["b","10","1e-3","a","9"]}}\
                        """);

        assertThat(indices(array, "sort=values.L")).containsExactly("2", "4", "1", "3", "0");
    }

    @Test
    void countsTheFaultsOfAWindow() {
        int node = server.cluster.join("n1", Realm.REAL, 4);
        for (int gpu = 0; gpu < 3; gpu++) {
            var fault = new FaultReport(FaultKind.GPU_ERROR, gpu, false, "Xid 79");
            server.cluster.ask(at -> new Command.ReportFault(at, node, fault));
        }
        server.post("/api/v1/faults/1/clear", "");
        server.cluster.skip(Duration.ofHours(1));
        server.post("/api/v1/faults/2/clear", "");

        JsonNode window = get("fault-summary?since=15m");

        assertThat(get("fault-summary").get("total").asInt() - window.get("total").asInt()).isOne();
        assertThat(window.get("nodes").asInt()).isOne();
        assertThat(window.get("open").asInt()).isPositive();
        assertThat(window.get("p95OpenSeconds").asDouble()).isGreaterThanOrEqualTo(3_600);
    }
}
