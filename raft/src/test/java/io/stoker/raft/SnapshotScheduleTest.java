package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.command.Command;
import io.stoker.model.edge.FileTree;
import io.stoker.model.image.StateImage;
import io.stoker.model.level.FeatureLevel;
import io.stoker.protocol.net.FreePorts;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.storage.JournalBeforeUpgrade;
import io.stoker.raft.storage.Seat;
import io.stoker.raft.storage.SnapshotFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The snapshots at a clean stop and after an upgrade.
@Timeout(120)
class SnapshotScheduleTest {
    private static final int ENTRIES_PER_SNAPSHOT = 10;

    @TempDir private Path directory;
    private final List<Long> applied = new ArrayList<>();
    private Replica replica = newReplica();

    private Replica newReplica() {
        return new Replica() {
            @Override
            public CompletableFuture<Void> committed(
                    long firstIndex, List<Command> commands, long[] requestIds) {
                applied.add(firstIndex);
                return super.committed(firstIndex, commands, requestIds);
            }
        };
    }

    @Test
    void aReleaseReplaysItsOwnLogAndKeepsItUntilRegularSnapshotsCoverIt() throws Exception {
        runAndStop(3);
        runAndStop(6);
        assertThat(applied).containsExactly(1L, 2L, 3L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(snapshots()).containsExactly(9L);
        assertThat(replay(directory).commands()).isEqualTo(9);

        runAndStop(3);
        assertThat(snapshots()).containsExactly(10L, 12L);
        assertThat(replay(directory).commands()).isEqualTo(12);

        runAndStop(9);
        assertThat(snapshots()).containsExactly(10L, 20L, 21L);
        assertThat(replay(directory).startedAfter()).isEqualTo(10);
    }

    @Test
    void theNextReleaseReplaysNothingAfterACleanStop() throws Exception {
        runAndStop(3);
        applied.clear();

        try (RatisJournal journal = open(newReplica(), FeatureLevel.NEWEST + 1)) {
            assertThat(journal.lastIndex()).isEqualTo(3);
        }
        assertThat(applied).isEmpty();
    }

    @Test
    void theSnapshotOfAStopStandsInForALostLog() throws Exception {
        runAndStop(3);
        for (Path file :
                FileTree.files(RatisSettings.groupDirectory(directory).resolve("current"))) {
            if (file.getFileName().toString().startsWith("log_")) {
                Files.delete(file);
            }
        }

        try (RatisJournal journal = open(new Replica(), FeatureLevel.NEWEST)) {
            assertThat(journal.lastIndex()).isEqualTo(3);
        }
    }

    @Test
    void theLogStandsInForADamagedSnapshotOfAStop() throws Exception {
        runAndStop(3);
        Files.writeString(saved().getLast().file(), "damaged");

        try (RatisJournal journal = open(new Replica(), FeatureLevel.NEWEST)) {
            assertThat(journal.lastIndex()).isEqualTo(3);
        }
    }

    @Test
    void anUpgradeSetsTheOldLogAsideAndLeavesTwoSnapshots() throws Exception {
        try (RatisJournal old = open(new Replica(), FeatureLevel.OLDEST_SERVED)) {
            append(old, new Command.RaiseFeatureLevel(1, FeatureLevel.OLDEST_SERVED));
            append(old, new Command.ReviewPromises(2));
        }
        assertThat(snapshots()).isEmpty();

        try (RatisJournal journal = open(replica, FeatureLevel.NEWEST)) {
            append(journal, new Command.RaiseFeatureLevel(3, FeatureLevel.NEWEST));
            TestWaits.await().until(() -> snapshots().contains(3L));
            // An entry that arrives while a snapshot is written starts no other.
            TestWaits.await()
                    .until(() -> {
                        append(journal, new Command.ReviewPromises(4));
                        return saved().size() == 2;
                    });
        }

        assertThat(snapshots()).hasSize(2).startsWith(3L);
        assertThat(replay(directory).startedAfter()).isEqualTo(3);
        var aside = new JournalBeforeUpgrade(directory, Seat.read(directory).orElseThrow());
        assertThat(replay(aside.folder()).startedAfter()).isZero();
        assertThat(replay(aside.folder()).stateHash()).isEqualTo(replay(directory).stateHash());
    }

    @Test
    void onlyTenSnapshotsInARowAreLeftOutForAListenerThatNeedsAReplay() throws Exception {
        var needy =
                new Replica() {
                    @Override
                    public boolean needsReplay(StateImage image) {
                        return true;
                    }
                };
        try (RatisJournal journal = open(needy, FeatureLevel.NEWEST)) {
            TestWaits.await()
                    .until(() -> {
                        for (int i = 0; i < ENTRIES_PER_SNAPSHOT; i++) {
                            append(journal, new Command.ReviewPromises(1));
                        }
                        return !saved().isEmpty();
                    });
        }
        assertThat(snapshots().getFirst()).isGreaterThan(10 * ENTRIES_PER_SNAPSHOT);
    }

    private void runAndStop(int entries) throws Exception {
        replica = newReplica();
        RatisJournal journal = open(replica, FeatureLevel.NEWEST);
        try {
            for (int i = 0; i < entries; i++) {
                append(journal, new Command.ReviewPromises(1));
                if (journal.lastIndex() % ENTRIES_PER_SNAPSHOT == 0) {
                    TestWaits.await()
                            .ignoreExceptions()
                            .until(() -> snapshots().contains(journal.lastIndex()));
                }
            }
        } finally {
            journal.close(() -> Optional.of(replica.state().image()));
        }
    }

    private static void append(RatisJournal journal, Command command) throws Exception {
        journal.append(List.of(command), new long[1]).get();
    }

    private RatisJournal open(Replica listener, int understands) throws Exception {
        long commands = ENTRIES_PER_SNAPSHOT * JournalConfig.Limits.LEAST_COMMANDS_AN_ENTRY;
        return RatisJournal.open(
                JournalConfig.single(directory, "127.0.0.1", FreePorts.next())
                        .withLimits(new JournalConfig.Limits(commands, 1 << 30, 1 << 20)),
                listener,
                understands);
    }

    private static JournalReplay replay(Path journal) throws Exception {
        JournalReplay replay = JournalReplay.of(journal, (_, _, _) -> {});
        assertThat(replay.same()).isTrue();
        assertThat(replay.damage()).isEmpty();
        return replay;
    }

    private List<SnapshotFiles.Saved> saved() throws Exception {
        return SnapshotFiles.saved(RatisSettings.groupDirectory(directory).resolve("sm"));
    }

    /// {@return the last command of each snapshot}
    private List<Long> snapshots() throws Exception {
        var commands = new ArrayList<Long>();
        for (SnapshotFiles.Saved one : saved()) {
            commands.add(SnapshotFiles.read(one.file()).appliedIndex());
        }
        return commands;
    }
}
