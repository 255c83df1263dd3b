package io.stoker.trust;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/// What one process proves who it is with, and whom it believes: the one thing that every port and
/// channel between machines is opened with. Files that change are read again within a second, so a
/// new certificate or a revocation needs no restart. Safe for use by several threads.
public final class Credentials {

    private static final String KEY = "key.pem";
    private static final String CERTIFICATE = "certificate.pem";
    private static final long LOOK_EVERY_MILLIS = 1_000;
    private static final long MAX_LOOK_MILLIS = 500;

    private final Path own;
    private final Path common;
    private final InstantSource clock;
    private final Consumer<UntrustedException> refused;
    private final OwnKeys keys;
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile Loaded loaded;
    private volatile long lookedAt;

    /// What the files said.
    private record Loaded(
            List<FileTime> stamps, OwnKeys.Identity identity, Trust trust, boolean current) {}

    private Credentials(
            Path own, Path common, InstantSource clock, Consumer<UntrustedException> refused)
            throws IOException {
        this.own = own;
        this.common = common;
        this.clock = clock;
        this.refused = refused;
        this.loaded = load();
        this.lookedAt = clock.millis();
        this.keys = new OwnKeys(() -> newest().identity());
    }

    /// {@return what lies in two directories, which may be the same one}
    ///
    /// @param own has the process's key and certificate, as [#keep] left them
    /// @param common has the authority's certificate and the revocations
    /// @param refused hears of everybody who is not let in
    /// @throws IOException when a file is missing or damaged; the message says which
    public static Credentials open(
            Path own, Path common, InstantSource clock, Consumer<UntrustedException> refused)
            throws IOException {
        return new Credentials(own, common, clock, refused);
    }

    /// {@return whether a process has joined a cluster with this directory}
    public static boolean areIn(Path own) {
        return Files.isRegularFile(own.resolve(CERTIFICATE));
    }

