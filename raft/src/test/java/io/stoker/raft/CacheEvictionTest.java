package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.stoker.raft.api.JournalConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheEvictionTest {

    @Test
    void aJournalClosesWhileItsCacheIsEvicted(@TempDir Path directory) throws Exception {
        var members =
                new SeveralMembers(directory, new JournalConfig.Limits(100_000, 32 << 20, 4_096));
        RatisJournal journal = members.open(members.address("a"), Optional.empty()).journal();
        for (int batch = 0; batch < 50; batch++) {
            RatisJournalTest.append(journal, 50L * batch + 1, 50L * batch + 50);
        }
        var log =
                (SegmentedRaftLog)
                        assertThat(journal)
                                .extracting("division", type(RaftServer.Division.class))
                                .actual()
                                .getRaftLog();

        Thread closing;
        try (var _ = log.readLock()) {
            closing = Thread.ofPlatform().daemon().start(journal::close);
            TestWaits.await().until(CacheEvictionTest::aLogIsClosing);
            // Cache misses queue the eviction for the lock, behind the closing thread.
            for (long index = 1; index <= 50; index++) {
                assertThat(log.get(index)).isNotNull();
            }
        }

        assertThat(closing.join(Duration.ofSeconds(60))).isTrue();
    }

    /// Includes the wait for an eviction that this test's lock holds up.
    private static boolean aLogIsClosing() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame ->
                        frame.getClassName().equals(CacheEviction.class.getName())
                                || frame.getClassName().equals(SegmentedRaftLog.class.getName())
                                        && frame.getMethodName().equals("close"));
    }
}
