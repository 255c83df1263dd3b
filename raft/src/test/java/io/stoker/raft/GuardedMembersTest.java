package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.raft.api.Admission;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalMember;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Members that speak TLS with certificates of the cluster's own authority.
@Timeout(180)
class GuardedMembersTest {

    private static final JournalConfig.Limits LIMITS =
            new JournalConfig.Limits(1_000_000, 1 << 30, 64 << 10);

    @TempDir Path directory;
    private final Queue<Refusal> refusals = new ConcurrentLinkedQueue<>();

    private JournalConfig guarded(JournalConfig config) {
        // The stranger has a certificate as well, of a cluster of its own.
        String authority = config.self().name().equals("stranger") ? "other-ca" : "ca";
        return config.withCredentials(
                Optional.of(credentials(directory.resolve(authority), config.self().name())));
    }

    private Credentials credentials(Path ca, String name) {
        try {
            var pair = Credentials.newKey();
            Holder holder = name.equals("node") ? Holder.node(name) : Holder.controller(name);
            var issued =
                    Authority.open(ca, InstantSource.system())
                            .issue(holder, pair.getPublic(), List.of());
            Path own = directory.resolve("keys").resolve(name);
            Credentials.keep(own, pair.getPrivate(), issued);
            return Credentials.open(own, ca, InstantSource.system(), this::refused);
        } catch (IOException | GeneralSecurityException broken) {
            throw new AssertionError(broken);
        }
    }

    private void refused(UntrustedException stranger) {
        refusals.add(stranger.refusal());
    }

    @ParameterizedTest
    @CsvSource({"stranger, FOREIGN", "node, WRONG_KIND"})
    void agreeOverTlsAndListenToControllersOfTheirClusterAlone(String name, Refusal why)
            throws Exception {
        try (SeveralMembers cluster =
                new SeveralMembers(directory.resolve("journals"), LIMITS, this::guarded)) {
            cluster.open(cluster.address("a"), Optional.empty());
            cluster.join("b");
            cluster.append(1, 50);
            cluster.awaitJobs(50, "a", "b");
            assertThat(refusals).isEmpty();

            JournalMember other = cluster.address(name);
            Admission admission =
                    cluster.leader().journal().membership().admit(other, Optional.empty());
            var outside = cluster.open(other, Optional.of(admission));
            // The leader tries again and again.
            SeveralMembers.await(() -> Optional.of(refusals.size()).filter(count -> count > 1));
            assertThat(refusals).contains(why);
            assertThat(outside.journal().joined()).isNotDone();
            assertThat(outside.recorder().jobs()).isEmpty();
        }
    }
}
