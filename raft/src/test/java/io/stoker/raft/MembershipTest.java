package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.raft.api.Admission;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.rpc.SupportedRpcType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class MembershipTest {

    private static final JournalConfig.Limits LIMITS =
            new JournalConfig.Limits(1_000_000, 1 << 30, 64 << 10);

    @TempDir Path directory;

    @Test
    void growsFromOneToThreeWhileItTakesEntries() throws Exception {
        try (SeveralMembers cluster = new SeveralMembers(directory, LIMITS)) {
            cluster.open(cluster.address("a"), Optional.empty());
            cluster.append(1, 100);
            cluster.join("b");
            cluster.append(101, 200);
            cluster.join("c");
            cluster.append(201, 300);
            cluster.awaitJobs(300, "a", "b", "c");
            var wrong = new AgreedClock(() -> 0, System::nanoTime);
            cluster.get("a").journal().compareClocks(wrong);
            SeveralMembers.await(() -> Optional.of(wrong.millis()).filter(theirs -> theirs > 0));

            JournalStatus seen = cluster.get("c").journal().membership().status();
            assertThat(seen.leader()).contains("a");
            assertThat(seen.self()).isEqualTo("c");
            assertThat(seen.tolerated()).isEqualTo(1);
            assertThat(seen.members())
                    .extracting(JournalStatus.Seen::member)
                    .containsExactly(
                            cluster.get("a").who(), cluster.get("b").who(), cluster.get("c").who());
            assertThat(cluster.get("b").journal().membership().leader())
                    .contains(cluster.get("a").who());
        }
    }

    @Test
    void aFounderThatStoppedDuringAReplayDoesNotWaitToLeadAlone() throws Exception {
        try (SeveralMembers cluster = new SeveralMembers(directory, LIMITS)) {
            cluster.open(cluster.address("a"), Optional.empty());
            Path members =
                    RatisSettings.groupDirectory(directory.resolve("a"))
                            .resolve("current/raft-meta.conf");
            byte[] first = Files.readAllBytes(members);
            cluster.join("b");
            cluster.append(1, 10);
            cluster.stop("a", "b");
            // A replay writes each old set of members again.
            Files.write(members, first);

            assertThat(Membership.stored(directory.resolve("a")))
                    .extracting(JournalMember::name)
                    .containsExactlyInAnyOrder("a", "b");
            assertThat(cluster.reopen("a").journal().leading()).isFalse();
            cluster.reopen("b");
            cluster.awaitJobs(10, "a", "b");
        }
    }

    @Test
    void fiveGoOnWithoutTheirLeaderAndOneMore() throws Exception {
        try (SeveralMembers cluster = SeveralMembers.three(directory, LIMITS)) {
            cluster.join("d");
            cluster.join("e");
            cluster.append(1, 10);
            assertThat(cluster.leader().journal().membership().status().tolerated()).isEqualTo(2);

            Stream.of("a", "b").parallel().forEach(name -> cluster.get(name).journal().abandon());

            cluster.append(11, 20);
            cluster.awaitJobs(20, "c", "d", "e");
        }
    }

    @Test
    void handsTheLeadOverWhenItStopsAndFollowsWhenItIsBack() throws Exception {
        try (SeveralMembers cluster = SeveralMembers.three(directory, LIMITS)) {
            cluster.append(1, 10);
            cluster.stop("a");
            SeveralMembers.Member next = cluster.leader();
            assertThat(next.recorder().terms().getFirst())
                    .as("term of the new lead")
                    .isGreaterThan(cluster.get("a").recorder().terms().getFirst());
            cluster.append(11, 20);
            cluster.reopen("a");
            cluster.append(21, 30);
            cluster.awaitJobs(30, "a", "b", "c");
        }
    }

    @Test
    @Slow
    void givesUpTheLeadWithoutAMajorityAndIsRightAboutWhatWasNotTaken() throws Exception {
        try (SeveralMembers cluster = SeveralMembers.three(directory, LIMITS)) {
            cluster.append(1, 10);
            SeveralMembers.Member left = cluster.get("a");
            cluster.stop("b", "c");
            CompletableFuture<Long> lonely =
                    left.journal().append(List.of(Recorder.command(11)), new long[1]);
            JournalException why =
                    lonely.handle((index, thrown) -> (JournalException) thrown)
                            .get(30, TimeUnit.SECONDS);
            assertThat(left.journal().leading()).isFalse();
            assertThat(left.recorder().calls().getLast()).isEqualTo("following after 10");

            cluster.reopen("b");
            cluster.append(12, 12);
            SeveralMembers.Member next = cluster.leader();
            assertThat(next.recorder().jobs()).endsWith(12L);
            if (!why.maybeCommitted()) {
                assertThat(next.recorder().jobs()).as(why.toString()).doesNotContain(11L);
            }
        }
    }

    @Test
    @Slow
    void removesAControllerAndLetsItComeBackAnew() throws Exception {
        try (SeveralMembers cluster = SeveralMembers.three(directory, LIMITS)) {
            cluster.append(1, 10);
            Membership leader = cluster.leader().journal().membership();
            assertThat(leader.remove("c").members()).hasSize(2);
            SeveralMembers.await(() -> cluster.get("c").recorder().failures().stream().findFirst());
            assertThat(cluster.get("c").recorder().failures().getFirst())
                    .hasMessageContaining("removed from its cluster")
                    .hasMessageContaining("--join");
            cluster.stop("c");
            cluster.append(11, 20);
            // It may learn from its own files, or only from the others.
            assertThatThrownBy(
                            () -> {
                                Recorder unaware = cluster.reopen("c").recorder();
                                throw SeveralMembers.await(
                                        () -> unaware.failures().stream().findFirst());
                            })
                    .isInstanceOf(JournalException.class)
                    .hasMessageContaining("--join");
            cluster.stop("c");
            Admission again =
                    leader.admit(cluster.get("c").who(), Membership.seatOf(directory.resolve("c")));
            cluster.open(cluster.get("c").who(), Optional.of(again));
            cluster.append(21, 30);
            cluster.awaitJobs(30, "a", "b", "c");
        }
    }

    @Test
    void aLeaderCanRemoveItself() throws Exception {
        try (SeveralMembers cluster = SeveralMembers.three(directory, LIMITS)) {
            cluster.append(1, 10);
            JournalStatus left = cluster.get("a").journal().membership().remove("a");
            assertThat(left.members()).hasSize(2);
            assertThat(left.leader()).isEmpty();
            SeveralMembers.await(() ->
                    cluster.get("a").recorder().failures().stream()
                            .filter(why -> why.getMessage().contains("removed from its cluster"))
                            .findFirst());
            cluster.append(11, 20);
            cluster.awaitJobs(20, "b", "c");
        }
    }

    @Test
    void takesNothingFromStrangersOnItsPort() throws Exception {
        try (SeveralMembers cluster = new SeveralMembers(directory, LIMITS)) {
            RatisJournal journal = cluster.open(cluster.address("a"), Optional.empty()).journal();
            cluster.append(1, 10);
            JournalStatus before = journal.membership().status();
            RaftPeer peer = RatisSettings.peer("a", cluster.get("a").who(), 0);
            RaftPeer self = RaftPeer.newBuilder().setId("a").setAddress(peer.getAddress()).build();
            RaftProperties properties = new RaftProperties();
            RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
            try (RaftClient stranger =
                    RaftClient.newBuilder()
                            .setProperties(properties)
                            .setRaftGroup(
                                    RaftGroup.valueOf(RaftGroupId.valueOf(before.cluster()), self))
                            .setRetryPolicy(RetryPolicies.noRetry())
                            .build()) {
                assertThatThrownBy(() ->
                                stranger.admin()
                                        .setConfiguration(List.of(self, peer("b"), peer("c"))))
                        .hasStackTraceContaining("PERMISSION_DENIED");
                assertThatThrownBy(() -> stranger.io().send(Message.valueOf("garbage")))
                        .hasMessageContaining("entries are taken from controllers only");
            }
            cluster.append(11, 20);
            cluster.awaitJobs(20, "a");
            assertThat(journal.membership().status().members()).hasSize(1);
        }
    }

    private static RaftPeer peer(String id) {
        return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:1").build();
    }

    @Test
    void refusesChangesThatCannotBe() throws Exception {
        try (SeveralMembers cluster = new SeveralMembers(directory, LIMITS)) {
            cluster.open(cluster.address("a"), Optional.empty());
            Membership leader = cluster.leader().journal().membership();
            assertThatThrownBy(() -> leader.remove("a")).hasMessageContaining("the last one");
            cluster.join("b");
            Membership follower = cluster.get("b").journal().membership();
            assertThatThrownBy(() -> leader.remove("x"))
                    .hasMessageContaining("expected one of [a, b]");
            assertThatThrownBy(() -> follower.remove("a")).hasMessageContaining("ask a");
            assertThatThrownBy(() -> follower.admit(cluster.address("c"), Optional.empty()))
                    .matches(why -> ((JournalException) why).isNotLeader());
            assertThatThrownBy(() -> leader.admit(cluster.address("b"), Optional.empty()))
                    .hasMessageContaining("controller b is alive at")
                    .hasMessageContaining("--name");
            Optional<String> copied = Membership.seatOf(directory.resolve("a"));
            assertThatThrownBy(() -> leader.admit(cluster.address("a"), copied))
                    .hasMessageContaining("controller a is alive at");
            JournalMember sameAddress =
                    new JournalMember("c", cluster.get("b").who().raft(), "", "");
            assertThatThrownBy(() -> leader.admit(sameAddress, Optional.empty()))
                    .hasMessageContaining("belongs to controller b");
            leader.admit(cluster.address("slow"), Optional.empty());
            assertThatThrownBy(() -> leader.admit(cluster.address("next"), Optional.empty()))
                    .hasMessageContaining("one at a time");
        }
    }
}
