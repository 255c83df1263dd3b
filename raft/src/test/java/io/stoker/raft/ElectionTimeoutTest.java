package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.raft.api.JournalConfig;
import io.stoker.testing.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What must not wait for the election timeout, which is an hour here.
@Slow
class ElectionTimeoutTest {
    private SeveralMembers cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster =
                new SeveralMembers(
                        directory,
                        JournalConfig.Limits.DEFAULT,
                        config -> config.withElectionMillis(3_600_000));
        cluster.open(cluster.address("a"), Optional.empty());
        cluster.join("b");
        cluster.join("c");
        cluster.append(1, 1);
        cluster.awaitJobs(1, "a", "b", "c");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private RatisJournal journal(String name) {
        return cluster.get(name).journal();
    }

    @Test
    void aDeadLeaderIsReplaced() throws Exception {
        journal("a").abandon();

        cluster.append(2, 2);
        cluster.awaitJobs(2, "b", "c");
    }

    @Test
    void aRestartedClusterElectsTheMemberThatStartedFirstAndAloneHasAllEntries() throws Exception {
        journal("c").abandon();
        cluster.append(2, 2);
        journal("b").abandon();
        journal("a").abandon();

        cluster.reopen("b");
        TestWaits.await().until(() -> journal("b").membership().heardMillis() > 2_000);
        cluster.reopen("c");

        cluster.append(3, 3);
        cluster.awaitJobs(3, "b", "c");
    }

    @Test
    void anIdleLeaderKeepsSendingHeartbeats() {
        for (int beat = 0; beat < 5; beat++) {
            var heard = journal("b").membership().catchUp();
            TestWaits.await().until(() -> heard.test(1));
        }
    }

    /// Ratis holds this lock while it syncs a vote.
    @Test
    void anAppendDoesNotBlockItsCallerOnTheServersLock() throws Exception {
        RatisJournal leader = journal("a");
        synchronized (leader.division()) {
            var call =
                    CompletableFuture.supplyAsync(
                            () -> leader.append(List.of(Recorder.command(2)), new long[1]));
            assertThat(call).succeedsWithin(Duration.ofMinutes(1));
        }
        cluster.awaitJobs(2, "a", "b", "c");
    }
}
