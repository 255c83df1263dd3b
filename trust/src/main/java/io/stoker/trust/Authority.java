package io.stoker.trust;

import io.stoker.model.edge.Sha256;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The cluster's own certificate authority. Every controller has its key, so that the loss of one
/// loses nothing; nobody else ever sees it. Safe for use by several threads and processes.
public final class Authority {

    static final String CERTIFICATE = "ca.pem";
    public static final String REVOKED = "revoked";
    private static final String KEY = "ca-key.pem";
    private static final String MEMBERS = "members";
    private static final String LOCK = "revoked.lock";
    private static final long LOCK_NANOS = 10_000_000_000L;
    private static final long LOOK_NANOS = 5_000_000L;

    /// How long members' certificates count. They are renewed when a third of it is left.
    public static final Duration MEMBER_LIFE = Duration.ofDays(90);

    private static final Duration OWN_LIFE = Duration.ofDays(3_650);

    /// Clocks of two machines may differ by so much.
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private final Path directory;
    private final InstantSource clock;

    private final SecureRandom random = new SecureRandom();

    private Authority(Path directory, InstantSource clock) {
        this.directory = directory;
        this.clock = clock;
    }

    /// {@return whether a directory has an authority's key}
    public static boolean isIn(Path directory) {
        return Files.isRegularFile(directory.resolve(KEY));
    }

    /// {@return whether a directory has an authority, or what is left of one that was used}
    public static boolean existed(Path directory) {
        return isIn(directory)
                || Files.exists(directory.resolve(MEMBERS))
                || Files.exists(RevocationsCopy.of(directory));
    }

    /// {@return the authority in a directory, made when there never was one}
    public static Authority open(Path directory, InstantSource clock) throws IOException {
        if (!existed(directory)) {
            make(directory, clock);
        }
        Authority authority = new Authority(directory, clock);
        try {
            authority.keyOf(authority.certificate());
        } catch (IOException damaged) {
            throw AuthorityCheck.refusal(directory, damaged);
        }
        return authority;
    }

    /// Finds damage that would show only when a machine connects.
    public void check() throws IOException {
        try {
            Trust trust = trust();
            AuthorityCheck.run(directory, trust);
            if (trust.rotating()) {
                keyOf(trust.authorities().getLast());
            }
        } catch (IOException damaged) {
            throw AuthorityCheck.refusal(directory, damaged);
        }
    }

    /// Undoes what an older copy of a file has brought back, and keeps a copy of the revocations
    /// from now on.
    public void repair() throws IOException {
        check();
        change(trust ->
                RevocationsCopy.repair(
                        directory,
                        trust,
                        trust.revocations().signed(keyOf(trust.authorities().getFirst()))));
        List<X509Certificate> trusted = trust().authorities();
        if (trusted.size() > 1
                && Rollover.read(directory, Rollover.RETIRED)
                        .containsAll(trusted.subList(1, trusted.size()))) {
            retire();
        }
    }

    /// Keys of retired authorities stay, because they decrypt older secrets.
    private List<PrivateKey> keys() throws IOException {
        Path file = directory.resolve(KEY);
        return Pem.keys(file.toString(), KeyFiles.read(file));
    }

    private PrivateKey keyOf(X509Certificate authority) throws IOException {
        for (PrivateKey key : keys()) {
            if (Signatures.isPair(key, authority.getPublicKey())) {
                return key;
            }
        }
        throw new IOException(
                "%s: expected the key of %s, found another"
                        .formatted(directory.resolve(KEY), CERTIFICATE));
    }

    private void addKeys(List<PrivateKey> more) throws IOException {
        KeyFiles.write(
                directory.resolve(KEY),
                text(Stream.concat(more.stream(), keys().stream()).toList()));
    }

    private static String text(List<PrivateKey> keys) {
        return keys.stream().map(Pem::text).distinct().collect(Collectors.joining());
    }

