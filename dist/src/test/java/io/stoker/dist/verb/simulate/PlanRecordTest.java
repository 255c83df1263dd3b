package io.stoker.dist.verb.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlanRecordTest {
    private static final int HOUR = 3_600;
    private static final String GOAL =
            " --goal waitSeconds.p95<10m --vary nodes=1..12 --seeds 1..1";

    @TempDir private Path folder;
    private final StringBuilder table = new StringBuilder("user,submit,start,end,nodes\n");

    private void job(String user, int submit, int start, int run) {
        table.append("%s,%d,%d,%d,1\n".formatted(user, submit, start, start + run));
    }

    private Shell.Ran run(String words) throws IOException {
        Files.writeString(folder.resolve("jobs.csv"), table);
        Files.writeString(
                folder.resolve("e.yaml"),
                "cluster: {nodes: 8}\nworkload: {trace: jobs.csv}\nbackfill: easy");
        return new Shell(folder).run(words.split(" "));
    }

    private void burstsThatRunInPairs() {
        for (int i = 0; i < 80; i++) {
            job("ana", i / 8 * 5 * HOUR, (i / 8 * 5 + i % 8 / 2) * HOUR, HOUR);
        }
    }

    @Test
    void namesTheLimitThatKeepsTheGoalOutOfReach() throws IOException {
        burstsThatRunInPairs();
        Shell.Ran ran = run("plan e.yaml --out p.html" + GOAL);

        assertThat(ran.code()).as(ran.err()).isOne();
        assertThat(ran.err())
                .contains("workload.maxJobsPerUser=2")
                .doesNotContain("maxGpusPerUser");
        assertThat(ran.out())
                .contains(
                        "and not hardware", "lifting the limit per user gives 0 s", "waits agree");
        assertThat(folder.resolve("p.html")).content().contains("today: 8 nodes, recorded 3 h");
    }

    @Test
    void aModelThatLacksTheRecordedWaitsGivesNoAnswer() throws IOException {
        burstsThatRunInPairs();
        Shell.Ran ran = run("plan e.yaml --set workload.maxJobsPerUser=0" + GOAL);

        assertThat(ran.code()).as(ran.err()).isOne();
        assertThat(ran.out())
                .contains("the record missed it on 8 nodes", "more nodes may not help");
    }

    @Test
    void aFullClusterIsNoLimitPerUser() throws IOException {
        burstsThatRunInPairs();

        assertThat(run("plan jobs.csv" + GOAL).out())
                .contains("meets the goal: 8 nodes", "Recorded on 2 nodes");
    }

    @Test
    void theIntervalHasTheErrorOfTheBackTest() throws IOException {
        burstsThatRunInPairs();

        assertThat(
                        run("plan jobs.csv --set cluster.nodes=3 --set workload.maxJobsPerUser=0 --goal waitSeconds.mean<35m --vary nodes=1..8")
                                .out())
                .contains("meets the goal: 4 to 6 nodes.", "the model alone gives 4 nodes.");
    }

    @Test
    void anOldSubmissionDoesNotLowerTheUse() throws IOException {
        for (int i = 0; i < 20; i++) {
            job("ana", i == 0 ? 0 : (500 + i) * HOUR, (500 + i) * HOUR, HOUR);
        }

        assertThat(run("plan jobs.csv" + GOAL).out()).containsPattern("\n1 +1 +0 s +9\\d %");
    }

    @Test
    void theSizeIsWhatWasUsableAndNotALaterPeak() throws IOException {
        for (int i = 0; i < 120; i++) {
            job("u" + i, i, (1 + (i < 60 ? i / 5 : 2 + i / 6)) * HOUR, HOUR);
        }

        assertThat(run("plan jobs.csv" + GOAL).err())
                .contains("cluster.nodes=5")
                .doesNotContain("stalls");
    }

    @Test
    void aReplayBackfillsByTheRecordedLimits() throws IOException {
        table.replace(
                0,
                table.length(),
                "submit,duration,limit_s,nodes\n0,100,100,4\n0,100,100,8\n0,1,900,4\n");

        assertThat(
                        JsonReader.read(run("simulate e.yaml -o json").out())
                                .at("waitSeconds")
                                .at("mean")
                                .whole())
                .isEqualTo(100);
    }

    @Test
    void findsThatUsersSharedFairly() throws IOException {
        for (int round = 0; round < 8; round++) {
            int at = round * 20 * HOUR;
            job("ana", at, at, HOUR);
            job("ana", at, at + HOUR + 60, 9 * HOUR);
            job("u" + round, at + 1, at + HOUR, 60);
        }

        assertThat(run("plan jobs.csv" + GOAL).err()).contains("order=priority, userShare=on");
    }
}
