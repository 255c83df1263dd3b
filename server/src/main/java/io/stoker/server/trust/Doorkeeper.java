package io.stoker.server.trust;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.stoker.model.edge.Periodic;
import io.stoker.protocol.proto.RevocationList;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.Invitations;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a controller needs to keep strangers out: the cluster's authority, its own certificate,
/// which it renews in time, and the tokens that let new machines in.
public final class Doorkeeper implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Doorkeeper.class);
    private static final long HANDSHAKE_SECONDS = 10;

    /// How long things take.
    ///
    /// @param shareMillis between two exchanges of revocations
    /// @param renewalMillis between two looks whether a new certificate is due
    /// @param strangerMillis until a connection without a certificate is closed
    record Pace(long shareMillis, long renewalMillis, long strangerMillis) {
        static final Pace USUAL = new Pace(5_000, 3_600_000, 30_000);
    }

    private final Authority authority;
    private final Pace pace;
    private final Holder self;
    private final List<String> hosts;
    private final Path keys;
    private final Credentials credentials;
    private final Invitations invitations;
    private final Path adminToken;
    private final Rotation rotation;
    private volatile Predicate<String> suspended = _ -> false;
    private final Refusals refusals = new Refusals();
    private volatile Runnable whenClosed = () -> {};
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("certificate-renewal").factory());

    Doorkeeper(Path data, String name, List<String> hosts, Pace pace) throws IOException {
        this.pace = pace;
        InstantSource clock = InstantSource.system();
        this.authority = Authority.open(authorityIn(data), clock);
        authority.repair();
        this.self = Holder.controller(name);
        this.hosts = List.copyOf(hosts);
        this.keys = keysIn(data);
        renew();
        this.credentials = Credentials.open(keys, authorityIn(data), clock, refusals);
        this.invitations = invitationsIn(data);
        this.adminToken = data.resolve("token");
        this.rotation =
                new Rotation(authority, new RotationFiles(data), node -> suspended.test(node));
        Periodic.schedule(
                timer,
                this::renewWhenDue,
                pace.renewalMillis(),
                pace.renewalMillis(),
                TimeUnit.MILLISECONDS);
    }

    /// Opens the authority in a controller's data directory, made when there is none, and gives
    /// this controller a certificate.
    ///
    /// @param name of this controller
    /// @param hosts names and addresses at which browsers and other tools reach it
    public static Doorkeeper open(Path data, String name, List<String> hosts) throws IOException {
        return new Doorkeeper(data, name, hosts, Pace.USUAL);
    }

    /// {@return where a controller keeps its authority}
    public static Path authorityIn(Path data) {
        return data.resolve("ca");
    }

    /// {@return the tokens that a controller takes}
    public static Invitations invitationsIn(Path data) {
        return new Invitations(authorityIn(data).resolve("invitations"), InstantSource.system());
    }

    public Invitations invitations() {
        return invitations;
    }

    /// {@return what this controller opens its other ports and channels with}
    public Credentials credentials() {
        return credentials;
    }

    /// {@return the newest certificate that this controller gave a node, while it is valid}
    public Optional<X509Certificate> nodeCertificate(String name) {
        try {
            return authority.current(Holder.node(name));
        } catch (IOException unreadable) {
            LOG.warn("the certificate of node {} cannot be read: {}", name, unreadable.toString());
            return Optional.empty();
        }
    }

    /// {@return who was not let in}
    public Refusals refusals() {
        return refusals;
    }

    /// {@return a port that speaks TLS, lets members in alone, and lets new machines join}
    ///
    /// @param nodeThere whether there is a node of this name now
    /// @param suspended whether a pool may resume a node of this name, which is off now
    public NettyServerBuilder open(
            InetSocketAddress address, Predicate<String> nodeThere, Predicate<String> suspended)
            throws IOException {
        this.suspended = suspended;
        Semaphore strangers = new Semaphore(StrangerLimits.MOST_STRANGERS);
        ServerCredentials tls =
                InternalNettyServerCredentials.create(
                        new PlainTextWatch(
                                InternalProtocolNegotiators.serverTls(context()),
                                this::spokePlainly,
                                () -> new StrangerLimits(strangers, pace.strangerMillis())));
        return NettyServerBuilder.forAddress(address, tls)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                // No member packs what it says, and a stranger's few bytes would unpack to many.
                .decompressorRegistry(
                        DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                .intercept(new PeerGuard(credentials, refusals, rotation))
                .addService(
                        new MembersEndpoint(
                                authority,
                                invitations,
                                refusals,
                                nodeThere,
                                suspended,
                                adminToken,
                                this::hear));
    }

    /// From now on, revocations and rotations at one controller soon reach all.
    public void shareWith(Supplier<List<String>> others, Supplier<Rotation.Members> members) {
        SharedRevocations shared = new SharedRevocations(authority, credentials, rotation, others);
        repeat("revocations were not shared", pace.shareMillis(), shared::talk);
        RotationFiles files = new RotationFiles(adminToken.resolveSibling(""));
        repeat(
                "the authority's rotation does not advance",
                pace.shareMillis() / 5,
                () -> {
                    if (credentials.trust().rotating() || files.request().isPresent()) {
                        rotation.step(
                                members.get(),
                                () -> {
                                    renewWhenDue();
                                    return shared.talk();
                                });
                    }
                });
        whenClosed = shared::close;
    }

    private interface Task {
        void run() throws IOException;
    }

    private void repeat(String failure, long millis, Task task) {
        Periodic.schedule(
                timer,
                () -> {
                    try {
                        task.run();
                    } catch (IOException | RuntimeException odd) {
                        LOG.warn("{}: {}", failure, odd.toString());
                    }
                },
                millis,
                millis,
                TimeUnit.MILLISECONDS);
    }

    private RevocationList hear(Peer peer, RevocationList heard)
            throws IOException, UntrustedException {
        if (peer.holder().kind() != Holder.Kind.CONTROLLER || heard.getAuthorities().isEmpty()) {
            authority.learn(heard.getRevocations());
        } else {
            authority.follow(heard.getAuthorities(), heard.getAuthorityKeys());
            renewWhenDue();
            rotation.learn(heard);
        }
        return rotation.state().build();
    }

    private SslContext context() throws SSLException {
        return GrpcSslContexts.configure(
                        SslContextBuilder.forServer(credentials.keys()), SslProvider.JDK)
                .trustManager(credentials.peers(Holder.Kind.NODE, Holder.Kind.CONTROLLER))
                // A machine that joins has none yet; the guard asks everybody else.
                .clientAuth(ClientAuth.OPTIONAL)
                .protocols("TLSv1.3")
                .build();
    }

    private void spokePlainly() {
        refusals.accept(
                new UntrustedException(
                        Refusal.PLAIN_TEXT,
                        "a connection to the agents' port spoke no TLS; its machine must join first (`stoker certs join`)"));
    }

    private synchronized void renewWhenDue() {
        try {
            credentials.reload();
            if (credentials.renewalDue()) {
                renew();
                credentials.reload();
                LOG.info("this controller has a new certificate");
            }
        } catch (IOException | RuntimeException later) {
            LOG.error("this controller's certificate was not renewed: {}", later.toString());
        }
    }

    private void renew() throws IOException {
        renew(authority, keys, self, hosts);
    }

    /// Gives the controller of a data directory a new key and certificate, which it uses from the
    /// next connection on, without a restart.
    ///
    /// @return the new certificate
    public static X509Certificate renew(Path data) throws IOException {
        Path keys = keysIn(data);
        InstantSource clock = InstantSource.system();
        X509Certificate old =
                Credentials.open(keys, authorityIn(data), clock, _ -> {}).certificate();
        return renew(
                Authority.open(authorityIn(data), clock),
                keys,
                Holder.of(old).orElseThrow(),
                Holder.hosts(old));
    }

    private static Path keysIn(Path data) {
        return data.resolve("keys").resolve("controller");
    }

    private static X509Certificate renew(
            Authority authority, Path keys, Holder self, List<String> hosts) throws IOException {
        try {
            KeyPair pair = Credentials.newKey();
            X509Certificate issued = authority.issue(self, pair.getPublic(), hosts);
            Credentials.keep(keys, pair.getPrivate(), issued);
            return issued;
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java cannot make keys on P-256: " + missing, missing);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        try {
            // It may be writing into the data directory.
            timer.awaitTermination(2, TimeUnit.SECONDS);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
        whenClosed.run();
    }
}
