package io.stoker.dist.verb.admin;

import io.stoker.agent.account.Account;
import io.stoker.agent.account.NameService;
import io.stoker.agent.account.UserFiles;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.Faces;
import io.stoker.dist.assembly.PortGuard;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.trust.Authority;
import io.stoker.trust.Holder;
import io.stoker.trust.JoinToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Lets an agent find and join the controller on its machine, whose `controller.yaml` lies beside
/// the agent's settings.
record LocalController(Settings settings) {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /// {@return empty if the agent names or has joined a controller, or none here uses TLS}
    static Optional<LocalController> of(Settings agent, Arguments arguments, Session session) {
        if (!agent.builtIn(Setting.AGENTS)
                || arguments.has("--join")
                || Files.exists(agent.dataDirectory().resolve("keys/node/reached-at"))) {
            return Optional.empty();
        }
        return arguments
                .text("--config")
                .map(file -> session.path(file).resolveSibling("controller.yaml"))
                .filter(Files::isReadable)
                .map(file -> SettingsLoader.ofFile(file, session))
                .filter(controller -> Files.isReadable(controller.dataDirectory()))
                .filter(controller -> PortGuard.guards(controller, Setting.AGENTS))
                .map(LocalController::new);
    }

    /// Waits for the controller, which systemd starts at the same time.
    void admit(Settings agent) {
        long began = System.nanoTime();
        while (true) {
            try {
                AgentProcess.join(agent, invitation());
                return;
            } catch (IOException | CliFailure failed) {
                if (System.nanoTime() - began > START_TIMEOUT.toNanos()) {
                    throw new CliFailure(
                            ExitCode.FAILURE,
                            "this node cannot join the controller on its machine (%s); start that, or use the command of `stoker certs join`"
                                    .formatted(failed.getMessage()));
                }
                LockSupport.parkNanos(2_000_000_000L);
            }
        }
    }

    /// Written with the rights of the controller's account, which could place links there.
    private String invitation() throws IOException {
        Path data = settings.dataDirectory();
        String owner = Files.getOwner(data).getName();
        Optional<Account> account =
                owner.equals(System.getProperty("user.name"))
                        ? Optional.empty()
                        : Optional.of(
                                new NameService(false)
                                        .lookUp(owner)
                                        .orElseThrow(
                                                () -> new IOException("no account owns " + data)));
        return new UserFiles(account)
                .access(() -> {
                    Path directory = Doorkeeper.authorityIn(data);
                    Faces faces =
                            Faces.read(directory)
                                    .filter(one -> !one.agents().isEmpty())
                                    .orElseThrow(
                                            () -> new IOException("it has not started with TLS"));
                    byte[] secret =
                            Doorkeeper.invitationsIn(data)
                                    .invite(
                                            Holder.Kind.NODE,
                                            Optional.empty(),
                                            Duration.ofMinutes(1));
                    try {
                        return new JoinToken(
                                        Holder.Kind.NODE,
                                        secret,
                                        Authority.fingerprint(
                                                Authority.open(directory, InstantSource.system())
                                                        .certificate()),
                                        faces.agents(),
                                        faces.api())
                                .word();
                    } catch (GeneralSecurityException damaged) {
                        throw new IOException(damaged);
                    }
                });
    }
}