    /// Makes a successor, which signs from now on. The old authority stays trusted until [#retire].
    public void rotate() throws IOException {
        change(trust -> {
            X509Certificate old = trust.authorities().getFirst();
            KeyPair pair = Credentials.newKey();
            Instant now = clock.instant();
            BigInteger serial = serial(Revocations.generation(old) + 1);
            String name = CertificateRequest.commonName(old);
            Instant from = now.minus(CLOCK_SKEW);
            Instant until = now.plus(OWN_LIFE);

            List<X509Certificate> all = new ArrayList<>(trust.published());
            all.add(
                    new CertificateRequest(serial, name, pair.getPublic(), from, until)
                            .signAsAuthority(pair.getPrivate()));
            all.add(
                    new CertificateRequest(serial.flipBit(0), name, pair.getPublic(), from, until)
                            .signAsAuthority(old.getPublicKey(), keyOf(old)));
            addKeys(List.of(pair.getPrivate()));
            store(trust, Rollover.after(trust, all));
        });
    }

    /// Stops trusting all but the newest authority.
    public void retire() throws IOException {
        change(trust ->
                store(
                        trust,
                        new Trust(
                                trust.authorities().subList(0, 1),
                                trust.revocations(),
                                "",
                                trust.links())));
    }

    /// Takes over a rotation that another controller has begun or finished.
    ///
    /// @param published from [Trust#publishedPem]
    /// @param keyText from [#keyText]; may be empty unless there is a new authority
    public void follow(String published, String keyText) throws IOException {
        if (published.equals(trust().publishedPem())) {
            return;
        }
        change(trust -> {
            Trust next = Rollover.after(trust, Certificates.parse("authorities", published));
            if (!next.authorities().equals(trust.authorities())) {
                if (!keyText.isEmpty()) {
                    addKeys(Pem.keys("the authority's key", keyText));
                }
                store(trust, next);
            }
        });
    }

    private void store(Trust before, Trust after) throws IOException, GeneralSecurityException {
        Rollover.store(
                directory,
                before,
                after,
                before.revocations().signed(keyOf(after.authorities().getFirst())));
    }

    /// {@return whether a member's directory trusts an authority, or did before a rotation}
    public static boolean wasIn(Path directory, byte[] fingerprint) throws IOException {
        List<X509Certificate> all = new ArrayList<>(trustIn(directory).authorities());
        all.addAll(Rollover.read(directory, Rollover.RETIRED));
        try {
            for (X509Certificate one : all) {
                if (MessageDigest.isEqual(fingerprint(one), fingerprint)) {
                    return true;
                }
            }
            return false;
        } catch (GeneralSecurityException never) {
            throw new IOException(never);
        }
    }

    private static void make(Path directory, InstantSource clock) throws IOException {
        try {
            KeyPair pair = Credentials.newKey();
            byte[] serial = new byte[8];
            new SecureRandom().nextBytes(serial);
            // A name of its own, so that people can tell two clusters apart.
            String name = "Stoker cluster " + HexFormat.of().formatHex(serial, 0, 4);
            Instant now = clock.instant();
            X509Certificate certificate =
                    new CertificateRequest(
                                    new BigInteger(1, serial),
                                    name,
                                    pair.getPublic(),
                                    now.minus(CLOCK_SKEW),
                                    now.plus(OWN_LIFE))
                            .signAsAuthority(pair.getPrivate());
            Credentials.keepCertificates(
                    directory, List.of(certificate), Revocations.NONE.signed(pair.getPrivate()));
            KeyFiles.write(directory.resolve(KEY), Pem.text(pair.getPrivate()));
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java cannot make keys on P-256: " + missing, missing);
        }
    }

    /// Makes a new controller's directory an authority's too.
    ///
    /// @param keyText as [#keyText] gave it
    /// @param authorities whom the cluster believes, as X.509
    public static void copyTo(
            Path directory, String keyText, List<byte[]> authorities, String revocations)
            throws IOException {
        List<PrivateKey> keys = Pem.keys("the authority's key", keyText);
        Credentials.keepTrust(directory, authorities, revocations);
        KeyFiles.write(directory.resolve(KEY), text(keys));
    }

    /// {@return whom to believe by the files of a directory}
    static Trust trustIn(Path directory) throws IOException {
        // In this order, because a rotation stores the new signer before what it has signed.
        Path revoked = directory.resolve(REVOKED);
        String signed = KeyFiles.read(revoked, Revocations.MOST_CHARACTERS);
        List<X509Certificate> authorities = Certificates.read(directory.resolve(CERTIFICATE));
        try {
            return RevocationsCopy.addTo(
                    directory,
                    new Trust(
                            authorities,
                            Revocations.read(signed, authorities),
                            signed,
                            Rollover.read(directory, Rollover.LINKS)));
        } catch (UntrustedException damaged) {
            throw new IOException(
                    "%s does not fit %s: %s"
                            .formatted(
                                    revoked, directory.resolve(CERTIFICATE), damaged.getMessage()),
                    damaged);
        }
    }

