package io.stoker.server.http;

import io.stoker.model.AccessRole;
import io.stoker.server.access.Allowances;
import io.stoker.server.access.AuditEntry;
import io.stoker.server.access.AuditLog;
import io.stoker.server.access.Caller;
import io.stoker.server.access.EndpointRules;
import io.stoker.server.access.Identity;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.metrics.HttpMetrics;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Leads requests to the routes that are not open to everybody: who calls, may he, has he called
/// too often, and what came of it is written down. Safe for any thread.
final class Entrance {

    /// Of method and path, so many characters are written down.
    private static final int MOST_CHARACTERS = 500;

    /// Fewer of a refusal: anybody can cause one, and chooses its path.
    private static final int MOST_REFUSED_CHARACTERS = 200;

    private static final Identity STRANGER =
            new Identity("", AccessRole.VIEWER, List.of(), "", 0, 0);

    private final Gate gate;
    private final Caller caller;
    private final EndpointRules rules = new EndpointRules();
    private final Allowances allowances;
    private final Optional<AuditLog> audit;
    private final HttpMetrics metrics;
    private final LongSupplier now;

    /// @param caller told who is served while a route answers
    /// @param now the time, epoch ms
    Entrance(
            Gate gate,
            Caller caller,
            Allowances allowances,
            Optional<AuditLog> audit,
            HttpMetrics metrics,
            LongSupplier now) {
        this.gate = gate;
        this.caller = caller;
        this.allowances = allowances;
        this.audit = audit;
        this.metrics = metrics;
        this.now = now;
    }

    /// {@return the answer of `inside`, or why the caller did not get there}
    ///
    /// @param inside answers the request once it is known whose it is
    Reply enter(Request request, Route route, Function<Request, Reply> inside) {
        Identity who = STRANGER;
        boolean audited = request.changes();
        Reply reply;
        try {
            if (route.access() == Route.Access.EVERYBODY) {
                reply = inside.apply(request);
            } else {
                EndpointRules.Rule rule = rules.holding(route.method(), route.template());
                audited |= rule.audited();
                // What only administrators read, such as a backup, holds keys to everything.
                boolean weighty = request.changes() || rule.least() == AccessRole.ADMIN;
                who = gate.identify(request, weighty);
                Identity known = who;
                rule.require(who);
                requireAllowance(who, request);
                reply = caller.as(who, () -> inside.apply(request.from(known)));
            }
        } catch (ProblemException expected) {
            reply = refused(expected.problem(), request);
        } catch (NotAllowedException no) {
            String why = String.valueOf(no.getMessage());
            reply = refused(Problem.of(ProblemCode.FORBIDDEN, why), request);
        } catch (RuntimeException mistake) {
            // It may have been carried out before that. Front answers.
            note(who, request, audited, 500, "");
            throw mistake;
        }
        note(who, request, audited, reply.status(), reply.headers().getOrDefault("Location", ""));
        return reply instanceof Reply.Live live ? live.within(caller, who) : reply;
    }

    private void requireAllowance(Identity who, Request request) {
        int seconds = allowances.take(who, request.body().length, now.getAsLong());
        if (seconds > 0) {
            throw new ProblemException(
                    new Problem(
                            ProblemCode.TOO_MANY_REQUESTS,
                            "%s asked more than is allowed; come again in %d s"
                                    .formatted(who.user(), seconds),
                            List.of(),
                            0,
                            seconds));
        }
    }

    private Reply refused(Problem problem, Request request) {
        Reply.Full reply = Reply.problem(problem, request.path(), request.id());
        switch (problem.status()) {
            case 401 -> {
                metrics.refused(problem.code().code());
                return reply.with("WWW-Authenticate", "Bearer");
            }
            case 403 -> metrics.refused(problem.code().code());
            default -> {
                // Misuse is no matter of access.
            }
        }
        return reply;
    }

    /// @param audited whether the call is written down whatever comes of it
    private void note(Identity who, Request request, boolean audited, int status, String made) {
        if (audit.isEmpty()) {
            return;
        }
        AuditLog log = audit.get();
        long at = now.getAsLong();
        log.noteCounts(at);
        if (!audited && status != 401 && status != 403) {
            return;
        }
        // After 5xx a change may have been made, so each has its line; but not a stranger's.
        boolean refusal = status >= 400 && (status < 500 || who.equals(STRANGER));
        String what = request.method() + " " + request.path();
        int length = Math.min(what.length(), refusal ? MOST_REFUSED_CHARACTERS : MOST_CHARACTERS);
        var entry =
                new AuditEntry(
                        at, who.user(), who.tokenId(), what.substring(0, length), status, made);
        if (refusal) {
            log.noteRefusal(entry);
        } else {
            log.note(entry);
        }
    }
}
