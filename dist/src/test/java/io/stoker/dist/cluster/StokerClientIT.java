package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.stoker.api.job.Job;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.EventStream;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client as a Java program uses it: over the JDK's HTTP client, against a real controller.
class StokerClientIT {
    @Test
    void submitsListsAndCancels(@TempDir Path folder) throws IOException {
        try (TwoNodes cluster = TwoNodes.start(folder);
                HttpClient http = HttpClient.newHttpClient()) {
            StokerClient client =
                    StokerClient.of(URI.create(cluster.url()), Optional.empty(), http);
            Submission file = new Submission("name: a b\nrun: 'true'\nheld: true\ngpus: 2\n");

            assertThat(client.jobs().submit(file).value()).isInstanceOf(Job.class);
            assertThat(client.jobs().submit(file).replayed()).isTrue();
            List<Job> found = client.jobs().list(Query.NONE.with("q", "a b"), 10).values();
            assertThat(found)
                    .singleElement()
                    .satisfies(job -> assertThat(job.spec().gpus().count()).isEqualTo(2));
            assertThat(client.jobs().cancel("1", "test").value().status().state())
                    .isEqualTo("CANCELLED");
            assertThat(client.cluster().value().gpus().total()).isEqualTo(4);
            try (EventStream stream = client.stream("jobs,nodes")) {
                assertThat(stream.next().orElseThrow().event()).isEqualTo("hello");
            }
            assertThatExceptionOfType(ClientException.class)
                    .isThrownBy(() -> client.jobs().get("2"))
                    .returns(ClientException.Kind.NOT_FOUND, ClientException::kind)
                    .returns("unknown_job", ClientException::code);
        }
    }

    @Test
    void knowsThatARefusedConnectionChangedNothing() {
        try (HttpClient http = HttpClient.newHttpClient()) {
            StokerClient client =
                    StokerClient.of(
                            URI.create("http://" + FreePorts.nextAddress()),
                            Optional.empty(),
                            http);

            assertThatExceptionOfType(ClientException.class)
                    .isThrownBy(() -> client.jobs().hold("1"))
                    .returns(ClientException.Kind.NO_CONTROLLER, ClientException::kind);
        }
    }
}
