package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.testing.FileDamage;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.KeyRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedNodeKeysTest {
    @TempDir Path data;

    @Test
    void aNodeHasItsOwnKeyOrSaysHowToJoinAgain() throws Exception {
        Authority authority = Authority.open(data.resolve("ca"), InstantSource.system());
        Path own = data.resolve("keys/node");
        KeyPair key = Credentials.newKey();
        Credentials.keep(
                own,
                key.getPrivate(),
                authority.issue(Holder.node("n1"), key.getPublic(), List.of()));
        Credentials.keepTrust(
                own, List.of(authority.certificate().getEncoded()), authority.revocations());
        var random = new Random(1);
        for (String name : List.of("key.pem", "ca.pem", "revoked")) {
            Path file = own.resolve(name);
            byte[] intact = Files.readAllBytes(file);
            for (int round = 0; round < 100; round++) {
                FileDamage.values()[round % 4].apply(file, file, random);
                try {
                    byte[] signed =
                            NodeKeys.in(data).orElseThrow().stored().endorse(key.getPublic());
                    assertThat(KeyRequest.verified(key.getPublic().getEncoded(), name(), signed))
                            .isEqualTo(key.getPublic());
                } catch (IOException refused) {
                    assertThat(refused)
                            .hasMessageContainingAll(own.toString(), "stoker certs join");
                }
                Files.write(file, intact);
            }
        }
    }

    private String name() throws IOException {
        return NodeKeys.in(data).orElseThrow().stored().holder().name();
    }
}