    /// {@return its own certificate, which everybody may see}
    public X509Certificate certificate() throws IOException {
        return trust().authorities().getFirst();
    }

    /// {@return what everybody here believes}
    public Trust trust() throws IOException {
        return trustIn(directory);
    }

    /// {@return the revocations as text that others believe}
    public String revocations() throws IOException {
        return trust().signedRevocations();
    }

    /// {@return its keys, for another controller only}
    public String keyText() throws IOException {
        return text(keys());
    }

    /// {@return the private numbers, which unlike a key's encoding are the same in every JDK} The
    /// first is that of the oldest trusted authority, which every controller has.
    List<byte[]> keyMaterial() throws IOException {
        Trust trust = trust();
        return Stream.concat(
                        Stream.of(
                                keyOf(
                                        trust.rotating()
                                                ? trust.authorities().getLast()
                                                : trust.authorities().getFirst())),
                        keys().stream())
                .distinct()
                .map(key -> ((ECPrivateKey) key).getS().toByteArray())
                .toList();
    }

    /// {@return a certificate as text that other tools read}
    public static String pem(X509Certificate certificate) {
        return Pem.text(List.of(certificate));
    }

    /// {@return the SHA-256 of a certificate}
    public static byte[] fingerprint(X509Certificate certificate) throws GeneralSecurityException {
        return Sha256.of(certificate.getEncoded());
    }

    /// {@return a new certificate}
    ///
    /// @param holder who has the private half of `member`
    /// @param hosts names and addresses at which browsers and other tools reach it
    public X509Certificate issue(Holder holder, PublicKey member, List<String> hosts)
            throws IOException {
        return issue(holder, member, hosts, trust().revocations().through(holder) + 1);
    }

    /// {@return a new certificate for who has one that counts}
    ///
    /// Unlike [#issue] it never steps over a revocation: one that comes meanwhile takes back both.
    ///
    /// @throws UntrustedException when the old one does not count now
    public X509Certificate renew(X509Certificate old, PublicKey member, List<String> hosts)
            throws IOException, UntrustedException {
        return issue(
                trust().check(old, clock.instant()), member, hosts, Revocations.generation(old));
    }

    /// {@return a new certificate for the holder of an expired one}
    ///
    /// @param endorsement from [Credentials#endorse]
    /// @throws UntrustedException when the old one is not the holder's, was revoked, or was
    ///   replaced by this controller
    public X509Certificate renewExpired(
            Holder holder, byte[] expired, byte[] endorsement, PublicKey member, List<String> hosts)
            throws IOException, UntrustedException {
        X509Certificate old;
        try {
            old = Certificates.decode("the expired certificate", expired);
        } catch (IOException damaged) {
            throw new IllegalArgumentException(damaged.getMessage(), damaged);
        }
        if (!trust().check(old, old.getNotAfter().toInstant()).equals(holder)
                || !KeyRequest.endorsed(old.getPublicKey(), member, holder.name(), endorsement)) {
            throw new UntrustedException(
                    Refusal.WRONG_NAME, "the request is not signed with the key of " + holder);
        }
        long generation = Revocations.generation(old);
        Path newest = member(holder);
        if (Files.exists(newest)
                && Revocations.generation(readMember(newest).getFirst()) > generation) {
            throw new UntrustedException(
                    Refusal.EXPIRED, holder + " has had a newer certificate since");
        }
        return issue(holder, member, hosts, generation);
    }

    private BigInteger serial(long leastGeneration) {
        return BigInteger.valueOf(Math.max(clock.millis(), leastGeneration))
                .shiftLeft(Revocations.DRAWN_BITS)
                .or(new BigInteger(Revocations.DRAWN_BITS, random));
    }

