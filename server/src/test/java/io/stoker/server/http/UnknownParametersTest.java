package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class UnknownParametersTest {
    private static final String JOB = "{\"run\":\"true\"}";

    @AutoClose private final TestServer server = new TestServer();

    @Test
    void theReplyNamesThemInAWarning() {
        server.submit(JOB);

        TestServer.Got got = server.get("/api/v1/jobs?stat=finished&limit=5&colour&stat=x");

        assertThat(got.json().path("items")).hasSize(1);
        assertThat(got.header("Warning"))
                .isEqualTo("299 - \"ignored unknown query parameters: stat, colour\"");
    }

    @Test
    void knownParametersCauseNoWarning() {
        TestServer.Got got =
                server.get(
                        "/api/v1/jobs?state=active&consistent=true", "Prefer", "handling=strict");

        assertThat(got.status()).isEqualTo(200);
        assertThat(got.raw().headers().firstValue("Warning")).isEmpty();
    }

    @Test
    void theWarningIsShortAndKeepsNamesAsText() {
        String many = IntStream.range(0, 50).mapToObj(i -> "&p" + i).collect(Collectors.joining());

        TestServer.Got got = server.get("/api/v1/jobs?a%22%0D%0Ab%C3%A4&" + "x".repeat(500) + many);

        assertThat(got.header("Warning"))
                .endsWith(
                        ": a%22%0D%0Ab%C3%A4, " + "x".repeat(40) + "..., p0, p1, p2 and 47 more\"");
    }

    @Test
    void aStrictCallerIsRefusedBeforeAnythingIsDone() {
        TestServer.Got got =
                server.post("/api/v1/jobs?dry_run=true", JOB, "Prefer", "wait=5, handling=strict");

        assertThat(got.json().path("code").asText()).isEqualTo("invalid_parameter");
        assertThat(got.json().path("detail").asText())
                .isEqualTo(
                        "dry_run: unknown query parameter of POST /api/v1/jobs; did you mean dryRun?");
        assertThat(server.get("/api/v1/jobs").json().path("items")).isEmpty();
    }
}
