package io.stoker.agent.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.TestWaits;
import io.stoker.agent.account.Account;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.ReplicaTemplate.Probe;
import io.stoker.model.edge.SocketOwners;
import io.stoker.protocol.net.FreePorts;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaWatchTest {
    /// Prints the key of the first request that it gets.
    private static final String SERVER =
            """
            import http.server, sys
            class Handler(http.server.BaseHTTPRequestHandler):
                def do_GET(self):
                    print(self.headers["Authorization"], flush=True)
                    self.send_response(200)
                    self.end_headers()
            server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
            print("listening", flush=True)
            server.serve_forever()
            """;

    @TempDir Path directory;

    @Test
    void onlyAListenerOfTheJobsAccountGetsTheKeyAndIsReady() throws Exception {
        assumeTrue(SocketOwners.own() == SocketOwners.ROOT, "only root runs as others");
        int port = FreePorts.next();
        var account =
                new Account("nobody", 65_534, 65_534, Path.of("/"), List.of(65_534), List.of());
        var probe = new Probe("/health", 100, 5_000, 1);
        var note = new ReplicaNote(port, probe, Optional.empty(), false, "key");
        var watch = new ReplicaWatch(new WorkerKey(1, 1, 0), "127.0.0.1", directory, note);
        Process server = account.command("python3", "-c", SERVER, "" + port).start();
        try (BufferedReader heard = server.inputReader()) {
            assertThat(heard.readLine()).isEqualTo("listening");
            watch.start();
            TestWaits.await().until(() -> watch.result().isPresent());
            assertThat(watch.result().orElseThrow().message()).startsWith("user 65534 listens");
            assertThat(heard.ready()).as("it got a request").isFalse();

            new WorkerDirectory(directory).account(account);

            TestWaits.await().until(() -> watch.result().orElseThrow().ready());
            assertThat(heard.readLine()).isEqualTo("Bearer key");
        } finally {
            watch.stop();
            server.destroyForcibly();
        }
    }
}