    private X509Certificate issue(
            Holder holder, PublicKey member, List<String> hosts, long leastGeneration)
            throws IOException {
        Instant now = clock.instant();
        BigInteger serial = serial(leastGeneration);
        X509Certificate certificate = certificate();
        try {
            X509Certificate issued =
                    new CertificateRequest(
                                    serial,
                                    holder.name(),
                                    member,
                                    now.minus(CLOCK_SKEW),
                                    now.plus(MEMBER_LIFE))
                            .signAsMember(holder, hosts, certificate, keyOf(certificate));
            KeyFiles.write(member(holder), Pem.text(List.of(issued)));
            return issued;
        } catch (GeneralSecurityException unusable) {
            throw new IOException(holder + ": cannot be certified: " + unusable, unusable);
        }
    }

    /// {@return the newest certificate that this controller gave a holder, when it still counts}
    public Optional<X509Certificate> current(Holder holder) throws IOException {
        Path file = member(holder);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        X509Certificate newest = readMember(file).getFirst();
        try {
            trust().check(newest, clock.instant());
            return Optional.of(newest);
        } catch (UntrustedException over) {
            return Optional.empty();
        }
    }

    /// {@return the newest certificate of each holder that this controller gave one}
    public List<X509Certificate> issued() throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        Path members = directory.resolve(MEMBERS);
        if (Files.isDirectory(members)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(members, "*.pem")) {
                for (Path file : files) {
                    all.addAll(readMember(file));
                }
            }
        }
        return all;
    }

    private static List<X509Certificate> readMember(Path file) throws IOException {
        try {
            return Certificates.read(file);
        } catch (IOException damaged) {
            throw new IOException(
                    damaged.getMessage()
                            + "; delete that file, which the member's next renewal writes again",
                    damaged);
        }
    }

    /// A name may hold what no file name can, and be longer.
    private Path member(Holder holder) {
        byte[] name = holder.uri().getBytes(StandardCharsets.US_ASCII);
        return directory.resolve(MEMBERS).resolve(Sha256.hex(name) + ".pem");
    }

    /// Takes back every certificate that a holder has. The next one it gets counts again.
    public void revoke(Holder holder) throws IOException {
        // A day ahead, for certificates that came from a controller whose clock is ahead.
        long through = clock.instant().plus(Duration.ofDays(1)).toEpochMilli();
        changeRevocations(known -> {
            TreeMap<Holder, Long> one = new TreeMap<>();
            one.put(holder, Math.max(through, known.through(holder) + 1));
            return known.and(new Revocations(one));
        });
    }

    /// Takes over what another controller revoked.
    ///
    /// @throws UntrustedException when this cluster's authority did not sign it
    public void learn(String text) throws IOException, UntrustedException {
        Trust trust = trust();
        Revocations heard = Revocations.read(text, trust.authorities());
        if (!trust.revocations().and(heard).equals(trust.revocations())) {
            changeRevocations(known -> known.and(heard));
        }
    }

    private void changeRevocations(UnaryOperator<Revocations> change) throws IOException {
        change(trust ->
                KeyFiles.write(
                        directory.resolve(REVOKED),
                        change.apply(trust.revocations())
                                .signed(keyOf(trust.authorities().getFirst()))));
    }

    private interface Change {
        void make(Trust before) throws IOException, GeneralSecurityException;
    }

    /// `stoker certs delete` is another process than the controller, and neither may write over
    /// what the other has just changed.
    private synchronized void change(Change change) throws IOException {
        try (FileChannel file =
                        FileChannel.open(
                                directory.resolve(LOCK),
                                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                                PosixFilePermissions.asFileAttribute(
                                        PosixFilePermissions.fromString("rw-------")));
                FileLock _ = lock(file)) {
            change.make(trust());
            RevocationsCopy.update(directory);
        } catch (GeneralSecurityException unusable) {
            throw new IOException("the authority cannot sign: " + unusable, unusable);
        }
    }

    private static FileLock lock(FileChannel file) throws IOException {
        long until = System.nanoTime() + LOCK_NANOS;
        while (true) {
            try {
                return file.lock();
            } catch (OverlappingFileLockException heldInThisProcess) {
                if (System.nanoTime() > until) {
                    throw new IOException("the list of revocations is locked", heldInThisProcess);
                }
                LockSupport.parkNanos(LOOK_NANOS);
            }
        }
    }
}
