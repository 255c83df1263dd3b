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

/// What the command repeats and says while controllers fail.
class LeaderGoneTest {
    private static final String REQUEUE = "POST /api/v1/jobs/1/requeue";

    @TempDir private Path folder;
    private StubServer first;
    private StubServer second;
    private Shell shell;

    @BeforeEach
    void start() throws IOException {
        first = new StubServer();
        second = new StubServer().on(REQUEUE, Jobs.running(1));
        shell =
                new Shell(folder)
                        .set("STOKER_SERVER", first.url() + "," + second.url())
                        .set("USER", "ada");
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    @Test
    void saysHowOldAnAnswerIsThatNoLeaderVouchesFor() {
        String jobs = "GET /api/v1/jobs?state=active&sort=metadata.id&limit=1000";
        first.problem(jobs, 503, "no_leader", "no controller led").stale(jobs, 42_000, Jobs.list());

        Shell.Ran ran = shell.run("jobs");

        assertThat(ran.code()).isZero();
        assertThat(ran.err()).contains("no leader", first.url(), "42 s old");
        assertThat(ran.out()).doesNotContain("42 s");
    }

    @Test
    void doesNotRepeatAChangeWhoseAnswerWasLost() {
        first.hangUp(REQUEUE);

        Shell.Ran ran = shell.run("requeue", "1");

        assertThat(second.asked()).isEmpty();
        assertThat(ran.code()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(ran.err()).contains(first.url(), "may have succeeded");
    }

    @Test
    void repeatsAChangeOnlyWhileItIsKnownNotToBeDone() {
        first.problem(REQUEUE, 503, "no_leader", "no controller led")
                .problem(REQUEUE, 503, "uncertain", "c1 fell silent")
                .on(REQUEUE, Jobs.running(1));

        assertThat(shell.run("requeue", "1").err()).contains("c1 fell silent");
    }

    @Test
    void givesAChangeToAControllerThatAnswers() {
        first.hangUp("GET /healthz").hangUp(REQUEUE);

        assertThat(shell.run("requeue", "1").code()).isZero();
        assertThat(first.asked()).extracting(StubServer.Asked::method).doesNotContain("POST");
    }

    @Test
    void repeatsASubmissionUnderItsKey() {
        first.hangUp("POST /api/v1/jobs?user=ada");
        second.on("POST /api/v1/jobs?user=ada", 201, Jobs.running(1));

        shell.run("submit", "--", "true");

        assertThat(second.asked().getFirst()).isEqualTo(first.last());
    }
}
