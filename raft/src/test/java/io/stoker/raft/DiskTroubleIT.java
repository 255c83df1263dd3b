package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three members, and the disk of the one that leads gives trouble.
@Timeout(180)
@Tag("system")
class DiskTroubleIT {

    private static final JournalConfig.Limits LIMITS =
            new JournalConfig.Limits(1_000_000, 1 << 30, 64 << 10);

    @TempDir Path directory;

    private final List<Long> acknowledged = new ArrayList<>();
    private long next = 1;

    @Test
    void aLeaderWithAFullDiskStopsAndTheOthersGoOn() throws Exception {
        try (SmallDisk disk = disk();
                SeveralMembers cluster = SeveralMembers.three(members(), LIMITS)) {
            append(cluster, 100);
            disk.fill(200 << 10);
            while (cluster.get("a").recorder().failures().isEmpty()) {
                append(cluster, 100);
            }
            assertThat(cluster.get("a").recorder().failures().getFirst())
                    .hasMessageContaining("No space left on device")
                    .hasMessageContaining("free space or replace the disk");
            append(cluster, 100);
            assertThat(cluster.leader().who().name()).isNotEqualTo("a");
            hasAllThatWasAcknowledged(cluster.leader());
        }
    }

    @Test
    void aLeaderWhoseDiskStandsStillGivesTheLeadAway() throws Exception {
        try (SmallDisk disk = disk();
                SeveralMembers cluster = SeveralMembers.three(members(), LIMITS)) {
            append(cluster, 100);
            disk.freeze();
            // The others acknowledge without that disk.
            append(cluster, 10);
            while (cluster.leader().who().name().equals("a")) {
                append(cluster, 1);
            }
            append(cluster, 100);
            hasAllThatWasAcknowledged(cluster.leader());

            disk.thaw();
            long last = acknowledged.getLast();
            SeveralMembers.await(() ->
                    cluster.get("a").recorder().jobs().contains(last)
                            ? Optional.of(true)
                            : Optional.empty());
            hasAllThatWasAcknowledged(cluster.get("a"));
        }
    }

    private SmallDisk disk() throws Exception {
        return SmallDisk.mount(directory.resolve("disk.img"), members().resolve("a"), 24);
    }

    private Path members() {
        return directory.resolve("members");
    }

    /// Appends commands one by one, to whoever leads.
    private void append(SeveralMembers cluster, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            long number = next++;
            try {
                cluster.leader()
                        .journal()
                        .append(List.of(Recorder.command(number)), new long[1])
                        .get(60, TimeUnit.SECONDS);
                acknowledged.add(number);
            } catch (ExecutionException lost) {
                assertThat(lost).hasCauseInstanceOf(JournalException.class);
            }
        }
    }

    private void hasAllThatWasAcknowledged(SeveralMembers.Member member) {
        assertThat(member.recorder().jobs()).containsAll(acknowledged).doesNotHaveDuplicates();
        assertThat(member.recorder().failures()).isEmpty();
    }
}
