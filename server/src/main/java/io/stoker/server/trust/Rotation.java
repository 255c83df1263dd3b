package io.stoker.server.trust;

import io.stoker.protocol.proto.RevocationList;
import io.stoker.trust.Authority;
import io.stoker.trust.Holder;
import io.stoker.trust.Trust;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A controller's part in `stoker certs rotate`. It makes the new authority, notes which members
/// use it, and retires the old one when no controller waits for anybody. Like revocations, this is
/// kept in files and exchanged between controllers, because the journal's own connections depend on
/// it.
public final class Rotation {
    private static final Logger LOG = LoggerFactory.getLogger(Rotation.class);

    /// The cluster as this controller sees it now.
    ///
    /// @param others the agents' port of each other controller, by name
    /// @param nodes the nodes that have a certificate of their own
    /// @param outdated members whose release cannot follow a rotation
    public record Members(Map<String, String> others, List<String> nodes, List<String> outdated) {}

    private final Authority authority;
    private final RotationFiles files;
    private final Predicate<String> suspended;
    private final SortedSet<String> followed = new TreeSet<>();
    private String newest = "";
    private volatile List<String> waiting = List.of();

    Rotation(Authority authority, RotationFiles files, Predicate<String> suspended) {
        this.authority = authority;
        this.files = files;
        this.suspended = suspended;
    }

    /// Notes members that hold a certificate of the newest authority.
    synchronized void followed(Trust trust, Collection<String> members) {
        String serial = trust.authorities().getFirst().getSerialNumber().toString();
        if (!serial.equals(newest)) {
            followed.clear();
            followed.addAll(files.followed(serial));
            waiting = List.of("controllers");
            newest = serial;
        }
        followed.addAll(members);
    }

    /// {@return what the other controllers are told, without the keys}
    synchronized RevocationList.Builder state() throws IOException {
        Trust trust = authority.trust();
        var state =
                RevocationList.newBuilder()
                        .setRevocations(trust.signedRevocations())
                        .setAuthorities(trust.publishedPem());
        if (trust.rotating()) {
            followed(trust, List.of());
            state.addAllFollowed(followed).addAllWaiting(waiting);
        }
        return state;
    }

    /// Takes over what another controller knows, unless a rotation has reached only one of the two.
    void learn(RevocationList heard) throws IOException, UntrustedException {
        Trust trust = authority.trust();
        if (heard.getAuthorities().isEmpty()
                || heard.getAuthorities().equals(trust.publishedPem())) {
            authority.learn(heard.getRevocations());
            followed(trust, heard.getFollowedList());
        }
    }

    /// Serves a request of the command line, and finishes a rotation that is complete.
    ///
    /// @param exchange tells the other controllers, and gives the answers by address
    void step(Members members, Supplier<Map<String, RevocationList>> exchange) throws IOException {
        Optional<RotationFiles.Request> request = files.request();
        if (request.equals(Optional.of(RotationFiles.Request.START))
                && !authority.trust().rotating()) {
            if (!members.outdated().isEmpty()) {
                files.answer("upgrade to 0.3.0 first: " + String.join(", ", members.outdated()));
                return;
            }
            authority.rotate();
            LOG.info(
                    "the cluster has a new authority; the old one is trusted until all members have followed");
        }
        String refusal = "";
        if (authority.trust().rotating()) {
            refusal =
                    advance(
                            members,
                            exchange,
                            request.equals(Optional.of(RotationFiles.Request.FINISH)));
        }
        if (request.isPresent()) {
            files.answer(refusal);
        }
    }

    /// {@return why it cannot be forced; else empty}
    private String advance(
            Members members, Supplier<Map<String, RevocationList>> exchange, boolean force)
            throws IOException {
        Trust trust = authority.trust();
        List<X509Certificate> issued = authority.issued();
        SortedSet<String> all = new TreeSet<>(ownWaiting(trust, issued, members));
        Map<String, RevocationList> answers = exchange.get();
        List<String> away = new ArrayList<>();
        members.others()
                .forEach((name, address) -> {
                    RevocationList answer = answers.get(address);
                    if (answer == null || !answer.getAuthorities().equals(trust.publishedPem())) {
                        away.add(Holder.controller(name).toString());
                    } else {
                        all.addAll(answer.getWaitingList());
                    }
                });
        all.addAll(away);
        files.waiting(all);
        if ((all.isEmpty() || force && away.isEmpty())
                && authority.trust().authorities().equals(trust.authorities())) {
            authority.retire();
            LOG.info("the old authority is no longer trusted");
            exchange.get();
        }
        return force && !away.isEmpty()
                ? "no answer from %s; start it, or run `stoker controllers delete NAME`"
                        .formatted(String.join(", ", away))
                : "";
    }

    private List<String> ownWaiting(Trust trust, List<X509Certificate> issued, Members members)
            throws IOException {
        SortedSet<String> expected = new TreeSet<>();
        // If a revoked node has joined again, the controller that admitted it waits for it.
        members.nodes().stream()
                .map(Holder::node)
                .filter(node -> !trust.revocations().through().containsKey(node))
                .forEach(node -> expected.add(node.toString()));
        List<String> settled = new ArrayList<>();
        for (X509Certificate one : issued) {
            Holder holder = Holder.of(one).orElseThrow();
            if (holder.kind() == Holder.Kind.CONTROLLER || trust.revocations().cover(holder, one)) {
                continue;
            }
            if (trust.isCurrent(one)) {
                // A node counts once it has connected with it, because the reply may have been
                // lost.
                if (holder.kind() == Holder.Kind.SCHEDULER) {
                    settled.add(holder.toString());
                }
            } else if (one.getNotAfter().toInstant().isAfter(Instant.now())
                    || suspended.test(holder.name())) {
                expected.add(holder.toString());
            }
        }
        synchronized (this) {
            followed(trust, settled);
            files.keepFollowed(newest, followed);
            expected.removeAll(followed);
            waiting = List.copyOf(expected);
            return waiting;
        }
    }
}
