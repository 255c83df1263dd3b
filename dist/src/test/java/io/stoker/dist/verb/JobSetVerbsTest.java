package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes to many jobs, against a real controller.
class JobSetVerbsTest {

    private MemoryController cluster;

    @BeforeEach
    void submitAnArray(@TempDir Path folder) throws IOException {
        cluster = new MemoryController(folder);
        Path file =
                Files.writeString(
                        folder.resolve("job.yaml"),
                        "{name: a, run: x, array: 1-400, time: {begin: '2999-01-01T00:00:00Z'}}");
        cluster.run("submit " + file);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void eachVerbIsOneEntryOfTheJournal() {
        long before = cluster.controller.views().index();

        assertThat(cluster.run("hold 1_[1-300] 1_400").lines())
                .hasSize(301)
                .endsWith("job 1_400 (a) held");
        assertThat(cluster.run("release 1_[1-2] -o name")).isEqualTo("job/2\njob/3\n");
        assertThat(cluster.run("cancel 1_[1-300]").lines())
                .hasSize(300)
                .startsWith("job 1_1 (a) cancelled");

        assertThat(cluster.controller.views().index() - before).isEqualTo(3);
    }

    @Test
    void aRefusalIsWordedAsForOneJobAndTheLastGivesTheExitCode() {
        cluster.run("cancel 1_2");
        Shell.Ran ended = cluster.shell.run("hold", "1_2");
        Shell.Ran unknown = cluster.shell.run("hold", "999");

        Shell.Ran all = cluster.shell.run("hold", "999", "1_[1-3]");

        assertThat(all.out()).isEqualTo("job 1_1 (a) held\njob 1_3 (a) held\n");
        assertThat(all.err()).isEqualTo(unknown.err() + ended.err());
        assertThat(all.code()).isEqualTo(ExitCode.CONFLICT);
        assertThat(cluster.shell.run("hold", "1_2", "1_4", "nameless").code())
                .isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void anUpdateAndARequeueOfManyJobsAreOneEntryEach() {
        long before = cluster.controller.views().index();

        assertThat(cluster.run("update 1_[1-250] --time 1h").lines())
                .hasSize(250)
                .endsWith("job 1_250 (a): time limit 1h, priority 500, queue default");
        cluster.run("cancel 1_[1-250]");
        assertThat(cluster.run("requeue 1_[1-250] -o jsonl").lines())
                .hasSize(250)
                .allMatch(job -> job.contains("\"state\":\"PENDING\""));

        assertThat(cluster.controller.views().index() - before).isEqualTo(3);
    }

    @Test
    void aRequeueOfManyJobsWarnsOfEach() {
        cluster.run("update 1_[1-2] --time 1h");
        cluster.run("cancel 1_[1-2]");

        Shell.Ran ran = cluster.shell.run("requeue", "1_[1-2]", "--if-running");

        assertThat(ran.out()).isEqualTo("job 1_1 (a) cancelled\njob 1_2 (a) cancelled\n");
        assertThat(ran.err())
                .contains("job 2 has ended, and was not", "job 3 has ended, and was not");
        assertThat(cluster.run("requeue 1_[1-2] --if-running -o json")).contains("job 3 has ended");
    }

    @Test
    void anEndedTaskOfARangeIsNoFailure() {
        cluster.run("cancel 1_2");

        assertThat(cluster.run("cancel 1_[1-3] -o jsonl").lines())
                .hasSize(3)
                .allMatch(job -> job.contains("\"state\":\"CANCELLED\""));
        assertThat(cluster.run("cancel --user ana")).isEqualTo("job 1 (a) cancelled\n");
    }
}
