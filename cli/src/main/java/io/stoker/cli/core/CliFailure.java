package io.stoker.cli.core;

import io.stoker.client.wire.ClientException;
import io.stoker.spec.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Ends a verb with a message on standard error and an exit code.
public final class CliFailure extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final List<String> NEEDS_LOGIN =
            List.of("unauthorized", "invalid_token", "expired_token");

    private final int exitCode;
    private final String code;

    /// @param exitCode one of [ExitCode]
    /// @param message what was expected, what was found and what to do about it
    public CliFailure(int exitCode, String message) {
        this(exitCode, "", message);
    }

    private CliFailure(int exitCode, String code, String message) {
        super(message);
        this.exitCode = exitCode;
        this.code = code;
    }

    /// {@return the same failure in other words}
    public CliFailure reworded(String message) {
        return new CliFailure(exitCode, code, message);
    }

    /// {@return the failure of a command line or a file that is wrong}
    public static CliFailure usage(String message) {
        return new CliFailure(ExitCode.USAGE, message);
    }

    /// {@return a failed call with its exit code, and the flags that may help}
    public static CliFailure of(ClientException failed) {
        CliFailure plain = ofKind(failed);
        return new CliFailure(plain.exitCode, failed.code(), plain.words());
    }

    private static CliFailure ofKind(ClientException failed) {
        String message = String.valueOf(failed.getMessage());
        return switch (failed.kind()) {
            case INVALID -> usage(message);
            case NOT_ALLOWED ->
                    new CliFailure(
                            ExitCode.NOT_ALLOWED,
                            NEEDS_LOGIN.contains(failed.code())
                                    ? message + "\n  Sign in with `stoker login URL`."
                                    : message);
            case NOT_FOUND -> new CliFailure(ExitCode.NOT_FOUND, message);
            case CONFLICT -> new CliFailure(ExitCode.CONFLICT, message);
            case UNSCHEDULABLE -> new CliFailure(ExitCode.UNSCHEDULABLE, message);
            case FAILED -> new CliFailure(ExitCode.FAILURE, message);
            case UNAVAILABLE -> new CliFailure(ExitCode.UNREACHABLE, message);
            case NO_CONTROLLER ->
                    new CliFailure(
                            ExitCode.UNREACHABLE,
                            failed.code().equals(ClientException.PROXY_FAILED)
                                    ? message
                                    : message
                                            + "\n  Sign in to a cluster with `stoker login URL`, start one here with `stoker up`, or name one with --server URL or STOKER_SERVER.");
            case UNTRUSTED ->
                    new CliFailure(
                            ExitCode.UNREACHABLE,
                            message
                                    + "\n  Pass the cluster's CA certificate with --ca FILE or STOKER_CA:"
                                    + " `stoker certs export-ca` prints it on the controller."
                                    + "\n  `stoker login URL --ca FILE` or `stoker clusters add --ca FILE` stores it.");
        };
    }

    /// {@return the code the process ends with}
    public int exitCode() {
        return exitCode;
    }

    /// {@return the message, never absent}
    public String words() {
        String message = getMessage();
        return message == null ? "" : message;
    }

    /// {@return what `-o json` prints} `code` and `detail` are named as in the API's errors.
    Json json() {
        Map<String, Json> fields = new LinkedHashMap<>();
        fields.put("kind", Json.of("Error"));
        fields.put("code", Json.of(code.isEmpty() ? ExitCode.word(exitCode) : code));
        fields.put("detail", Json.of(words()));
        fields.put("exitCode", Json.of(exitCode));
        return new Json.Obj(fields);
    }
}
