package io.stoker.dist.assembly;

import io.stoker.cli.config.SecretFile;
import io.stoker.cli.config.Setting;
import io.stoker.cli.verb.access.RecoverTokenVerb;
import io.stoker.cli.verb.access.SuspendedTokens;
import io.stoker.control.Outcome;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.SigningKey;
import io.stoker.model.command.Command;
import io.stoker.model.command.UserCommand;
import io.stoker.model.edge.Periodic;
import io.stoker.model.key.TokenScope;
import io.stoker.server.access.TokenText;
import io.stoker.server.api.cluster.BackupParts;
import io.stoker.server.shell.LiveShell;
import io.stoker.trust.EncryptionKeys;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The token that opens a new cluster to the user who started it: in a file that only he can read.
final class AdminToken {
    private static final Logger LOG = LoggerFactory.getLogger(AdminToken.class);
    private static final long PATIENCE_SECONDS = 30;

    private AdminToken() {}

    /// {@return where the token of a data directory lies}
    static Path file(Path data) {
        return data.resolve("token");
    }

    private static Optional<String> stored(Path data) throws IOException {
        try {
            return SecretFile.read(file(data));
        } catch (CharacterCodingException damaged) {
            return Optional.empty();
        }
    }

    /// Keeps the token by which this controller was let into its cluster, unless there is one.
    static void bring(Path data, Optional<String> token) throws IOException {
        if (token.isPresent() && stored(data).isEmpty()) {
            SecretFile.write(file(data), token.get());
        }
    }

    /// Makes the cluster's signing key where there is none yet: now if this controller leads, else
    /// when it does. A restored cluster takes that of its backup.
    static void ensureKeys(ClusterPlan plan, LiveShell shell) throws IOException {
        // Controllers that join later get this file; members of a larger cluster would each make
        // another.
        if (!PortGuard.guards(plan.settings(), Setting.RAFT)
                && plan.join().isEmpty()
                && shell.members().status().members().size() == 1) {
            new EncryptionKeys(plan.data()).ensureFile();
        }
        if (shell.views().access().signingKey().isPresent()) {
            return;
        }
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        SigningKey signing =
                BackupParts.restoredSigningKey(plan.data())
                        .orElseGet(() -> new SigningKey(hex(key)));
        LongFunction<Command> set = at -> new Command.SetSigningKey(at, signing);
        shell.tellOfLead(leads -> {
            if (leads && shell.views().access().signingKey().isEmpty()) {
                shell.propose(set);
            }
        });
        if (shell.views().access().signingKey().isEmpty()) {
            ask(shell, set);
        }
    }

    /// Makes the token where there is none yet. A file whose token opens nothing, because it was
    /// revoked, is over, or is another journal's, gets a new one. Only a controller that leads can
    /// do so. One of several starts as a follower, so each election checks for a lockout again.
    static void ensure(Path data, LiveShell shell) throws IOException {
        shell.tellOfLead(leads -> {
            if (leads && lockedOut(shell)) {
                // The listener's thread is the one that answers proposals.
                Thread.startVirtualThread(() -> recover(data, shell));
            }
        });
        ensureNow(data, shell);
    }

    private static boolean lockedOut(LiveShell shell) {
        return shell.views().administratorTokens(shell.now()).findAny().isEmpty();
    }

    private static void recover(Path data, LiveShell shell) {
        try {
            ensureNow(data, shell);
        } catch (IOException failed) {
            LOG.warn(
                    "no administrator can sign in, and {} was not renewed: {}",
                    file(data),
                    failed.getMessage());
        }
    }

    private static synchronized void ensureNow(Path data, LiveShell shell) throws IOException {
        String user = System.getProperty("user.name", "admin");
        // The way back in after the tokens of all other administrators have expired.
        if (shell.views().isDisabled(user) && lockedOut(shell)) {
            ask(shell, at -> new UserCommand.SetUserDisabled(at, user, false, "controller start"));
        }
        if (!lockedOut(shell) && stored(data).filter(text -> known(text, shell)).isPresent()) {
            return;
        }

        Optional<String> made = create(shell, user, AccessRole.ADMIN, TokenScope.API, "of " + data);
        if (made.isPresent()) {
            if (Files.exists(file(data))) {
                LOG.warn("{} was damaged or no longer valid, and has a new token", file(data));
            }
            SecretFile.write(file(data), made.get());
        }
    }

