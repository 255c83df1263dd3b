package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.raft.api.Admission;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.raft.storage.Seat;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Members that lack more than the others still have in their logs, or have much to apply.
@Timeout(180)
@Slow
class LaggardTest {

    /// So small that old entries are gone soon.
    private static final JournalConfig.Limits SMALL =
            new JournalConfig.Limits(1_000, 1 << 20, 16 << 10);

    @TempDir Path directory;

    @Test
    void getsASnapshotForWhatTheLogHasNoMore() throws Exception {
        try (SeveralMembers cluster = SeveralMembers.three(directory, SMALL)) {
            append(cluster, 1, 500);
            cluster.stop("c");
            append(cluster, 501, 8_000);
            Recorder late = cluster.reopen("c").recorder();
            LongPredicate caughtUp = cluster.get("c").journal().membership().catchUp();
            TestWaits.await().until(() -> caughtUp.test(100_000));
            assertThat(caughtUp.test(7_999)).as("the target includes the snapshot").isFalse();
            append(cluster, 8_001, 8_100);
            cluster.awaitJobs(8_100, "a", "b", "c");
            assertThat(late.calls()).filteredOn(call -> call.startsWith("restored")).isNotEmpty();

            // What it was sent is on its own disk: it starts from there without the others.
            cluster.stop("c");
            Recorder again = cluster.reopen("c").recorder();
            assertThat(again.calls().getFirst()).startsWith("restored ");
            append(cluster, 8_101, 8_110);
            cluster.awaitJobs(8_110, "a", "b", "c");
        }
    }

    @Test
    void comesBackWithAnEmptyDisk() throws Exception {
        try (SeveralMembers cluster = SeveralMembers.three(directory, SMALL)) {
            append(cluster, 1, 5_000);
            cluster.stop("b");
            delete(directory.resolve("b"));
            JournalMember who = cluster.get("b").who();
            Admission admission = cluster.admitOnceGone(who);
            SeveralMembers.Member anew = cluster.open(who, Optional.of(admission));
            anew.journal().joined().get(60, TimeUnit.SECONDS);
            append(cluster, 5_001, 5_100);
            cluster.awaitJobs(5_100, "a", "b", "c");
            assertThat(cluster.leader().journal().membership().status().members()).hasSize(3);
        }
    }

    private static void append(SeveralMembers cluster, long from, long to) throws Exception {
        for (long first = from; first <= to; first += 100) {
            cluster.append(first, Math.min(to, first + 99));
        }
    }

    private static void delete(Path tree) throws IOException {
        Files.walkFileTree(
                tree,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.delete(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(Path folder, IOException broken)
                            throws IOException {
                        Files.delete(folder);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    @Test
    void passesOnALeadThatItGotBeforeItHasAppliedItsLog() throws Exception {
        try (SeveralMembers cluster =
                SeveralMembers.three(directory, JournalConfig.Limits.DEFAULT)) {
            SeveralMembers.Member first = cluster.leader();
            List<String> others =
                    Stream.of("a", "b", "c")
                            .filter(name -> !name.equals(first.who().name()))
                            .toList();
            cluster.stop(others.getFirst());
            SeveralMembers.Member slow = cluster.get(others.getLast());
            int entries = Membership.REPLAYING_FROM_ENTRIES + 10;
            // It applies nothing while its listener is held.
            synchronized (slow.recorder()) {
                CompletableFuture<Long> last = CompletableFuture.completedFuture(0L);
                for (int job = 1; job <= entries; job++) {
                    last = first.journal().append(List.of(Recorder.command(job)), new long[1]);
                }
                last.join();
                assertThat(slow.journal().membership().replaying()).isTrue();
                long term = first.recorder().terms().getLast();

                first.journal().membership().handOver(10_000);

                SeveralMembers.await(() ->
                        Optional.of(first.recorder().terms().getLast()).filter(led -> led > term));
                cluster.append(entries + 1, entries + 1);
            }
            cluster.awaitJobs(entries + 1, slow.who().name());
            assertThat(slow.journal().membership().replaying()).isFalse();
        }
    }

    @Test
    void hasCaughtUpOnlyWithALeaderAndAllOfItsCommands() throws Exception {
        try (SeveralMembers cluster =
                SeveralMembers.three(directory, JournalConfig.Limits.DEFAULT)) {
            String leader = cluster.leader().who().name();
            List<String> others =
                    Stream.of("a", "b", "c").filter(name -> !name.equals(leader)).toList();
            SeveralMembers.Member slow = cluster.get(others.getLast());
            Membership membership = slow.journal().membership();
            LongPredicate caughtUp;
            synchronized (slow.recorder()) {
                cluster.append(1, 3);
                caughtUp = membership.catchUp();
                assertStaysFalse(caughtUp);
            }
            long commands = cluster.get(leader).journal().lastIndex();
            SeveralMembers.await(() -> Optional.of(commands).filter(caughtUp::test));
            assertThat(caughtUp.test(commands - 1)).isFalse();

            cluster.append(4, 4);
            cluster.awaitJobs(4, slow.who().name());
            assertThat(caughtUp.test(commands)).as("the target stays").isTrue();

            cluster.stop(others.getFirst());
            cluster.stop(leader);
            SeveralMembers.await(() -> Optional.of(membership).filter(m -> m.leader().isEmpty()));
            assertStaysFalse(membership.catchUp());
        }
    }

    @Test
    void anElectionDoesNotCountAsAMessageFromTheLeader() throws Exception {
        try (var cluster = new SeveralMembers(directory, JournalConfig.Limits.DEFAULT)) {
            cluster.open(cluster.address("a"), Optional.empty());
            cluster.join("b");
            cluster.append(1, 3);
            cluster.awaitJobs(3, "a", "b");
            SeveralMembers.Member leader = cluster.leader();
            Membership follower =
                    cluster.get(leader.who().name().equals("a") ? "b" : "a").journal().membership();

            leader.journal().membership().leave();

            long silentMillis = 2 * RatisSettings.HEARTBEAT_MILLIS;
            TestWaits.await().until(() -> follower.heardMillis() >= silentMillis);
            LongPredicate caughtUp = follower.catchUp();
            // No pause: a candidate names its former leader for less than a millisecond.
            do {
                assertThat(caughtUp.test(1_000)).isFalse();
                assertThat(follower.heardMillis()).isGreaterThanOrEqualTo(silentMillis);
            } while (follower.leader().isPresent());
        }
    }

    private static void assertStaysFalse(LongPredicate caughtUp) {
        TestWaits.await().during(Duration.ofSeconds(1)).until(() -> !caughtUp.test(1_000));
    }

    @Test
    void theLeadIsOfferedOnlyToWhoHasAppliedTheLog() throws Exception {
        try (SeveralMembers cluster =
                SeveralMembers.three(directory, JournalConfig.Limits.DEFAULT)) {
            RatisJournal leader = cluster.leader().journal();
            List<RaftPeer> followers = leader.membership().successors();
            String first = Seat.name(followers.getFirst().getId().toString());
            Succession succession = leader.succession();
            synchronized (cluster.get(first).recorder()) {
                cluster.append(1, 1);
                long entry =
                        leader.membership().status().members().stream()
                                .mapToLong(JournalStatus.Seen::committed)
                                .max()
                                .orElseThrow();

                assertThat(SeveralMembers.await(() -> succession.firstThrough(followers, entry)))
                        .isEqualTo(followers.getLast());
                assertThat(succession.firstThrough(followers, entry + 1)).isEmpty();
            }
        }
    }
}