    /// {@return a key of the kind that certificates here are made for}
    public static KeyPair newKey() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), new SecureRandom());
        return generator.generateKeyPair();
    }

    /// Keeps a process's key and its certificate. What is opened already uses them from the next
    /// connection on.
    public static void keep(Path own, PrivateKey key, X509Certificate certificate)
            throws IOException {
        // Both in one file, because two could not be replaced in one step.
        KeyFiles.write(own.resolve(KEY), Pem.text(key) + Pem.text(List.of(certificate)));
        KeyFiles.write(own.resolve(CERTIFICATE), Pem.text(List.of(certificate)));
    }

    /// Keeps a process's key and its certificate, as they came from an authority.
    public static void keep(Path own, PrivateKey key, byte[] certificate) throws IOException {
        keep(own, key, Certificates.decode("the new certificate", certificate));
    }

    /// Keeps what an authority says of itself: its certificates, their links, and the revocations.
    public static void keepTrust(Path common, List<byte[]> authorities, String revocations)
            throws IOException {
        List<X509Certificate> read = new ArrayList<>();
        for (byte[] one : authorities) {
            read.add(Certificates.decode("the authority's certificate", one));
        }
        keepCertificates(common, read, revocations);
    }

    static void keepCertificates(Path common, List<X509Certificate> authorities, String revocations)
            throws IOException {
        Map<Boolean, List<X509Certificate>> selfSigned =
                authorities.stream()
                        .collect(Collectors.partitioningBy(one -> Rollover.signed(one, one)));
        List<X509Certificate> links = selfSigned.getOrDefault(false, List.of());
        if (links.isEmpty()) {
            Files.deleteIfExists(common.resolve(Rollover.LINKS));
        } else {
            KeyFiles.write(common.resolve(Rollover.LINKS), Pem.text(links));
        }
        KeyFiles.write(
                common.resolve(Authority.CERTIFICATE),
                Pem.text(selfSigned.getOrDefault(true, List.of())));
        KeyFiles.write(common.resolve(Authority.REVOKED), revocations);
    }

    /// Handshakes and heartbeats call this, so another thread reads the files. A stalled disk
    /// delays one caller briefly, and the others go on with what was loaded.
    private Loaded newest() {
        long millis = clock.millis();
        if (Math.abs(millis - lookedAt) < LOOK_EVERY_MILLIS) {
            return loaded;
        }
        lookedAt = millis;
        if (Thread.holdsLock(this)) {
            loadIfChanged();
        } else if (looking.compareAndSet(false, true)) {
            Thread reader =
                    Thread.ofPlatform()
                            .daemon()
                            .name("stoker-credentials")
                            .start(() -> {
                                try {
                                    loadIfChanged();
                                } finally {
                                    looking.set(false);
                                }
                            });
            try {
                reader.join(MAX_LOOK_MILLIS);
            } catch (InterruptedException hurry) {
                Thread.currentThread().interrupt();
            }
        }
        return loaded;
    }

    private synchronized void loadIfChanged() {
        try {
            if (!stamps().equals(loaded.stamps())) {
                loaded = load();
            }
        } catch (IOException halfWritten) {
            // What was good goes on; the files are looked at again in a second.
        }
    }

    /// Reads the files now.
    public synchronized void reload() throws IOException {
        loaded = load();
    }

    private Loaded load() throws IOException {
        List<FileTime> stamps = stamps();
        Path file = own.resolve(KEY);
        String text = KeyFiles.read(file);
        PrivateKey key = Pem.key(file.toString(), text);
        X509Certificate certificate = Certificates.parse(file.toString(), text).getFirst();
        Trust trust = Authority.trustIn(common);
        List<X509Certificate> chain = new ArrayList<>(List.of(certificate));
        chain.addAll(trust.published());
        return new Loaded(
                stamps,
                new OwnKeys.Identity(key, chain.toArray(X509Certificate[]::new)),
                trust,
                trust.isCurrent(certificate));
    }

    private List<FileTime> stamps() throws IOException {
        List<FileTime> stamps = new ArrayList<>();
        for (Path file :
                List.of(
                        own.resolve(KEY),
                        common.resolve(Authority.CERTIFICATE),
                        common.resolve(Authority.REVOKED))) {
            stamps.add(
                    Files.exists(file) ? Files.getLastModifiedTime(file) : FileTime.fromMillis(0));
        }
        return stamps;
    }

    /// {@return this process's newest certificate}
    public X509Certificate certificate() {
        return newest().identity().chain()[0];
    }

    /// {@return this process's signature on its next key, for [Authority#renewExpired]}
    public byte[] endorse(PublicKey next) {
        return KeyRequest.sign(new KeyPair(next, newest().identity().key()), holder().name());
    }

    /// A key with a flipped bit is still a key, and would only fail every handshake.
    ///
    /// @throws IOException unless the key belongs to the certificate
    public void requireMatchingKey() throws IOException {
        PublicKey key = certificate().getPublicKey();
        if (Holder.of(certificate()).isEmpty()
                || !KeyRequest.endorsed(key, key, holder().name(), endorse(key))) {
            throw new IOException(own.resolve(KEY) + ": the key and its certificate do not match");
        }
    }

    /// {@return who this process is}
    public Holder holder() {
        return Holder.of(certificate())
                .orElseThrow(
                        () -> new IllegalStateException("its own certificate has no holder name"));
    }

    /// {@return whom this process believes now}
    public Trust trust() {
        return newest().trust();
    }

    /// {@return whether the authority has a successor, or at most a third of the certificate's time
    /// is left}
    public boolean renewalDue() {
        if (!newest().current()) {
            return true;
        }
        X509Certificate certificate = certificate();
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        return Duration.between(clock.instant(), until)
                        .compareTo(Duration.between(from, until).dividedBy(3))
                <= 0;
    }

    /// {@return false for a new certificate from another rotation than the one that is followed
    /// here} This member lacks its link, so other controllers would refuse it.
    public boolean canPresent(byte[] certificate) throws IOException {
        Trust known = trust();
        return !known.rotating()
                || known.issued(List.of(Certificates.decode("the new certificate", certificate)));
    }

    /// Takes over revocations that somebody passed on, unless they say less than is known here.
    ///
    /// @throws UntrustedException when the cluster's authority did not sign them
    public synchronized void learn(String revocations) throws IOException, UntrustedException {
        Trust known = trust();
        Revocations heard = Revocations.read(revocations, known.authorities());
        if (!heard.equals(known.revocations()) && heard.and(known.revocations()).equals(heard)) {
            KeyFiles.write(common.resolve(Authority.REVOKED), revocations);
            loaded = load();
        }
    }

    /// Takes over a rotation on a node. Controllers use [Authority#follow].
    ///
    /// @param published from [Trust#publishedPem]
    /// @param revocations signed by the newest of those authorities
    public synchronized void follow(String published, String revocations)
            throws IOException, UntrustedException {
        Trust known = trust();
        Trust next = Rollover.after(known, Certificates.parse("authorities", published));
        if (!next.authorities().equals(known.authorities())) {
            Revocations.read(revocations, next.authorities());
            Rollover.store(
                    common, known, Rollover.keepingLinkOf(certificate(), known, next), revocations);
            loaded = load();
        }
    }

    /// {@return shows this process's certificate}
    public X509ExtendedKeyManager keys() {
        return keys;
    }

    /// {@return lets members of the cluster in}
    ///
    /// @param kinds who belongs there
    public X509ExtendedTrustManager peers(Holder.Kind... kinds) {
        Set<Holder.Kind> wanted = EnumSet.noneOf(Holder.Kind.class);
        wanted.addAll(Arrays.asList(kinds));
        return new PeerTrust(
                this::trust, () -> List.of(newest().identity().chain()), wanted, clock, refused);
    }

    /// {@return a connection's settings for those who take the JDK's}
    ///
    /// @param peers whom to let in; empty for a server that asks for no certificates
    public SSLContext context(Optional<X509ExtendedTrustManager> peers)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {keys},
                peers.map(one -> new TrustManager[] {one}).orElseGet(() -> new TrustManager[0]),
                new SecureRandom());
        return context;
    }
}
