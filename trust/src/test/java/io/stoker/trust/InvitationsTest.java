package io.stoker.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InvitationsTest {

    @TempDir Path directory;
    private Instant now = Instant.parse("2026-12-17T12:00:00Z");
    private final byte[] hash = new byte[32];

    private Invitations invitations() {
        return new Invitations(directory, () -> now);
    }

    @Test
    void letsOneMemberIn() throws Exception {
        byte[] secret =
                invitations().invite(Holder.Kind.NODE, Optional.of("n1"), Duration.ofHours(1));
        assertThat(invitations().find(secret).name()).contains("n1");
        invitations().use(secret);
        assertThatThrownBy(() -> invitations().find(secret)).hasMessageContaining("used already");
        assertThatThrownBy(() -> invitations().use(secret)).hasMessageContaining("used already");
    }

    @Test
    void endsInTime() throws Exception {
        byte[] secret =
                invitations().invite(Holder.Kind.NODE, Optional.empty(), Duration.ofHours(1));
        now = now.plusSeconds(3_601);
        assertThatThrownBy(() -> invitations().find(secret))
                .hasMessageContaining("expired at 2026-12-17T13:00:00Z")
                .hasMessageContaining("stoker certs join");
    }

    @Test
    void longInvitationIsKeptAndReportedUntilItIsUsed() throws Exception {
        // Files get the real time.
        now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        Duration life = Duration.ofDays(90);
        Instant until = now.plus(life);
        assertThat(invitations().nextExpiry(Duration.ofDays(14))).isEmpty();
        byte[] secret = invitations().invite(Holder.Kind.NODE, Optional.empty(), life);
        invitations().invite(Holder.Kind.NODE, Optional.empty(), Duration.ofHours(1));
        assertThat(invitations().nextExpiry(Duration.ofDays(14))).contains(until);

        now = now.plus(Duration.ofDays(60));
        invitations().invite(Holder.Kind.NODE, Optional.empty(), Duration.ofHours(1));
        assertThat(invitations().find(secret).until()).isEqualTo(until);

        invitations().use(secret);
        assertThat(invitations().nextExpiry(Duration.ofDays(80))).isEmpty();
    }

    @Test
    void refusesSecretsOfOthers() {
        assertThatThrownBy(() -> invitations().find(new byte[16])).hasMessageContaining("unknown");
    }

    @Test
    void tokenIsOneWordThatSaysWhenItWasCut() {
        JoinToken token =
                new JoinToken(
                        Holder.Kind.CONTROLLER,
                        new byte[16],
                        hash,
                        "10.0.0.1:8002",
                        "https://10.0.0.1:8000");
        String word = token.word();
        assertThat(word).matches("[A-Za-z0-9_-]+");
        assertThat(JoinToken.parse(word + "\n").agents()).isEqualTo("10.0.0.1:8002");
        assertThat(JoinToken.parse(word).kind()).isEqualTo(Holder.Kind.CONTROLLER);
        for (int length = 0; length < word.length(); length++) {
            String cut = word.substring(0, length);
            assertThatThrownBy(() -> JoinToken.parse(cut))
                    .isInstanceOf(IllegalArgumentException.class);
        }
        String changed = word.replace('A', 'B');
        assertThatThrownBy(() -> JoinToken.parse(changed)).hasMessageContaining("changed");
        assertThat(token.toString()).doesNotContain("AAAA");
    }
}
