package io.stoker.cli.verb.cluster;

import io.stoker.api.access.OidcDeviceCode;
import io.stoker.api.access.OidcToken;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.attach.HiddenInput;
import io.stoker.client.Oidc;
import io.stoker.client.wire.ClientException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The device flow of OpenID Connect (RFC 8628): shows a code, and waits for its confirmation.
record DeviceLogin(Oidc oidc, Session session) {
    private static final int SLOW_DOWN_SECONDS = 5;
    private static final long MAX_WAIT_SECONDS = 3_600;
    private static final int MAX_CODES = 3;

    /// {@return the tokens; empty when the cluster has no issuer, or the user pastes a token}
    Optional<OidcToken> run() throws IOException {
        OidcDeviceCode code;
        try {
            code = oidc.start();
        } catch (ClientException failed) {
            if (failed.kind() == ClientException.Kind.NOT_FOUND) {
                return Optional.empty();
            }
            if (!HiddenInput.isTerminal(session)) {
                throw failed;
            }
            session.say("warning: " + failed.getMessage());
            return Optional.empty();
        }
        return HiddenInput.withoutEcho(session, () -> await(code, 1));
    }

    private Optional<OidcToken> await(OidcDeviceCode code, int number) {
        session.say(
                "Open %s and confirm the code %s."
                        .formatted(code.verificationUrl(), code.userCode()));
        session.say(HiddenInput.isTerminal(session) ? "Waiting; or paste a token." : "Waiting.");
        long end = after(Math.min(code.expiresInSeconds(), MAX_WAIT_SECONDS));
        long interval = Math.max(1, code.intervalSeconds());
        Optional<ClientException> unanswered = Optional.empty();
        while (System.nanoTime() - end < 0) {
            if (pastedWithin(interval)) {
                return Optional.empty();
            }
            try {
                return Optional.of(oidc.finish(code));
            } catch (ClientException failed) {
                if (failed.code().equals("sign_in_pending")) {
                    unanswered = Optional.empty();
                } else if (failed.code().equals("sign_in_slow_down")) {
                    interval += SLOW_DOWN_SECONDS;
                } else if (failed.kind().unanswered()) {
                    unanswered = Optional.of(failed);
                } else if (failed.code().equals("sign_in_ended") && unanswered.isPresent()) {
                    return replaceCode(unanswered.get(), number);
                } else {
                    throw failed;
                }
            }
        }
        if (unanswered.isPresent()) {
            throw unanswered.get();
        }
        throw new CliFailure(
                ExitCode.NOT_ALLOWED,
                "the code expired before it was confirmed; run `stoker login` again");
    }

    /// A failed request can use up the code: its reply is lost, or it reaches Keycloak during the
    /// approval.
    private Optional<OidcToken> replaceCode(ClientException cause, int number) {
        if (number == MAX_CODES) {
            throw cause;
        }
        session.say(
                "warning: the code is no longer valid after a failed request: "
                        + String.valueOf(cause.getMessage()).lines().findFirst().orElse(""));
        return await(oidc.start(), number + 1);
    }

    private boolean pastedWithin(long seconds) {
        boolean terminal = HiddenInput.isTerminal(session);
        for (long end = after(seconds); System.nanoTime() - end < 0; ) {
            try {
                if (terminal && session.in().available() > 0) {
                    return true;
                }
            } catch (IOException closed) {
                terminal = false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        return false;
    }

    private static long after(long seconds) {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    }
}
