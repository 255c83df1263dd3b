package io.stoker.cli.config;

import io.stoker.cli.core.Platform;
import io.stoker.cli.core.Session;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// What a controller on this machine answers at its Unix socket: a line with its URL, and a line
/// with a token for the calling Unix account or a refusal.
///
/// @param token empty when it was refused
/// @param authority the certificate for an `https` URL
public record LocalSignIn(String url, Optional<String> token, String refusal, Path authority) {
    /// What the second line begins with when it holds a reason instead of a token.
    public static final String REFUSED = "refused: ";

    private static final String PACKAGED = "/run/stoker/sign-in.sock";
    private static final int MAX_BYTES = 4_096;
    private static final long TIMEOUT_SECONDS = 15;

    /// {@return where a controller puts the certificate of its authority}
    public static Path authority(Path socket) {
        return socket.resolveSibling(socket.getFileName() + ".pem");
    }

    /// {@return where a controller puts its [ControllerList]}
    public static Path controllers(Path socket) {
        return socket.resolveSibling(socket.getFileName() + ".controllers");
    }

    /// {@return the socket of the settings or of the packaged controller, if it is there or its
    /// stopped controller has named others}
    public static Optional<Path> socket(Settings settings, Session session) {
        String named = settings.text(Setting.SIGN_IN_SOCKET);
        // No controller runs elsewhere, and on Windows any user could create that path.
        return Optional.of(named.isEmpty() ? PACKAGED : named)
                .filter(_ -> session.platform() == Platform.LINUX)
                .map(session::path)
                .filter(path -> Files.exists(path) || Files.exists(controllers(path)));
    }

    /// {@return the answer, or the user's last one while the controller is down} Every controller
    /// accepts its token, so it is kept where there are several that prove themselves by TLS.
    public static Optional<LocalSignIn> askOrRecall(Path socket, Session session) {
        Optional<LocalSignIn> answer = ask(socket);
        List<String> all = ControllerList.read(controllers(socket));
        if (all.size() < 2 || !all.stream().allMatch(url -> url.startsWith("https:"))) {
            return answer;
        }
        Path kept =
                TokenFiles.state(session)
                        .resolve("sign-in")
                        .resolve(all.getFirst().replaceAll("\\W+", "-"));
        Optional<String> token = answer.flatMap(LocalSignIn::token);
        try {
            if (token.isPresent()) {
                SecretFile.write(kept, token.get());
            } else if (answer.isEmpty()) {
                token = SecretFile.read(kept);
            }
        } catch (IOException noHome) {
            // The user then needs this machine's controller.
        }
        return answer.isPresent()
                ? answer
                : Optional.of(
                        new LocalSignIn(
                                all.getFirst(),
                                token,
                                "failed: this machine's controller is down; use the machine of another one, or a token: "
                                        + String.join(", ", all.subList(1, all.size())),
                                authority(socket)));
    }

    /// {@return the URLs of all controllers with commas between them, this one's first}
    public String urls(Path socket) {
        List<String> all = ControllerList.read(controllers(socket));
        return all.indexOf(url) == 0 ? String.join(",", all) : url;
    }

    /// {@return the answer; empty when no controller listens}
    public static Optional<LocalSignIn> ask(Path socket) {
        FutureTask<byte[]> answer =
                new FutureTask<>(() -> {
                    try (SocketChannel channel =
                            SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                        return Channels.newInputStream(channel).readNBytes(MAX_BYTES);
                    }
                });
        Thread.ofPlatform().daemon().start(answer);
        try {
            List<String> lines =
                    new String(
                                    answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                                    StandardCharsets.UTF_8)
                            .lines()
                            .toList();
            if (lines.size() < 2) {
                return Optional.empty();
            }
            boolean refused = lines.get(1).startsWith(REFUSED);
            return Optional.of(
                    new LocalSignIn(
                            lines.get(0),
                            refused ? Optional.empty() : Optional.of(lines.get(1)),
                            refused ? lines.get(1) : "",
                            authority(socket)));
        } catch (ExecutionException | TimeoutException noController) {
            return Optional.empty();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            answer.cancel(true);
        }
    }

    @Override
    public String toString() {
        return "sign-in at " + url;
    }
}