    /// Answers `stoker token recover`. Whoever can write to the data directory owns the cluster, so
    /// a file there is the request. Its deletion is the answer.
    static AutoCloseable answerRecoveries(Path data, LiveShell shell) {
        var timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("token-recovery").factory());
        Periodic.schedule(timer, () -> answerRecovery(data, shell), 1, 1, TimeUnit.SECONDS);
        return timer::shutdown;
    }

    private static void answerRecovery(Path data, LiveShell shell) {
        Path request = data.resolve(RecoverTokenVerb.REQUEST);
        try {
            if (Files.exists(request) && replace(data, shell)) {
                Files.deleteIfExists(request);
            }
        } catch (IOException failed) {
            LOG.warn("{} was not replaced: {}", file(data), failed.getMessage());
        }
    }

    /// Answers `stoker token resume` in a restored directory: now, so that no caller is refused if
    /// it came before the start, and from then on.
    static AutoCloseable answerResumes(Path data, LiveShell shell) throws IOException {
        Path suspended = data.resolve(SuspendedTokens.SUSPENDED);
        if (Files.exists(data.resolve(SuspendedTokens.RESTORED))) {
            Files.move(data.resolve(SuspendedTokens.RESTORED), suspended);
        }
        Path request = data.resolve(SuspendedTokens.RESUMED);
        resume(request, shell);
        if (!Files.exists(suspended) && !Files.exists(request)) {
            return () -> {};
        }
        LOG.warn("the backup's tokens and keys are suspended; see `stoker token resume`");
        var timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("token-resume").factory());
        Periodic.schedule(timer, () -> resume(request, shell), 1, 1, TimeUnit.SECONDS);
        return timer::shutdown;
    }

    private static void resume(Path request, LiveShell shell) {
        if (!Files.exists(request)) {
            return;
        }
        try {
            for (AccessToken token : SuspendedTokens.read(request)) {
                if (shell.views().access().token(token.id()).isPresent()) {
                    continue;
                }
                Outcome outcome =
                        ask(shell, at -> new Command.CreateToken(at, token, "token resume"));
                if (outcome instanceof Outcome.Refused refused) {
                    LOG.warn(
                            "token {} is not resumed: {}",
                            token.id(),
                            refused.rejection().message());
                } else if (!(outcome instanceof Outcome.Done)) {
                    return;
                }
            }
            Files.deleteIfExists(request);
        } catch (IOException failed) {
            LOG.warn("the backup's tokens were not resumed: {}", failed.getMessage());
        }
    }

    /// Writes a new token, and revokes all earlier ones of this data directory.
    ///
    /// @return false unless this controller leads
    private static synchronized boolean replace(Path data, LiveShell shell) throws IOException {
        String user = System.getProperty("user.name", "admin");
        if (shell.views().isDisabled(user)) {
            ask(shell, at -> new UserCommand.SetUserDisabled(at, user, false, "token recovery"));
        }
        String stored =
                stored(data)
                        .filter(text -> known(text, shell))
                        .map(text -> TokenText.parse(text).id())
                        .orElse("");
        List<AccessToken> earlier =
                shell.views()
                        .administratorTokens(shell.now())
                        .filter(token ->
                                token.note().equals("of " + data) || token.id().equals(stored))
                        .toList();
        Optional<String> made = create(shell, user, AccessRole.ADMIN, TokenScope.API, "of " + data);
        if (made.isEmpty()) {
            return false;
        }
        SecretFile.write(file(data), made.get());
        for (AccessToken token : earlier) {
            if (!(ask(shell, at -> new Command.RevokeToken(at, token.id(), "token recovery"))
                    instanceof Outcome.Done)) {
                return false;
            }
            LOG.warn("the administrator's token {} was replaced and revoked", token.id());
        }
        return true;
    }

    /// {@return a new token that never expires; empty unless this controller leads}
    static Optional<String> create(
            LiveShell shell, String user, AccessRole role, TokenScope scope, String note)
            throws IOException {
        TokenText made = TokenText.made(new SecureRandom());
        Outcome outcome =
                ask(
                        shell,
                        at ->
                                new Command.CreateToken(
                                        at,
                                        new AccessToken(
                                                made.id(),
                                                made.hash(),
                                                user,
                                                role,
                                                List.of(),
                                                note,
                                                at,
                                                0,
                                                scope),
                                        "first start"));
        return outcome instanceof Outcome.Done ? Optional.of(made.text()) : Optional.empty();
    }

    static boolean known(String text, LiveShell shell) {
        try {
            TokenText token = TokenText.parse(text);
            Optional<AccessToken> kept = shell.views().access().token(token.id());
            return kept.filter(one -> one.hash().equals(token.hash()))
                    .filter(one -> !one.expired(shell.now()))
                    .isPresent();
        } catch (IllegalArgumentException notAToken) {
            return false;
        }
    }

    static Outcome ask(LiveShell shell, LongFunction<Command> commandAt) throws IOException {
        try {
            return shell.propose(commandAt).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException refused) {
            throw new IOException(
                    "the first policy, key or token cannot be stored: " + refused, refused);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        }
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
