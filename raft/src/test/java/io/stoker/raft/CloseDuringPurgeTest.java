package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.stoker.raft.api.JournalConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CloseDuringPurgeTest {

    @Test
    void aJournalClosesWhileASnapshotWaitsForItsPurge(@TempDir Path directory) throws Exception {
        var members =
                new SeveralMembers(directory, new JournalConfig.Limits(100_000, 32 << 20, 4_096));
        RatisJournal journal = members.open(members.address("a"), Optional.empty()).journal();
        for (int batch = 0; batch < 50; batch++) {
            RatisJournalTest.append(journal, 50L * batch + 1, 50L * batch + 50);
        }
        journal.snapshot().get();
        RatisJournalTest.append(journal, 2_501, 2_502);
        RaftLog log = journal.division().getRaftLog();
        long start = log.getStartIndex();
        TestWaits.await().until(() -> log.getFlushIndex() == log.getNextIndex() - 1);

        // The purge stays queued, as it does behind a slow sync.
        ExecutorService worker =
                assertThat(log)
                        .extracting(
                                "fileLogWorker.workerThreadExecutor", type(ExecutorService.class))
                        .actual();
        worker.shutdownNow();
        worker.close();
        journal.snapshot();
        TestWaits.await().until(() -> log.getStartIndex() > start);

        Thread closing = Thread.ofPlatform().daemon().start(journal::close);
        assertThat(closing.join(Duration.ofSeconds(60))).isTrue();
        members.reopen("a");
        members.awaitJobs(2_502, "a");
        members.close();
    }
}
