package io.stoker.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Loads the keys of a throwaway cluster of version 0.1.0, which wrote certificates by other code.
class ReleasedKeysTest {

    private static final InstantSource CLOCK =
            InstantSource.fixed(Instant.parse("2026-12-27T00:00:00Z"));

    @TempDir private Path folder;
    private Path ca;

    @BeforeEach
    void unpack() throws IOException {
        ca = folder.resolve("ca");
        try (var zip = FileSystems.newFileSystem(Path.of("src/test/resources/keys-0.1.0.zip"));
                Stream<Path> entries = Files.walk(zip.getPath(""))) {
            for (Path entry : entries.skip(1).toList()) {
                Files.copy(entry, folder.resolve(entry.toString()));
            }
        }
    }

    private Credentials controller() throws IOException {
        return Credentials.open(folder.resolve("keys/controller"), ca, CLOCK, _ -> {});
    }

    @Test
    void keysCertificatesAndRevocationsLoadAndAreWrittenAlike() throws Exception {
        Authority authority = Authority.open(ca, CLOCK);

        assertThat(authority.trust().check(controller().certificate(), CLOCK.instant()).kind())
                .isEqualTo(Holder.Kind.CONTROLLER);
        assertThat(authority.trust().revocations().through(Holder.node("gone"))).isPositive();
        assertThat(authority.keyText()).isEqualTo(Files.readString(ca.resolve("ca-key.pem")));
        assertThat(Authority.pem(authority.certificate()))
                .isEqualTo(Files.readString(ca.resolve("ca.pem")));
    }

    @Test
    void aRenewedCertificateHasTheOldProfileAndChainsToTheOldAuthority() throws Exception {
        Authority authority = Authority.open(ca, CLOCK);
        X509Certificate old = controller().certificate();
        List<String> hosts =
                old.getSubjectAlternativeNames().stream()
                        .skip(1)
                        .map(name -> (String) name.get(1))
                        .toList();

        X509Certificate renewed = authority.renew(old, old.getPublicKey(), hosts);

        assertThat(renewed.getSubjectX500Principal().getEncoded())
                .isEqualTo(old.getSubjectX500Principal().getEncoded());
        assertThat(renewed.getCriticalExtensionOIDs()).isEqualTo(old.getCriticalExtensionOIDs());
        assertThat(
                        Stream.concat(
                                old.getCriticalExtensionOIDs().stream(),
                                old.getNonCriticalExtensionOIDs().stream()))
                .hasSize(6)
                .allSatisfy(id ->
                        assertThat(renewed.getExtensionValue(id))
                                .as(id)
                                .isEqualTo(old.getExtensionValue(id)));
        var anchor = new PKIXParameters(Set.of(new TrustAnchor(authority.certificate(), null)));
        anchor.setRevocationEnabled(false);
        anchor.setDate(Date.from(CLOCK.instant()));
        CertPathValidator.getInstance("PKIX")
                .validate(
                        CertificateFactory.getInstance("X.509").generateCertPath(List.of(renewed)),
                        anchor);
    }

    @Test
    void aLongOrUnusualNameIsCertifiedAsItIs() throws Exception {
        Authority authority = Authority.open(ca, CLOCK);
        for (String name : List.of("#1,a=b", "n".repeat(128))) {
            X509Certificate issued =
                    authority.issue(Holder.node(name), Credentials.newKey().getPublic(), List.of());
            assertThat(Holder.of(issued)).contains(Holder.node(name));
        }
    }

    @Test
    void filesLoadWithAByteOrderMarkAndWindowsLineEnds() throws Exception {
        X509Certificate before = controller().certificate();
        for (Path file : List.of(ca.resolve("ca.pem"), folder.resolve("keys/controller/key.pem"))) {
            Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n"));
        }

        assertThat(controller().certificate()).isEqualTo(before);
    }

    @Test
    void aKeyMayHaveHeadersAndSpacesButNoDamage() throws Exception {
        String clean = Files.readString(ca.resolve("ca-key.pem"));
        for (String edited :
                List.of(
                        clean.replace("\n", " \t\n\n"),
                        clean.replace("\n", "\r"),
                        clean.strip(),
                        "Bag Attributes\n" + clean.replaceFirst("\n", "\nComment: a copy\n"))) {
            assertThat(Pem.text(Pem.key("key.pem", edited))).isEqualTo(clean);
        }
        assertThatIOException()
                .isThrownBy(() -> Pem.key("key.pem", clean.substring(0, 80)))
                .withMessage("key.pem: expected '-----END PRIVATE KEY-----', found none");
        assertThatIOException()
                .isThrownBy(() -> Pem.key("key.pem", clean.replaceFirst("\n", "\n?")))
                .withMessageStartingWith("key.pem: no private key");
    }

    @Test
    void aClientAndARestartedAgentNeedNoBouncyCastle() throws Exception {
        URL[] ownClasses = {
            ServerTrust.class.getProtectionDomain().getCodeSource().getLocation(),
            SmallFile.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (var loader = new URLClassLoader(ownClasses, ClassLoader.getPlatformClassLoader())) {
            Object context =
                    loader.loadClass(ServerTrust.class.getName())
                            .getMethod("context", Path.class)
                            .invoke(null, ca.resolve("ca.pem"));
            Class<?> type = loader.loadClass(Credentials.class.getName());
            Consumer<Object> refused = _ -> {};
            Object credentials =
                    type.getMethod(
                                    "open",
                                    Path.class,
                                    Path.class,
                                    InstantSource.class,
                                    Consumer.class)
                            .invoke(null, folder.resolve("keys/controller"), ca, CLOCK, refused);
            Object trust = type.getMethod("trust").invoke(credentials);

            assertThat(context).isInstanceOf(SSLContext.class);
            assertThat(trust.getClass().getMethod("publishedPem").invoke(trust))
                    .isEqualTo(Files.readString(ca.resolve("ca.pem")));
        }
    }

    @Test
    void aWriteThatIsStalledUnderTheLockBlocksNoHandshake() throws Exception {
        var seconds = new AtomicLong();
        Credentials credentials =
                Credentials.open(
                        folder.resolve("keys/controller"),
                        ca,
                        () -> CLOCK.instant().plusSeconds(seconds.addAndGet(2)),
                        _ -> {});

        synchronized (credentials) {
            assertThat(CompletableFuture.supplyAsync(credentials::certificate).get())
                    .isEqualTo(controller().certificate());
        }
    }
}
