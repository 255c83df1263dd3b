package io.stoker.server.http.pipeline;

import io.stoker.model.access.AccessRole;
import io.stoker.server.access.Identity;
import io.stoker.server.audit.AuditEntry;
import io.stoker.server.audit.AuditLog;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Writes changes, refusals and audited reads to the audit log.
final class AuditFilter implements Filter {
    /// Of method and path, so many characters are written down.
    private static final int MOST_CHARACTERS = 500;

    /// Fewer of a refusal: anybody can cause one, and chooses its path.
    private static final int MOST_REFUSED_CHARACTERS = 200;

    private static final Identity STRANGER =
            new Identity("", AccessRole.VIEWER, List.of(), "", 0, 0);

    private final Optional<AuditLog> audit;
    private final LongSupplier now;

    AuditFilter(Optional<AuditLog> audit, LongSupplier now) {
        this.audit = audit;
        this.now = now;
    }

    @Override
    public Reply apply(Request request, Route.Handler next) {
        Reply reply;
        try {
            reply = next.handle(request);
        } catch (RuntimeException failure) {
            note(request, ErrorFilter.expected(failure).map(Problem::status).orElse(500), "");
            throw failure;
        }
        note(request, reply.status(), reply.headers().getOrDefault("Location", ""));
        return reply;
    }

    private void note(Request request, int status, String made) {
        if (audit.isEmpty()) {
            return;
        }
        AuditLog log = audit.get();
        long at = now.getAsLong();
        log.noteCounts(at);
        Identity who = request.knownCaller().orElse(STRANGER);
        boolean audited =
                request.changes() && !request.route().isRoutine() || request.route().isAudited();
        if (!audited && status != 401 && status != 403) {
            return;
        }
        // The query of a tunnel names the rank and the port.
        String what =
                request.method() + " " + (status == 101 ? request.pathAndQuery() : request.path());
        note(log, at, who, what, status, made);
        if (!isRefusal(status, who)) {
            for (Request.AuditedPart part : request.auditedParts()) {
                note(
                        log,
                        at,
                        who,
                        part.what(),
                        part.refusal() == 0 ? status : part.refusal(),
                        made);
            }
        }
    }

    /// After 5xx a change may have been made, so it is logged, unless the caller is unknown.
    private static boolean isRefusal(int status, Identity who) {
        return status >= 400 && (status < 500 || who.equals(STRANGER));
    }

    private static void note(
            AuditLog log, long at, Identity who, String what, int status, String made) {
        boolean refusal = isRefusal(status, who);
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
