package io.stoker.dist.assembly;

import io.stoker.agent.account.Account;
import io.stoker.agent.account.NameService;
import io.stoker.cli.config.LocalSignIn;
import io.stoker.cli.core.CliFailure;
import io.stoker.server.access.NotAllowedException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Unix socket by which users of this machine sign in. The kernel says who connects
/// (`SO_PEERCRED`); nothing is read from the caller. [LocalSignIn] describes the answer.
final class SignInSocket implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SignInSocket.class);
    private static final long RETRY_NANOS = 100_000_000;

    private final Path path;
    private final ServerSocketChannel channel;
    private final String url;
    private final UnaryOperator<String> tokenOf;
    private final NameService names = new NameService(false);

    private SignInSocket(
            Path path, ServerSocketChannel channel, String url, UnaryOperator<String> tokenOf) {
        this.path = path;
        this.channel = channel;
        this.url = url;
        this.tokenOf = tokenOf;
    }

    /// @param tokenOf makes the token of a user
    static SignInSocket open(Path path, String url, UnaryOperator<String> tokenOf)
            throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            Files.createDirectories(path.resolveSibling(""));
            deleteIfStale(path);
            channel.bind(UnixDomainSocketAddress.of(path));
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));

        } catch (IOException refused) {
            channel.close();
            throw CliFailure.usage(
                    "signInSocket: cannot listen on %s (%s); name a free path of at most 106 bytes in a folder that only this user may write to"
                            .formatted(path, refused));
        }
        SignInSocket socket = new SignInSocket(path, channel, url, tokenOf);
        Thread.ofPlatform().daemon().name("stoker-sign-in").start(socket::serve);
        return socket;
    }

    private static void deleteIfStale(Path path) throws IOException {
        if (Files.exists(path) && Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
            try {
                SocketChannel.open(UnixDomainSocketAddress.of(path)).close();
            } catch (ConnectException nobodyListens) {
                Files.delete(path);
            }
        }
    }

    /// One thread is enough: an answer fits into the socket's buffer, so no caller can hold it up.
    private void serve() {
        while (channel.isOpen()) {
            try (SocketChannel caller = channel.accept()) {
                String user = caller.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
                caller.write(StandardCharsets.UTF_8.encode(url + "\n" + answer(user) + "\n"));
            } catch (IOException | RuntimeException failed) {
                LOG.debug("a local sign-in failed: {}", failed.toString());
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private String answer(String user) {
        try {
            Optional<Account> account = names.find(user);
            return account.isEmpty() || NameService.isSystem(account.get())
                    ? LocalSignIn.REFUSED
                            + "'%s' is no personal account of this machine, so it needs a token; to administer, use `sudo -u %s stoker`"
                                    .formatted(user, System.getProperty("user.name"))
                    : tokenOf.apply(user);
        } catch (IOException | NotAllowedException refused) {
            return LocalSignIn.REFUSED + refused.getMessage();
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(path);
    }
}
