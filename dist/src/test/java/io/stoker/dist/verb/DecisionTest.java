package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.dist.StubServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DecisionTest {
    private static final String EVICTION =
            """
            {"kind": "Decision", "id": "118.2", "time": null, "action": "eviction", "job": 30,
             "message": "job 30 is stopped to make room for job 32", "refused": null, "choice": null,
             "victims": [], "eviction": {"why": "preemption", "forJob": 32, "forDecision": "118.1", "lostGpuSeconds": 4.5},
             "policy": {"order": "priority", "place": "best-fit", "backfill": "none", "preemption": "priority"},
             "seen": null, "passedOver": [], "morePassedOver": 0}
            """;
    @TempDir private Path folder;
    private StubServer server;
    private Shell shell;

    @BeforeEach
    void start() throws IOException {
        server = new StubServer().on("GET /api/v1/decisions/118.2", EVICTION);
        shell = new Shell(folder).asking(server);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void saysWhatIsLostAndForWhom() {
        assertThat(shell.run("decision", "118.2").out())
                .contains("job 30 is stopped to make room for job 32")
                .contains("it loses 4.5 GPU-seconds; its resources are reserved for job 32 (118.1)")
                .contains("are no longer available");
    }

    @Test
    void takesOneIdAtMost() {
        assertThat(shell.run("decision", "1.1", "2.1").code()).isEqualTo(ExitCode.USAGE);
    }
}
