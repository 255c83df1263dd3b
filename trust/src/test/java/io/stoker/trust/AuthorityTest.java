package io.stoker.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorityTest {

    @TempDir Path directory;
    private Instant now = Instant.parse("2026-12-17T12:00:00Z");

    private Authority authority() throws Exception {
        return Authority.open(directory.resolve("ca"), () -> now);
    }

    private X509Certificate issue(Authority authority, Holder holder) throws Exception {
        return authority.issue(holder, Credentials.newKey().getPublic(), List.of());
    }

    @Test
    void certificatesPassTheValidatorOfTheJdk() throws Exception {
        Authority authority = authority();
        KeyPair pair = Credentials.newKey();
        X509Certificate certificate =
                authority.issue(
                        Holder.node("rack 7/n02"), pair.getPublic(), List.of("n02", "10.0.0.2"));

        var parameters = new PKIXParameters(Set.of(new TrustAnchor(authority.certificate(), null)));
        parameters.setRevocationEnabled(false);
        parameters.setDate(java.util.Date.from(now));
        var path = CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate));
        CertPathValidator.getInstance("PKIX").validate(path, parameters);

        assertThat(certificate.getPublicKey()).isEqualTo(pair.getPublic());
        assertThat(Holder.of(certificate)).contains(Holder.node("rack 7/n02"));
        assertThat(certificate.getSubjectAlternativeNames().toString())
                .contains("[2, n02]", "[7, 10.0.0.2]");
        assertThat(certificate.getKeyUsage()[0]).isTrue();
        assertThat(authority.certificate().getKeyUsage()[5]).isTrue();
        assertThat(authority.certificate().getBasicConstraints()).isZero();
        assertThat(certificate.getBasicConstraints()).isEqualTo(-1);
        assertThat(certificate.getExtendedKeyUsage()).hasSize(2);
    }

    @Test
    void keepsItsKeyToItself() throws Exception {
        authority();
        try (var files = Files.list(directory.resolve("ca"))) {
            assertThat(files)
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(
                                            PosixFilePermissions.toString(
                                                    Files.getPosixFilePermissions(file)))
                                    .isEqualTo("rw-------"));
        }
    }

    @Test
    void isTheSameWhenItIsOpenedAgain() throws Exception {
        X509Certificate certificate = issue(authority(), Holder.node("n1"));
        assertThat(authority().trust().check(certificate, now)).isEqualTo(Holder.node("n1"));
    }

    @Test
    void refusesCertificatesOfAnotherCluster() throws Exception {
        Authority other = Authority.open(directory.resolve("other"), () -> now);
        X509Certificate foreign = issue(other, Holder.node("n1"));
        assertThatThrownBy(() -> authority().trust().check(foreign, now))
                .hasMessageContaining("not issued by this cluster")
                .extracting(refused -> ((UntrustedException) refused).refusal())
                .isEqualTo(Refusal.FOREIGN);
    }

    @Test
    void refusesTheAuthoritysOwnCertificateAsThatOfAMember() throws Exception {
        X509Certificate own = authority().certificate();
        assertThatThrownBy(() -> authority().trust().check(own, now))
                .isInstanceOf(UntrustedException.class);
    }

    @Test
    void refusesCertificatesOutsideOfTheirTime() throws Exception {
        X509Certificate certificate = issue(authority(), Holder.node("n1"));
        Trust trust = authority().trust();
        Instant late = now.plus(Authority.MEMBER_LIFE).plusSeconds(1);
        assertThatThrownBy(() -> trust.check(certificate, late))
                .hasMessageContaining("expired at")
                .hasMessageContaining("stoker certs join");
        assertThatThrownBy(() -> trust.check(certificate, now.minus(Duration.ofDays(1))))
                .hasMessageContaining("clocks");
    }

    @Test
    void revokesWhatAHolderHadAndNotWhatItGetsNext() throws Exception {
        Authority authority = authority();
        X509Certificate old = issue(authority, Holder.node("n1"));
        X509Certificate ofAnother = issue(authority, Holder.node("n2"));
        authority.revoke(Holder.node("n1"));
        X509Certificate next = issue(authority, Holder.node("n1"));

        assertThatThrownBy(() -> authority.trust().check(old, now)).hasMessageContaining("revoked");
        assertThat(authority.trust().check(ofAnother, now)).isEqualTo(Holder.node("n2"));
        assertThat(authority.trust().check(next, now)).isEqualTo(Holder.node("n1"));
        authority.revoke(Holder.node("n1"));
        assertThatThrownBy(() -> authority.trust().check(next, now))
                .hasMessageContaining("revoked");
    }

    @Test
    void controllersJoinWhatEachRevoked() throws Exception {
        Authority first = authority();
        Authority second = Authority.open(directory.resolve("second"), () -> now);
        Authority.copyTo(
                directory.resolve("second"),
                first.keyText(),
                List.of(first.certificate().getEncoded()),
                first.revocations());
        second = Authority.open(directory.resolve("second"), () -> now);
        first.revoke(Holder.node("n1"));
        second.revoke(Holder.node("n2"));
        String ofFirst = first.revocations();
        first.learn(second.revocations());
        second.learn(ofFirst);

        assertThat(first.trust().revocations())
                .isEqualTo(second.trust().revocations())
                .satisfies(both -> assertThat(both.through()).hasSize(2));
    }

    @Test
    void believesNoRevocationsThatSomebodyElseSignedOrChanged() throws Exception {
        Authority authority = authority();
        Authority other = Authority.open(directory.resolve("other"), () -> now);
        other.revoke(Holder.node("n1"));
        authority.revoke(Holder.node("n2"));
        String changed = authority.revocations().replace("n2", "n3");
        assertThatThrownBy(() -> authority.learn(other.revocations()))
                .isInstanceOf(UntrustedException.class);
        assertThatThrownBy(() -> authority.learn(changed)).isInstanceOf(UntrustedException.class);
        assertThatThrownBy(() -> authority.learn("")).isInstanceOf(UntrustedException.class);
    }

    @Test
    void refusesACertificateThatIsCutOffAnywhere() throws Exception {
        String whole = Authority.pem(authority().certificate()).strip();
        String end = "-----END CERTIFICATE-----";
        for (int length = 0; length < whole.length(); length++) {
            String cut = whole.substring(0, length);
            // Base64 does without its last signs of padding.
            boolean lacksBytes = length < whole.indexOf(end) - 3;
            for (String text : lacksBytes ? List.of(cut, cut + end) : List.of(cut)) {
                assertThatThrownBy(() -> Certificates.parse("ca.pem", text))
                        .as(text)
                        .isInstanceOf(IOException.class)
                        .hasMessageStartingWith("ca.pem: ");
            }
        }
    }

    @Test
    void anExpiredCertificateIsRenewedOnlyWithItsKey() throws Exception {
        Authority authority = authority();
        Holder node = Holder.node("n1");
        byte[] expired = issue(authority, node).getEncoded();
        KeyPair other = Credentials.newKey();
        byte[] endorsement = KeyRequest.sign(other, "n1");

        assertThatThrownBy(() ->
                        authority.renewExpired(
                                node, expired, endorsement, other.getPublic(), List.of()))
                .hasMessageContaining("not signed");
    }

    @Test
    void whoJoinedAgainCanRenewUntilItIsRevokedAgain() throws Exception {
        Authority authority = authority();
        Holder node = Holder.node("n1");
        authority.revoke(node);
        X509Certificate joined = issue(authority, node);

        X509Certificate renewed = authority.renew(joined, joined.getPublicKey(), List.of());

        assertThat(authority.trust().check(renewed, now)).isEqualTo(node);
        authority.revoke(node);
        assertThatThrownBy(() -> authority.renew(renewed, joined.getPublicKey(), List.of()))
                .hasMessageContaining("was revoked");
    }

    @Test
    void refusesFilesOverTheirLimits() throws Exception {
        Authority authority = authority();
        Files.write(directory.resolve("ca").resolve(Authority.REVOKED), new byte[(16 << 20) + 1]);
        assertThatThrownBy(authority::trust).hasMessageContaining("at most 16 MiB");
        Files.writeString(directory.resolve("ca").resolve(Authority.REVOKED), "");
        Files.write(
                directory.resolve("ca").resolve(Authority.CERTIFICATE), new byte[(1 << 20) + 1]);
        assertThatThrownBy(authority::trust).hasMessageContaining("at most 1 MiB");
    }
}
