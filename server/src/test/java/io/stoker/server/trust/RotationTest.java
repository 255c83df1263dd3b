package io.stoker.server.trust;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.protocol.proto.RevocationList;
import io.stoker.testing.SeededRange;
import io.stoker.testing.Slow;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.Trust;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rotations with absences, restarts and lost replies. Keys, files and certificate checks are real;
/// calls replace the connections, in the order of [Doorkeeper] and [PeerGuard].
class RotationTest {
    private static final InstantSource CLOCK = InstantSource.system();
    private static final List<String> NODES = List.of("n1", "n2");

    @TempDir private Path folder;
    private final List<Controller> controllers = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private SplittableRandom random;
    private boolean faults = true;

    @SeededRange(last = 2)
    @Slow
    void locksNobodyOutAndFinishesWhenAllAreBack(long seed) throws Exception {
        Authority first = createCluster(seed);
        X509Certificate old = first.certificate();
        any(controllers).files.ask(RotationFiles.Request.START);
        for (int i = 0; i < 60; i++) {
            Member member = any(members);
            if (random.nextInt(member.away ? 2 : 6) == 0) {
                member.away = !member.away;
                member.restart();
            } else if (!member.away) {
                member.step();
            }
            if (random.nextInt(15) == 0) {
                any(controllers).files.ask(RotationFiles.Request.START);
            }
        }

        faults = false;
        members.forEach(member -> member.away = false);
        int rounds = 0;
        do {
            assertThat(rounds++).as("rounds without faults").isLessThan(10);
            for (Member member : members) {
                member.step();
            }
        } while (members.stream().anyMatch(member -> member.credentials.trust().rotating()));
        for (Member member : members) {
            assertThat(member.credentials.trust().authorities())
                    .containsExactly(first.certificate())
                    .doesNotContain(old);
            member.connect(any(controllers));
        }
    }

    /// In this run a controller that was away begins a second rotation, and a node's renewal is
    /// lost.
    @Test
    @Slow
    void aCertificateOfAReplacedRotationAdmitsItsNode() throws Exception {
        locksNobodyOutAndFinishesWhenAllAreBack(1_048_938_011);
    }

    @Test
    void aNodeTakesNoCertificateOfAReplacedRotation() throws Exception {
        createCluster(1);
        Authority replaced = controllers.getFirst().authority;
        Authority winner = controllers.getLast().authority;
        replaced.rotate();
        winner.rotate();
        Member node = members.getLast();
        node.credentials.follow(winner.trust().publishedPem(), winner.trust().signedRevocations());

        node.certify(replaced, true);
        node.restart();
        node.connect(controllers.getLast());
        assertThat(node.credentials.renewalDue()).isTrue();

        node.certify(winner, true);
        node.restart();
        assertThat(node.credentials.renewalDue()).isFalse();
    }

    private Authority createCluster(long seed) throws Exception {
        random = new SplittableRandom(seed);
        Authority first = Authority.open(folder.resolve("c1/ca"), CLOCK);
        for (String name : List.of("c1", "c2", "c3")) {
            Authority.copyTo(
                    folder.resolve(name + "/ca"),
                    first.keyText(),
                    List.of(first.certificate().getEncoded()),
                    first.revocations());
            controllers.add(new Controller(name));
        }
        members.addAll(controllers);
        for (String name : NODES) {
            Credentials.keepTrust(
                    folder.resolve(name + "/ca"),
                    List.of(first.certificate().getEncoded()),
                    first.revocations());
            members.add(new Node(name));
        }
        return first;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private boolean arrives() {
        return !faults || random.nextInt(5) > 0;
    }

    private abstract class Member {
        final Holder holder;
        final Path data;
        Credentials credentials;
        boolean away;

        Member(Holder holder) {
            this.holder = holder;
            this.data = folder.resolve(holder.name());
        }

        abstract void step() throws Exception;

        void restart() throws IOException {
            credentials = Credentials.open(data, data.resolve("ca"), CLOCK, _ -> {});
        }

        void certify(Authority by, boolean received) throws IOException, GeneralSecurityException {
            KeyPair pair = Credentials.newKey();
            X509Certificate issued = by.issue(holder, pair.getPublic(), List.of());
            if (received && (credentials == null || credentials.canPresent(issued.getEncoded()))) {
                Credentials.keep(data, pair.getPrivate(), issued);
            }
        }

        X509Certificate[] chain() {
            var keys = credentials.keys();
            return keys.getCertificateChain(keys.chooseServerAlias("EC", null, null));
        }

        /// Throws if either side refuses the other.
        void connect(Controller to) throws GeneralSecurityException {
            credentials.peers(Holder.Kind.CONTROLLER).checkServerTrusted(to.chain(), "EC");
            to.credentials.peers(holder.kind()).checkClientTrusted(chain(), "EC");
            Trust trust = to.credentials.trust();
            if (trust.rotating() && trust.isCurrent(credentials.certificate())) {
                to.rotation.followed(trust, List.of(holder.toString()));
            }
        }
    }

    private final class Node extends Member {
        Node(String name) throws Exception {
            super(Holder.node(name));
            certify(any(controllers).authority, true);
            restart();
        }

        @Override
        void step() throws Exception {
            Controller leader = any(controllers);
            if (!leader.away) {
                connect(leader);
                Trust trust = leader.credentials.trust();
                credentials.follow(trust.publishedPem(), trust.signedRevocations());
                if (credentials.renewalDue()) {
                    certify(leader.authority, arrives());
                    credentials.reload();
                }
            }
        }
    }

    private final class Controller extends Member {
        final RotationFiles files = new RotationFiles(data);
        final Authority authority = Authority.open(data.resolve("ca"), CLOCK);
        Rotation rotation;

        Controller(String name) throws Exception {
            super(Holder.controller(name));
            certify(authority, true);
            restart();
        }

        @Override
        void restart() throws IOException {
            super.restart();
            rotation = new Rotation(authority, files, _ -> false);
        }

        @Override
        void step() throws IOException {
            Map<String, String> others = new TreeMap<>();
            controllers.forEach(one -> others.put(one.holder.name(), one.holder.name()));
            others.remove(holder.name());
            rotation.step(new Rotation.Members(others, NODES, List.of()), this::exchange);
            if (!credentials.trust().rotating()) {
                exchange();
            }
        }

        void renewWhenDue() throws IOException, GeneralSecurityException {
            credentials.reload();
            if (credentials.renewalDue()) {
                certify(authority, true);
                credentials.reload();
            }
        }

        Map<String, RevocationList> exchange() {
            Map<String, RevocationList> answers = new TreeMap<>();
            try {
                renewWhenDue();
                for (Controller other : controllers) {
                    if (other != this && !other.away && arrives()) {
                        RevocationList answer = tell(other);
                        if (arrives()) {
                            rotation.learn(answer);
                            answers.put(other.holder.name(), answer);
                        }
                    }
                }
            } catch (IOException | GeneralSecurityException refused) {
                throw new AssertionError(holder + " is locked out", refused);
            }
            return answers;
        }

        RevocationList tell(Controller other) throws IOException, GeneralSecurityException {
            connect(other);
            RevocationList told = rotation.state().build();
            other.authority.follow(
                    told.getAuthorities(),
                    credentials.trust().rotating() ? authority.keyText() : "");
            other.renewWhenDue();
            other.rotation.learn(told);
            return other.rotation.state().build();
        }
    }
}
