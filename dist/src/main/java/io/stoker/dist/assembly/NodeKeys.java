package io.stoker.dist.assembly;

import io.grpc.Channel;
import io.stoker.agent.trust.Joining;
import io.stoker.cli.config.Address;
import io.stoker.cli.config.SecretFile;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.model.edge.Periodic;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.JoinToken;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What this machine's agent proves who it is with. It has a new certificate made before the old
/// one ends.
final class NodeKeys implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeKeys.class);

    private static final String JOINED = "joined";
    private static final long CHECK_SECONDS = 1;
    private static final long RETRY_SECONDS = 10;

    private final Path directory;
    private final Credentials credentials;
    private final Faces faces;
    private long retryAt = System.nanoTime();
    private String lastFailure = "";
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("certificate-renewal").factory());

    private NodeKeys(Path directory) throws IOException {
        this.directory = directory;
        this.credentials =
                Credentials.open(
                        directory,
                        directory,
                        InstantSource.system(),
                        rejected ->
                                LOG.debug("certificate not trusted: {}", rejected.getMessage()));
        this.faces = Faces.read(directory).orElse(Faces.NONE);
    }

    /// {@return what an agent has since it joined; empty when it never did}
    static Optional<NodeKeys> in(Path data) throws IOException {
        Path directory = directory(data);
        if (!Credentials.areIn(directory)) {
            return Optional.empty();
        }
        try {
            var keys = new NodeKeys(directory);
            keys.credentials.requireMatchingKey();
            return Optional.of(keys);
        } catch (AccessDeniedException notItsOwner) {
            throw notItsOwner;
        } catch (IOException | IllegalArgumentException damaged) {
            throw new IOException(
                    "a file in %s is damaged or missing (%s); move that folder away, and join again with the line from `stoker certs join --name NODE`"
                            .formatted(directory, DataDirectory.message(damaged)),
                    damaged);
        }
    }

    private static Path directory(Path data) {
        return data.resolve("keys").resolve("node");
    }

    /// Joins a cluster, unless this token was used here before: a service starts again with the
    /// same command line.
    ///
    /// @param word the token as it was typed
    /// @param name that this node wants to have
    /// @throws CliFailure that says why it was refused
    /// @param learned the addresses of the cluster that it belonged to before
    static void join(Path data, String word, String name, Path learned) {
        JoinToken token;
        try {
            token = JoinToken.parse(word);
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage("--join: " + wrong.getMessage());
        }
        if (token.kind() != Holder.Kind.NODE) {
            throw CliFailure.usage(
                    "--join: the token is for a controller: use `stoker controller --join`, or make one with `stoker certs join`");
        }
        Path directory = directory(data);
        Path used = directory.resolve("joined-with");
        try {
            if (Credentials.areIn(directory)
                    && SecretFile.read(used).equals(Optional.of(token.word()))) {
                return;
            }
            Joining.join(token, name, List.of(), new Joining.Places(directory, directory));
            new Faces(token.agents(), token.api(), false).write(directory);
            Files.deleteIfExists(learned);
            SecretFile.write(used, token.word());
        } catch (IOException refused) {
            // Version 0.1.0 kept no record of the token.
            if (Files.exists(used) || !isMember(directory, token)) {
                throw new CliFailure(
                        ExitCode.NOT_ALLOWED, "--join: " + DataDirectory.message(refused));
            }
            LOG.warn("--join: {}; this node keeps the certificate it has", refused.getMessage());
        }
    }

    private static boolean isMember(Path directory, JoinToken token) {
        try {
            return Credentials.areIn(directory) && Authority.wasIn(directory, token.authority());
        } catch (IOException noCertificate) {
            return false;
        }
    }

    /// {@return the certificate as it is, even if it has expired}
    Credentials stored() {
        return credentials;
    }

    /// {@return what ports and channels are opened with}
    ///
    /// @throws CliFailure when the certificate ended while this machine was off, and no controller
    ///   renews it
    Credentials credentials(List<Address> controllers) {
        Instant end = credentials.certificate().getNotAfter().toInstant();
        if (!Instant.now().isAfter(end)) {
            return credentials;
        }
        var failures = new ArrayList<String>();
        for (Address controller : controllers) {
            try {
                Joining.renewExpired(controller.toString(), credentials, directory);
                LOG.info("this node's expired certificate was replaced");
                return credentials;
            } catch (IOException failed) {
                failures.add(DataDirectory.message(failed));
            }
        }
        throw new CliFailure(
                ExitCode.NOT_ALLOWED,
                ("this machine was off for too long: its certificate expired at %s (%s).%n"
                                + "  Join it again: `stoker certs join --name %s` on a controller prints how.")
                        .formatted(end, String.join("; ", failures), credentials.holder().name()));
    }

    /// {@return the settings as they follow from joining: the name that the certificate was made
    /// for, and where the cluster was, unless somebody says that it moved}
    Settings settings(Settings given) {
        String name = credentials.holder().name();
        if (given.nodeName().filter(other -> !other.equals(name)).isPresent()) {
            throw CliFailure.usage(
                    ("name (%s): this machine joined as %s, and its certificate is for that name.%n"
                                    + "  Leave the name out, or join again: `stoker certs join` on a controller.")
                            .formatted(given.value(Setting.NODE_NAME).origin(), name));
        }
        Settings settings = given.with(Setting.NODE_NAME, name, JOINED);
        if (given.builtIn(Setting.AGENTS) && !faces.agents().isEmpty()) {
            settings = settings.with(Setting.AGENTS, faces.agents(), JOINED);
        }
        boolean elsewhere = !given.value(Setting.SERVER).origin().equals(SettingsLoader.BUILT_IN);
        return elsewhere ? settings : settings.with(Setting.SERVER, faces.api(), JOINED);
    }

    /// {@return whether the way to the controller speaks TLS} A node that has joined uses its
    /// certificate, unless `tls: off` names a plain port on this machine.
    boolean guards(Settings settings) {
        return !settings.text(Setting.TLS).equals("off")
                || settings.value(Setting.AGENTS).origin().equals(JOINED)
                || !settings.addresses(Setting.AGENTS).stream().allMatch(Address::loopback);
    }

    /// Renews the certificate when it is due, which a rotation of the authority makes it at once.
    ///
    /// @param controller a channel to one that answers, while `connected`
    void renewOver(Supplier<Channel> controller, BooleanSupplier connected) {
        Periodic.schedule(
                timer,
                () -> {
                    if (credentials.renewalDue()
                            && connected.getAsBoolean()
                            && System.nanoTime() - retryAt >= 0) {
                        renew(controller);
                    }
                },
                0,
                CHECK_SECONDS,
                TimeUnit.SECONDS);
    }

    private void renew(Supplier<Channel> controller) {
        try {
            Joining.renew(controller.get(), credentials, new Joining.Places(directory, directory));
            LOG.info("this node has a new certificate");
            lastFailure = "";
        } catch (IOException | RuntimeException later) {
            if (!later.toString().equals(lastFailure)) {
                LOG.error(
                        "this node's certificate was not renewed, and expires at {}: {}",
                        credentials.certificate().getNotAfter().toInstant(),
                        later.getMessage());
            }
            lastFailure = later.toString();
        }
        if (credentials.renewalDue()) {
            retryAt = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_SECONDS);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
