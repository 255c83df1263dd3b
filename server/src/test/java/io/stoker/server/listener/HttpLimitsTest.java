package io.stoker.server.listener;

import static io.stoker.server.listener.ListenerFixture.LARGE_BYTES;
import static io.stoker.server.listener.RawClient.head;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Each test makes one limit small and leaves the others out of reach.
@Timeout(90)
class HttpLimitsTest {

    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofHours(1);
    private static final String GET = head("GET", "/");

    @Test
    void aConnectionOverTheLimitWaitsUntilAnotherCloses() throws Exception {
        try (var server = new ListenerFixture(new HttpLimits(2, LONG, LONG, LONG, LONG))) {
            RawClient first = server.connect();
            RawClient second = server.connect();
            RawClient third = server.connect().send(GET);
            RawClient fourth = server.connect().send(GET);

            assertThat(second.send(GET).readThrough("hello")).startsWith("HTTP/1.1 200");
            assertThat(third.isSilentFor(300)).isTrue();
            first.close();
            assertThat(third.readThrough("hello")).startsWith("HTTP/1.1 200");
            assertThat(fourth.isSilentFor(300)).isTrue();
        }
    }

    @Test
    void unfinishedTlsHandshakesCountTowardsTheLimit() throws Exception {
        var limits = new HttpLimits(1, LONG, LONG, LONG, LONG);
        try (var server = new ListenerFixture(limits, Optional.of(SSLContext.getDefault()))) {
            RawClient silent = server.connect();
            // Plain text: as soon as this connection is accepted, it is closed.
            RawClient waiting = server.connect().send(GET);

            assertThat(waiting.isSilentFor(300)).isTrue();
            silent.close();
            assertThat(waiting.readUntilClosed()).doesNotContain("hello");
        }
    }

    @Test
    void unfinishedHeadersAreCutOffEvenWhileBytesArrive() throws Exception {
        try (var server = new ListenerFixture(new HttpLimits(9, SHORT, LONG, LONG, LONG))) {
            RawClient silent = server.connect();
            server.connect().send("GET / HTTP/1.1\r\nHost: x\r\nA: ").trickleUntilClosed();

            assertThat(silent.readUntilClosed()).isEmpty();
        }
    }

    @Test
    void anIdleConnectionIsClosedAlsoWhenItsNextHeadersNeverEnd() throws Exception {
        try (var server = new ListenerFixture(new HttpLimits(9, LONG, SHORT, LONG, LONG))) {
            RawClient idle = server.connect().send(GET);
            server.connect().send(GET + "GET / HTTP/1.1\r\nA: ").trickleUntilClosed();

            assertThat(idle.readUntilClosed()).endsWith("hello");
        }
    }

    @Test
    void aBodyThatStallsOrTricklesIsCutOff() throws Exception {
        try (var server = new ListenerFixture(new HttpLimits(9, LONG, LONG, SHORT, LONG))) {
            String post = head("POST", "/echo", "Content-Length: 1000000");

            assertThat(server.connect().send(post + "x").readUntilClosed()).isEmpty();
            assertThat(server.awaitFailure()).isInstanceOf(SocketTimeoutException.class);
            server.connect().send(post).trickleUntilClosed();
        }
    }

    @Test
    void aReaderThatStallsLosesItsConnectionAndFreesTheHandler() throws Exception {
        try (var server = new ListenerFixture(new HttpLimits(9, LONG, LONG, LONG, SHORT))) {
            RawClient stalled = server.connect().send(head("GET", "/endless"));

            assertThat(server.awaitFailure()).hasMessage("the connection is closed");
            assertThat(stalled.readUntilClosed().length()).isLessThan(LARGE_BYTES);
        }
    }

    @Test
    void aReaderThatStallsInAWholeResponseGivesUpItsPlace() throws Exception {
        try (var server = new ListenerFixture(new HttpLimits(1, LONG, LONG, LONG, SHORT))) {
            RawClient stalled = server.connect().send(head("GET", "/zeros?" + LARGE_BYTES));

            assertThat(server.connect().send(GET).readThrough("hello")).startsWith("HTTP/1.1 200");
            assertThat(stalled.readUntilClosed().length()).isLessThan(LARGE_BYTES);
        }
    }

    @Test
    void pipelinedRequestsOfAStalledReaderAreNotAnsweredIntoMemory() throws Exception {
        try (var server = new ListenerFixture(new HttpLimits(1, LONG, LONG, LONG, SHORT))) {
            server.connect().send(head("GET", "/zeros?60000").repeat(600));

            server.connect().send(GET).readThrough("hello");

            assertThat(server.requests()).isLessThan(300);
        }
    }

    @Test
    void aSilentStreamOutlivesTheTimeouts() throws Exception {
        try (var server = new ListenerFixture(new HttpLimits(9, LONG, SHORT, SHORT, SHORT))) {
            RawClient client = server.connect().send(head("GET", "/paused"));
            client.readThrough("first\r\n");

            assertThat(client.isSilentFor(1_500)).isTrue();
            server.release();
            assertThat(client.readThrough("0\r\n\r\n")).contains("second");
        }
    }
}
