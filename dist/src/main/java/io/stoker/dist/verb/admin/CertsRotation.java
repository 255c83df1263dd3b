package io.stoker.dist.verb.admin;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.dist.doctor.ClusterChecks;
import io.stoker.server.trust.RotationFiles;
import io.stoker.trust.Authority;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// `stoker certs rotate`: asks the running controller for a rotation, and reports how far it gets.
record CertsRotation(Authority authority, RotationFiles files, Session session) {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration FOLLOW_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(100);

    private interface Condition {
        boolean holds() throws IOException;
    }

    void run(boolean force) throws IOException {
        ask(RotationFiles.Request.START);
        session.say("The cluster has a new authority. Waiting for its members to follow...");
        if (!await(FOLLOW_TIMEOUT, () -> !authority.trust().rotating())) {
            String waiting = ClusterChecks.some(files.waiting());
            if (!force) {
                session.out()
                        .println("not finished: the old authority stays trusted for " + waiting);
                session.say(
                        "  The rotation finishes by itself when they are back. `stoker certs rotate --force` finishes it now; such nodes must then join again.");
                return;
            }
            ask(RotationFiles.Request.FINISH);
            session.out()
                    .println("must join again, with `stoker certs join --name NAME`: " + waiting);
        }
        session.out().println("rotated; the old authority is no longer trusted");
        session.say(
                "  Take a new `stoker backup --authority`, and give the output of `stoker certs export-ca` to browsers and Prometheus.");
    }

    private void ask(RotationFiles.Request request) throws IOException {
        files.ask(request);
        if (!await(ANSWER_TIMEOUT, () -> files.request().isEmpty())) {
            files.withdraw();
            throw new CliFailure(
                    ExitCode.UNREACHABLE,
                    "the controller of %s did not answer within %d s; it must be running, with TLS on its agents' port"
                            .formatted(files.data(), ANSWER_TIMEOUT.toSeconds()));
        }
        Optional<String> refusal = files.refusal();
        if (refusal.isPresent()) {
            throw new CliFailure(ExitCode.CONFLICT, "certs rotate: " + refusal.get());
        }
    }

    private static boolean await(Duration timeout, Condition condition) throws IOException {
        long until = System.nanoTime() + timeout.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - until > 0) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }
}
