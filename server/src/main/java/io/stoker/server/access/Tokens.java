package io.stoker.server.access;

import io.stoker.model.access.AccessToken;
import io.stoker.model.edge.TokenProof;
import io.stoker.model.key.TokenScope;
import io.stoker.server.port.Controller;
import io.stoker.server.view.AccessBook;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds out who holds a token. Safe for any thread.
public final class Tokens {

    /// A last use is noted this exactly: one that writes at every request would be a bottleneck.
    private static final long USE_STEP_MILLIS = 1_000;

    /// How long a controller that follows may take to hear of a token.
    private static final long LAG_NANOS = 1_000_000_000;

    private static final long LOOK_NANOS = 10_000_000;

    private static final Pattern JOB_TOKEN =
            Pattern.compile("stoker_job_(\\d{1,18})_(\\d{1,18})_[0-9a-f]{64}");

    /// The caller should try again.
    public static final Refused NOT_CAUGHT_UP =
            new Refused(
                    Reason.NOT_CAUGHT_UP,
                    "this controller cannot check the token until it has caught up with a leader");

    private final Controller controller;
    private final Optional<IssuerTokens> issuer;

    /// Soft state of this controller: when each token was last used here, epoch ms.
    private final Map<String, Long> usedAt = new ConcurrentHashMap<>();

    /// @param controller the whole one, not one that is guarded
    /// @param issuer whose tokens count too
    public Tokens(Controller controller, Optional<IssuerConfig> issuer) {
        this.issuer =
                issuer.map(config ->
                        new IssuerTokens(
                                config, controller::now, new IssuerUsers(controller)::signIn));
        this.controller = controller;
    }

    /// What a token turned out to be.
    public sealed interface Answer {}

    /// It lets somebody in.
    public record Known(Identity identity) implements Answer {}

    /// It lets nobody in.
    ///
    /// @param message for who sent it; never holds any of what he sent
    public record Refused(Reason reason, String message) implements Answer {}

    /// Why a token lets nobody in.
    public enum Reason {
        /// It is none: truncated, changed, or something else.
        MALFORMED,
        /// Revoked, mistyped, or of another cluster.
        UNKNOWN,
        /// Over.
        EXPIRED,
        /// It is valid, but its user is disabled.
        DISABLED,
        /// It may be valid, but newer than this controller's state.
        NOT_CAUGHT_UP
    }

    /// {@return who holds this token}
    public Answer identify(String text) {
        return identify(text, TokenScope.Kind.API);
    }

    /// @param also the kind of token that counts beside those for the API
    public Answer identify(String text, TokenScope.Kind also) {
        Answer answer = verify(text);
        if (answer instanceof Known(Identity holder)
                && !holder.scope().isApi()
                && holder.scope().kind() != also) {
            return new Refused(
                    Reason.UNKNOWN,
                    holder.scope().isKey()
                            ? "expected a token, found a key, which only calls models at a gateway of this version"
                            : "expected a user's token, found one that only runs a gateway");
        }
        return answer instanceof Known(Identity who) && isDisabled(who)
                ? new Refused(Reason.DISABLED, disabledText(who.user()))
                : answer;
    }

    /// {@return the token of a sign-in that got this one from the issuer; empty before the cluster
    /// has had a leader}
    public Optional<String> ofLogin(String issued) {
        return LoginTokens.of(controller.views().access(), issued);
    }

    /// {@return the same with further claims of the issuer}
    public Optional<String> ofLogin(String issued, Map<String, Object> added) {
        return ofLogin(IssuerTokens.extended(issued, added));
    }

    /// {@return whether [#ofLogin] makes tokens}
    ///
    /// @throws IOException if the issuer's keys are neither cached nor can be fetched
    public boolean readyForLogin() throws IOException {
        issuer.orElseThrow().loadKeys();
        return controller.views().access().signingKey().isPresent();
    }

    static String disabledText(String user) {
        return "user %s is disabled; ask an administrator".formatted(user);
    }

    private boolean isDisabled(Identity who) {
        return !who.user().isEmpty()
                && !LocalTokens.isController(who)
                && controller.views().isDisabled(who.user());
    }

    private Answer verify(String text) {
        if (issuer.isPresent() && IssuerTokens.looksLike(text)) {
            return issuer.get().identify(text);
        }
        boolean signed =
                text.startsWith(LoginTokens.PREFIX)
                        || text.startsWith(LocalTokens.PREFIX)
                        || text.startsWith(AccessBook.JOB_PREFIX);
        if (signed && !canDecide(() -> controller.views().access().signingKey().isPresent())) {
            return NOT_CAUGHT_UP;
        }
        if (issuer.isPresent() && text.startsWith(LoginTokens.PREFIX)) {
            return LoginTokens.identify(controller.views().access(), text, issuer.get());
        }
        if (text.startsWith(LocalTokens.PREFIX)) {
            return LocalTokens.identify(controller.views().access(), text, controller.now());
        }
        return text.startsWith(AccessBook.JOB_PREFIX) ? worker(text) : holder(text);
    }

