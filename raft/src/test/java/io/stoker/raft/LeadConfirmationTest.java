package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.raft.api.JournalConfig;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A lead that is proved by the others.
@Timeout(120)
class LeadConfirmationTest {

    @TempDir Path directory;

    @Test
    void isGivenByAMajorityAndOnlyToTheLeader() throws Exception {
        try (SeveralMembers cluster =
                SeveralMembers.three(directory, JournalConfig.Limits.DEFAULT)) {
            RatisJournal leader = cluster.leader().journal();
            cluster.append(1, 3);

            for (int i = 0; i < 20; i++) {
                leader.confirmLeading().get();
            }
            assertThatThrownBy(() -> cluster.get("b").journal().confirmLeading().get())
                    .hasMessageContaining("does not lead");
            SeveralMembers.await(() ->
                    Optional.of(cluster.get("b").journal().membership().heardMillis())
                            .filter(age -> age < 5_000));
        }
    }

    @Test
    void isNotGivenByAnIdleLeaderToItself() throws Exception {
        try (SeveralMembers cluster =
                SeveralMembers.three(directory, JournalConfig.Limits.DEFAULT)) {
            RatisJournal leader = cluster.leader().journal();
            cluster.append(1, 3);
            leader.confirmLeading().get();
            cluster.stop("b", "c");

            assertThatThrownBy(() -> leader.confirmLeading().get())
                    .as("nothing is left to commit, but nobody else says that it leads")
                    .isInstanceOf(java.util.concurrent.ExecutionException.class);
            SeveralMembers.await(() ->
                    Optional.of(leader.membership().heardMillis()).filter(age -> age > 1_000));
        }
    }
}
