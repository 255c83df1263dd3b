package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
    private static final RaftPeerId FOLLOWER = RaftPeerId.valueOf("b");

    private final DiskWatch disk = new DiskWatch(0);
    private long now;

    private void sampleFor(long millis, long appended, long flushed, long ofFollower) {
        for (long until = now + millis; now < until; now += 100) {
            disk.sample(
                    now,
                    appended,
                    flushed,
                    Optional.of(new DiskWatch.Follower(FOLLOWER, ofFollower)));
        }
    }

    @Test
    void aFollowerWithAFastDiskTakesOverAfterTwoSeconds() {
        sampleFor(2_000, 1, 0, 1);
        assertThat(disk.muchFasterFollower()).isEmpty();

        sampleFor(200, 1, 0, 1);
        assertThat(disk.muchFasterFollower()).contains(FOLLOWER);
    }

    @Test
    void anEquallySlowFollowerThatNeededOneSyncFewerDoesNotTakeOver() {
        sampleFor(3_000, 2, 0, 0);
        sampleFor(3_000, 2, 1, 2);

        assertThat(disk.muchFasterFollower()).isEmpty();
    }

    @Test
    void aSlowFollowerTakesOverFromAFrozenDisk() {
        sampleFor(2_000, 1, 0, 0);
        sampleFor(7_000, 1, 0, 1);

        assertThat(disk.muchFasterFollower()).contains(FOLLOWER);
    }

    @Test
    void aWaitIsReportedWhileItLastsAndForAMinuteAfter() {
        sampleFor(3_100, 1, 0, 0);
        assertThat(disk.longestMillis()).isEqualTo(3_000);

        sampleFor(59_000, 1, 1, 1);
        assertThat(disk.longestMillis()).isEqualTo(3_000);

        sampleFor(2_000, 1, 1, 1);
        assertThat(disk.longestMillis()).isZero();
    }
}
