package io.stoker.dist.assembly;

import io.stoker.agent.trust.Joining;
import io.stoker.cli.config.Address;
import io.stoker.cli.config.SecretFile;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.trust.Authority;
import io.stoker.trust.Holder;
import io.stoker.trust.JoinToken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Brings a new controller the keys of the cluster that it comes into: those of its authority, and
/// a token for the API, by which it asks the others to take it in.
public final class ControllerKeys {
    private ControllerKeys() {}

    /// {@return the settings of a controller that comes from another machine: it listens where it
    /// reaches the others from, unless somebody says otherwise}
    public static Settings placed(Settings settings, Optional<String> join) {
        if (join.filter(JoinToken::looksLikeOne).isEmpty()) {
            return settings;
        }
        try {
            String host = PortGuard.addressTowards(Address.parse(token(join.get()).agents()));
            Settings placed = settings;
            for (Setting port : List.of(Setting.HTTP, Setting.RAFT, Setting.AGENTS)) {
                if (settings.builtIn(port)) {
                    int usual = settings.address(port).port();
                    placed = placed.with(port, new Address(host, usual).toString(), "--join");
                }
            }
            return placed;
        } catch (IOException unresolved) {
            throw new CliFailure(
                    ExitCode.UNREACHABLE, "--join: " + DataDirectory.message(unresolved));
        }
    }

    private static JoinToken token(String join) {
        try {
            return JoinToken.parse(join);
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage("--join: " + wrong.getMessage());
        }
    }

    /// {@return the API of the cluster that `--join` names, after its keys were fetched where it
    /// names them by a token}
    ///
    /// @param join a URL, or a token of `stoker certs join --controller`
    public static String entered(Settings settings, String join) {
        if (!JoinToken.looksLikeOne(join)) {
            return join;
        }
        JoinToken token = token(join);
        if (token.kind() != Holder.Kind.CONTROLLER || token.api().isEmpty()) {
            throw CliFailure.usage(
                    token.kind() != Holder.Kind.CONTROLLER
                            ? "--join: the token is for a node: make one with `stoker certs join --controller`"
                            : "--join: the token comes from a controller whose API listens on loopback only; start that one with --http ADDRESS");
        }
        Path data = settings.dataDirectory();
        DataDirectory.require(data);
        try {
            // With the same command line a controller that is in already just starts again.
            if (!isOf(Doorkeeper.authorityIn(data), token)) {
                String api =
                        Joining.join(
                                token,
                                LocalNode.name(settings),
                                PortGuard.hosts(settings),
                                new Joining.Places(
                                        data.resolve("keys").resolve("controller"),
                                        Doorkeeper.authorityIn(data)));
                SecretFile.write(AdminToken.file(data), api);
            }
            return token.api();
        } catch (IOException refused) {
            throw new CliFailure(ExitCode.NOT_ALLOWED, "--join: " + DataDirectory.message(refused));
        }
    }

    private static boolean isOf(Path authority, JoinToken token) throws IOException {
        if (!Authority.isIn(authority)) {
            return false;
        }
        if (Authority.wasIn(authority, token.authority())) {
            return true;
        }
        throw new IOException(
                "%s holds the keys of another cluster; choose an empty directory with --data-dir"
                        .formatted(authority));
    }
}