    private Answer worker(String text) {
        Matcher parts = JOB_TOKEN.matcher(text);
        if (!parts.matches()) {
            return new Refused(
                    Reason.MALFORMED, "expected the token of a job, found part of one or another");
        }
        long jobId = Long.parseLong(parts.group(1));
        long epoch = Long.parseLong(parts.group(2));
        AccessBook book = controller.views().access();
        Optional<String> right = book.jobToken(jobId, epoch);
        if (right.isEmpty()
                || !MessageDigest.isEqual(
                        right.get().getBytes(StandardCharsets.US_ASCII),
                        text.getBytes(StandardCharsets.US_ASCII))) {
            return new Refused(Reason.UNKNOWN, "no job of this cluster has this token");
        }
        if (!canDecide(() -> hasStarted(jobId, epoch))) {
            return NOT_CAUGHT_UP;
        }
        return controller
                .views()
                .job(jobId)
                .filter(job ->
                        job.attempts().stream()
                                .anyMatch(one -> one.epoch() == epoch && one.endedAt() == 0))
                .<Answer>map(job -> new Known(JobIdentities.worker(job, book)))
                .orElseGet(() ->
                        new Refused(
                                Reason.EXPIRED,
                                "the attempt of job %d that has this token is over"
                                        .formatted(jobId)));
    }

    private boolean hasStarted(long jobId, long epoch) {
        return controller.views().job(jobId).stream()
                .flatMap(job -> job.attempts().stream())
                .anyMatch(attempt -> attempt.epoch() >= epoch);
    }

    private Answer holder(String text) {
        TokenText sent;
        try {
            sent = TokenText.parse(text);
        } catch (IllegalArgumentException malformed) {
            return new Refused(Reason.MALFORMED, String.valueOf(malformed.getMessage()));
        }
        if (!canDecide(() -> controller.views().access().token(sent.id()).isPresent())) {
            return NOT_CAUGHT_UP;
        }
        Optional<AccessToken> known = Sessions.counting(sent.id(), controller.views().access());
        if (known.isEmpty() || !sent.matches(known.get().hash())) {
            return new Refused(
                    Reason.UNKNOWN,
                    "the token is not known here: it was revoked, or is another cluster's");
        }
        AccessToken token = known.get();
        long now = controller.now();
        if (token.expired(now)) {
            return new Refused(
                    Reason.EXPIRED,
                    "the token expired at %s; ask for another one"
                            .formatted(Instant.ofEpochMilli(token.expiresAt())));
        }
        if (now - usedAt.getOrDefault(token.id(), 0L) > USE_STEP_MILLIS) {
            if (!usedAt.containsKey(token.id())) {
                usedAt.keySet().removeIf(id -> controller.views().access().token(id).isEmpty());
            }
            usedAt.put(token.id(), now);
        }
        return new Known(
                new Identity(
                        token.user(),
                        token.role(),
                        token.queues(),
                        token.id(),
                        token.expiresAt(),
                        0,
                        token.scope()));
    }

    /// {@return the hash of a token's secret, for a [TokenProof]; empty if there is no such token}
    ///
    /// @param head matches [TokenProof#HEAD]
    /// @param notCaughtUp thrown where this controller cannot tell yet
    public Optional<String> hashOf(String head, Supplier<RuntimeException> notCaughtUp) {
        Supplier<Optional<String>> hash =
                () ->
                        head.endsWith("_")
                                ? controller
                                        .views()
                                        .access()
                                        .signingKey()
                                        .map(key ->
                                                TokenProof.hash(LocalTokens.completed(key, head)))
                                : controller
                                        .views()
                                        .access()
                                        .token(head.substring(TokenText.PREFIX.length()))
                                        .map(AccessToken::hash);
        if (!canDecide(() -> hash.get().isPresent())) {
            throw notCaughtUp.get();
        }
        return hash.get();
    }

    /// Waits on a follower for the record that a token depends on.
    ///
    /// @return whether the record is here, or the leader lacks it too
    private boolean canDecide(BooleanSupplier present) {
        Views views = controller.views();
        if (views.ready() || present.getAsBoolean()) {
            return true;
        }
        long until = System.nanoTime() + LAG_NANOS;
        LongPredicate catchUp = controller.members().catchUp();
        boolean caughtUp;
        // Also after catching up: the leader's last message may have been long on its way.
        do {
            LockSupport.parkNanos(LOOK_NANOS);
            caughtUp = catchUp.test(views.index());
            if (views.ready() || present.getAsBoolean()) {
                return true;
            }
        } while (System.nanoTime() < until);
        return caughtUp;
    }

    /// {@return whether somebody who was let in a while ago still would be}
    public boolean stillLetsIn(Identity who) {
        return (who.expiresAt() == 0 || controller.now() < who.expiresAt())
                && (who.tokenId().isEmpty()
                        || Sessions.counting(who.tokenId(), controller.views().access())
                                .isPresent())
                && (who.jobId() == 0 || runs(who.jobId()))
                && !isDisabled(who);
    }

    private boolean runs(long jobId) {
        return controller.views().job(jobId).stream()
                .flatMap(job -> job.attempts().stream())
                .anyMatch(attempt -> attempt.endedAt() == 0);
    }

    /// {@return whether he was let in by the token of a browser's session}
    public boolean isSession(Identity who) {
        return controller.views().access().token(who.tokenId()).filter(Sessions::is).isPresent();
    }

    /// {@return what the token of a session says that it is for}
    ///
    /// @param who signs in
    public String sessionNote(Identity who) {
        return Sessions.note(who.tokenId(), controller.views().access());
    }

    /// {@return when this controller last saw a token in use, epoch ms; 0 for never since it
    /// started}
    public long usedAt(String id) {
        return usedAt.getOrDefault(id, 0L);
    }
}
