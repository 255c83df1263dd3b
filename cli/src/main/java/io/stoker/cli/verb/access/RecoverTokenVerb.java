package io.stoker.cli.verb.access;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// `stoker token recover`: asks the controller on this machine for a new administrator's token.
public final class RecoverTokenVerb {
    /// The file in the data directory that the leader deletes once the token is replaced.
    public static final String REQUEST = "token.recover";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private RecoverTokenVerb() {}

    static Verb verb() {
        return Verb.of(
                "recover",
                "On the leading controller: replace a lost administrator's token, and revoke it.",
                List.of("stoker token recover"),
                spec -> SettingsLoader.declare(spec, Setting.DATA_DIR),
                RecoverTokenVerb::run);
    }

    static Path controllerDirectory(Arguments arguments, Session session) {
        Path data = SettingsLoader.loadForClient(arguments, session).dataDirectory();
        if (!Files.isDirectory(data.resolve("journal")) || !Files.isWritable(data)) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "dataDir: expected a controller's directory that you may write to, found %s; run this as the controller's account, or give --data-dir"
                            .formatted(data));
        }
        return data;
    }

    /// Waits until the leader has deleted the request, or withdraws it.
    static void awaitAnswer(Path request, Path data) throws IOException {
        long began = System.nanoTime();
        while (Files.exists(request) && System.nanoTime() - began < TIMEOUT.toNanos()) {
            LockSupport.parkNanos(100_000_000);
        }
        if (Files.deleteIfExists(request)) {
            throw new CliFailure(
                    ExitCode.UNREACHABLE,
                    "the controller of %s did not answer; start it, or run this on the leader's machine"
                            .formatted(data));
        }
    }

    private static int run(Arguments arguments, Session session) throws IOException {
        Path data = controllerDirectory(arguments, session);
        Path request = data.resolve(REQUEST);
        request.toFile().createNewFile();
        awaitAnswer(request, data);
        session.out()
                .printf(
                        "%s has a new token, and its earlier ones are revoked%n",
                        data.resolve("token"));
        session.say(
                "  So are the keys that they made. `stoker token list` shows the other tokens. Copy the file to controllers that had the old one.");
        return ExitCode.OK;
    }
}
