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

class PolicyTest {
    private static final String PATH = "/api/v1/policies";
    private static final String NOW =
            """
            {"kind": "Policy", "spec": {"order": "priority", "strict": false, "ageingPerHour": 100},
             "choices": {"order": ["fifo", "priority", "fair"]}}
            """;
    @TempDir private Path folder;
    private StubServer server;
    private Shell shell;

    @BeforeEach
    void start() throws IOException {
        server = new StubServer().on("GET " + PATH, NOW);
        shell = new Shell(folder).asking(server);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void showsEachPolicyWithItsChoices() {
        assertThat(shell.run("policy").out())
                .isEqualTo(
                        """
                        POLICY         VALUE     CHOICES
                        order          priority  fifo priority fair
                        strict         false     -
                        ageingPerHour  100       -
                        """);
    }

    @Test
    void changesWhatIsNamedInTheTypeItHas() {
        server.on("PUT " + PATH, NOW);

        assertThat(shell.run("policy", "order=fair", "strict=on", "ageingPerHour=20").code())
                .isZero();
        assertThat(server.last().body())
                .isEqualTo("{\"order\":\"fair\",\"strict\":true,\"ageingPerHour\":20}");
    }

    @Test
    void namesTheKeysWhenOneIsUnknown() {
        Shell.Ran ran = shell.run("policy", "oder=fair");

        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.err()).contains("did you mean order?", "known are order, strict");
        assertThat(shell.run("policy", "fair").err()).contains("expected KEY=VALUE");
    }
}
