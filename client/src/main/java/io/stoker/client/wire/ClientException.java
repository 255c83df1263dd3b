package io.stoker.client.wire;

import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;

/// A call that failed. The message says what was expected and what was found.
public final class ClientException extends RuntimeException {
    /// The code of a connection that a forward proxy did not make.
    public static final String PROXY_FAILED = "proxy_failed";

    private static final long serialVersionUID = 1;

    private final Kind kind;
    private final String code;

    /// Why a call failed.
    public enum Kind {
        /// The request is malformed or a value is not allowed.
        INVALID,
        NOT_ALLOWED,
        NOT_FOUND,
        /// The resource is in a state that does not allow the request.
        CONFLICT,
        /// The job can never fit on this cluster.
        UNSCHEDULABLE,
        /// There is no leader, or the reply was lost. A change may have been made.
        UNAVAILABLE,
        /// No controller accepted the connection.
        NO_CONTROLLER,
        /// The controller's TLS certificate cannot be verified.
        UNTRUSTED,
        FAILED;

        /// {@return whether no controller gave an answer}
        public boolean unanswered() {
            return this == UNAVAILABLE || this == NO_CONTROLLER || this == UNTRUSTED;
        }
    }

    public ClientException(Kind kind, String message) {
        this(kind, "", message);
    }

    ClientException(Kind kind, String code, String message) {
        super(message);
        this.kind = kind;
        this.code = code;
    }

    /// {@return the failure for a problem that a successful reply has for one of its items}
    public static ClientException of(Json problem) {
        return new ApiProblem("", (int) problem.at("status").whole(), JsonWriter.line(problem))
                .failure();
    }

    public Kind kind() {
        return kind;
    }

    /// {@return the API's error code, such as `unknown_job`; empty when the server sent none}
    public String code() {
        return code;
    }

    /// {@return this failure without positions in a body that no person wrote}
    public ClientException withoutPositions() {
        return kind == Kind.INVALID
                ? new ClientException(
                        kind,
                        code,
                        String.valueOf(getMessage()).replaceAll("line 1, column \\d+: ", ""))
                : this;
    }
}
