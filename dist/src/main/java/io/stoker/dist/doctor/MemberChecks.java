package io.stoker.dist.doctor;

import io.stoker.agent.sandbox.ApiFiles;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.client.wire.HttpWire;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.server.trust.RotationFiles;
import io.stoker.trust.Credentials;
import io.stoker.trust.ServerTrust;
import io.stoker.trust.Trust;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks what a controller or node needs to be a member: its certificate, and for a node the way
/// to the controllers.
public final class MemberChecks {
    /// Renewal begins when 30 days are left.
    private static final Duration OVERDUE = Duration.ofDays(29);

    private static final Duration AUTHORITY_WARNING = Duration.ofDays(180);

    private MemberChecks() {}

    public static List<Check> ofNode(Settings settings) {
        List<Check> checks = new ArrayList<>();
        try {
            AgentProcess.Probe probe = AgentProcess.probe(settings);
            boolean any = probe.failures().containsValue("");
            probe.failures()
                    .forEach((address, failure) ->
                            checks.add(
                                    failure.isEmpty()
                                            ? Check.ok("controller", address + " accepts this node")
                                            : new Check(
                                                    "controller",
                                                    any ? Check.Verdict.NOTE : Check.Verdict.BROKEN,
                                                    address + ": " + failure,
                                                    any
                                                            ? "jobs run through the others; start this one, or remove it from the cluster"
                                                            : "check that it runs and that this node has joined it; if it has moved, set `agents`")));
            probe.certificate()
                    .ifPresent(own ->
                            checks.add(
                                    certificate(
                                            own,
                                            "join again: `stoker certs join --name NAME` on a controller prints how")));
            if (any && probe.certificate().isPresent()) {
                var wire =
                        new HttpWire(
                                Optional.of(
                                        ServerTrust.context(
                                                        settings.dataDirectory()
                                                                .resolve("keys/node/ca.pem"))
                                                .getSocketFactory()));
                new ApiFiles(settings.dataDirectory().resolve("agent/bin"))
                        .read().stream()
                                .flatMap(urls -> Stream.of(urls.split(",")))
                                .filter(url -> url.startsWith("https://"))
                                .flatMap(url -> ClusterChecks.clock(wire, URI.create(url)).stream())
                                .findFirst()
                                .ifPresent(checks::add);
            }
        } catch (IOException unreadable) {
            checks.add(unreadable(unreadable));
        } catch (CliFailure wrong) {
            checks.add(Check.broken("settings", wrong.words(), ""));
        }
        return checks;
    }

    public static List<Check> ofController(Settings settings) {
        Path data = settings.dataDirectory();
        Path keys = data.resolve("keys/controller");
        if (!Credentials.areIn(keys)) {
            return List.of();
        }
        try {
            Credentials own =
                    Credentials.open(
                            keys, Doorkeeper.authorityIn(data), InstantSource.system(), _ -> {});
            return List.of(
                    certificate(
                            own.certificate(),
                            "restart the controller, or run `stoker certs renew`"),
                    authority(own.trust(), data));
        } catch (IOException unreadable) {
            return List.of(unreadable(unreadable));
        }
    }

    private static Check unreadable(IOException failure) {
        return Check.broken(
                "certificate",
                "cannot be read: " + failure.getMessage(),
                "run this as the daemon's user; if the file is damaged, join again");
    }

    private static Check certificate(X509Certificate own, String remedy) {
        Instant until = own.getNotAfter().toInstant();
        if (until.isBefore(Instant.now())) {
            return Check.broken("certificate", "expired at " + until, remedy);
        }
        return until.isBefore(Instant.now().plus(OVERDUE))
                ? Check.note(
                        "certificate",
                        "was not renewed, and expires at " + until,
                        "the daemon renews it while it runs; its log says why it has not")
                : Check.ok("certificate", "valid until " + until);
    }

    private static Check authority(Trust trust, Path data) throws IOException {
        if (trust.rotating()) {
            return Check.note(
                    "authority",
                    "the old one is still trusted for "
                            + ClusterChecks.some(new RotationFiles(data).waiting()),
                    "start them, or run `stoker certs rotate --force`");
        }
        Instant until = trust.authorities().getFirst().getNotAfter().toInstant();
        return until.isBefore(Instant.now().plus(AUTHORITY_WARNING))
                ? Check.note("authority", "expires at " + until, "stoker certs rotate")
                : Check.ok("authority", "valid until " + until);
    }
}
