package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.LocalSignIn;
import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Jobs;
import io.stoker.dist.Shell;
import io.stoker.dist.StubServer;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A command whose token of the local sign-in expires while it runs.
class LocalSignInTest {
    private static final String JOB = "GET /api/v1/jobs/12";

    @TempDir private Path folder;

    /// @param tokens what the socket answers, one after the other
    private Shell.Ran waitSignedIn(StubServer server, String... tokens) throws IOException {
        Path socket = folder.resolve("s");
        try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(socket));
            Thread.startVirtualThread(() -> {
                for (String token : tokens) {
                    try (SocketChannel caller = listener.accept()) {
                        caller.write(
                                StandardCharsets.UTF_8.encode(server.url() + "\n" + token + "\n"));
                    } catch (IOException closed) {
                        return;
                    }
                }
            });
            return new Shell(folder)
                    .set("STOKER_SIGN_IN_SOCKET", socket.toString())
                    .run("wait", "12");
        }
    }

    @Test
    void signsInAgain() throws IOException {
        try (var server = new StubServer()) {
            server.on(JOB, Jobs.running(12))
                    .problem(JOB, 401, "unauthenticated", "the token has expired")
                    .on(JOB, Jobs.ended(12, "COMPLETED", 0, "SUCCESS"));

            Shell.Ran ran = waitSignedIn(server, "first", "second");

            assertThat(ran.code()).as(ran.err()).isZero();
            assertThat(server.last().token()).endsWith("second");
        }
    }

    @Test
    void failsWhenTheUserIsRefusedNow() throws IOException {
        try (var server = new StubServer()) {
            server.on(JOB, Jobs.running(12)).problem(JOB, 401, "unauthenticated", "revoked");

            Shell.Ran ran = waitSignedIn(server, "first", LocalSignIn.REFUSED + "disabled");

            assertThat(ran.code()).as(ran.err()).isEqualTo(ExitCode.NOT_ALLOWED);
        }
    }
}
