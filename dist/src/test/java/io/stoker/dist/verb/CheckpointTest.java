package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Jobs;
import io.stoker.dist.Shell;
import io.stoker.dist.StubServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointTest {
    private static final String ASKED =
            "\"checkpointAsked\":{\"at\":\"2026-11-22T01:10:05Z\"},\"checkpoints\":[],";

    @TempDir private Path folder;
    private StubServer server;
    private Shell shell;

    @BeforeEach
    void start() throws IOException {
        server = new StubServer();
        shell = new Shell(folder).asking(server);
        server.on("POST /api/v1/jobs/12/checkpoint", job(ASKED));
        server.on("GET /api/v1/jobs/12", job(ASKED));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static String job(String status) {
        return Jobs.job(12, "train", "RUNNING", status);
    }

    private void answers(String report) {
        server.on(
                "GET /api/v1/jobs/12",
                job("\"checkpointAsked\":null,\"checkpoints\":[" + report + "],"));
    }

    @Test
    void waitsUntilTheJobHasSaved() {
        answers(
                """
                {"outcome":"saved","at":"2026-11-22T01:10:05.500Z","attempt":1,"rank":0,"step":1200,
                 "bytes":268435456,"tookSeconds":1.25,"message":""}\
                """);

        Shell.Ran ran = shell.run("checkpoint", "12", "--timeout", "5m");

        assertThat(ran.out()).contains("saved", "step 1200, 256.0 MiB in 1.3 s");
        assertThat(ran.code()).isEqualTo(ExitCode.OK);
        assertThat(server.asked().getFirst().body()).isEqualTo("{\"timeout\":\"5m\"}");
    }

    @Test
    void failsWhenItWouldNot() {
        answers(
                """
                {"outcome":"refused","at":"2026-11-22T01:10:07.500Z","attempt":1,"rank":0,"step":null,
                 "bytes":0,"tookSeconds":null,"message":"in the middle of an epoch"}\
                """);

        Shell.Ran ran = shell.run("checkpoint", "12");

        assertThat(ran.out()).contains("refused", "in the middle of an epoch");
        assertThat(ran.code()).isEqualTo(ExitCode.FAILURE);
    }

    @Test
    void saysWhenNoRankAnswered() {
        answers(
                """
                {"outcome":"unanswered","at":"2026-11-22T01:10:07.500Z","attempt":1,"rank":null,
                 "step":null,"bytes":0,"tookSeconds":null,"message":"no answer within 9 s"}\
                """);

        assertThat(shell.run("checkpoint", "12").out())
                .contains("unanswered  attempt 1, all ranks  no answer within 9 s");
    }

    @Test
    void isNotTakenInByAnOlderCheckpoint() {
        answers("{\"outcome\":\"saved\",\"at\":\"2026-11-22T01:10:01.000Z\"}");

        Shell.Ran ran = shell.run("checkpoint", "12");

        assertThat(ran.err()).contains("job 12 ended before it answered");
        assertThat(ran.code()).isEqualTo(ExitCode.FAILURE);
    }
}
