package io.stoker.server.listener;

import static io.stoker.server.listener.RawClient.head;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.TestWaits;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(90)
class HttpListenerTest {

    private static final String CLOSE = "Connection: close";

    @AutoClose private final ListenerFixture server;

    HttpListenerTest() throws IOException {
        server = new ListenerFixture(HttpLimits.DEFAULT);
    }

    private String answerTo(String request) throws IOException {
        return server.connect().send(request).readUntilClosed();
    }

    @Test
    void aLargeBodyArrivesWholeInBothDirections() throws IOException {
        String body =
                IntStream.range(0, 200_000).mapToObj(n -> n + " ").collect(Collectors.joining());

        String answer =
                answerTo(head("POST", "/echo", CLOSE, "Content-Length: " + body.length()) + body);

        assertThat(answer.endsWith("\r\n\r\n" + body)).isTrue();
    }

    @Test
    void theEndOfAnUpgradedConnectionArrivesAfterItsLastBytes() throws Exception {
        RawClient client = server.connect();
        client.send(head("GET", "/slow-upgrade", "Connection: Upgrade", "Upgrade: test"));
        client.readThrough("\r\n\r\n");

        // The pauses make a chunk of each byte, and a few more chunks than the reader's window.
        for (int i = 0; i < 24; i++) {
            client.send("x");
            TestWaits.pause(Duration.ofMillis(10));
        }
        client.closeOutput();
        TestWaits.pause(Duration.ofMillis(50));
        server.release();

        assertThat(server.awaitUpgradedBytes()).isEqualTo(24);
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws IOException {
        String chunked = head("POST", "/echo", "Transfer-Encoding: chunked");
        String sized = head("POST", "/echo", "Content-Length: 3");

        String answer =
                answerTo(
                        chunked
                                + "1\r\no\r\n2\r\nne\r\n0\r\n\r\n"
                                + (sized + "two")
                                + head("GET", "/", CLOSE));

        assertThat(answer).containsSubsequence("\r\n\r\none", "\r\n\r\ntwo", "\r\n\r\nhello");
    }

    @Test
    void invitesABodyThatWaitsForIt() throws IOException {
        RawClient client = server.connect();
        client.send(head("POST", "/echo", "Expect: 100-continue", "Content-Length: 4"));

        assertThat(client.readThrough("\r\n\r\n")).startsWith("HTTP/1.1 100");
        assertThat(client.send("body").readThrough("body")).startsWith("HTTP/1.1 200");
    }

    @Test
    void readsAMethodInAnyCase() throws IOException {
        assertThat(answerTo(head("post", "/method", CLOSE))).endsWith("POST");
    }

    @Test
    void headGetsTheLengthWithoutTheBody() throws IOException {
        assertThat(answerTo(head("HEAD", "/zeros?100000", CLOSE)))
                .containsIgnoringCase("content-length: 100000")
                .containsIgnoringCase("date: ")
                .endsWith("\r\n\r\n");
    }

    @Test
    void answersAClientThatHasClosedItsSendingSide() throws IOException {
        RawClient client = server.connect().send(head("GET", "/paused")).closeOutput();
        client.readThrough("first");
        server.release();

        assertThat(client.readUntilClosed()).contains("second");
    }

    @Test
    void closesAfterAResponseThatLeftTheBodyUnread() throws IOException {
        assertThat(answerTo(head("POST", "/", "Content-Length: 9") + "part")).endsWith("hello");
    }

    @Test
    void aBrokenChunkFailsTheReader() throws Exception {
        assertThat(answerTo(head("POST", "/echo", "Transfer-Encoding: chunked") + "zz\r\n"))
                .isEmpty();
        assertThat(server.awaitFailure()).hasMessageContaining("broke off");
    }

    @Test
    void aLineBreakInAHeaderIsNeverSent() throws IOException {
        assertThat(answerTo(head("GET", "/bad-header"))).isEmpty();
    }

    @Test
    void aStreamEndsWhenItsClientLeaves() throws Exception {
        RawClient client = server.connect().send(head("GET", "/endless"));
        client.readThrough("\r\n\r\n");
        client.close();

        assertThat(server.awaitFailure()).hasMessage("the connection is closed");
    }

    @Test
    void closingTheListenerEndsAStreamWhoseReaderStalls() throws Exception {
        server.connect().send(head("GET", "/endless")).readThrough("\r\n\r\n");

        server.closeListener();

        assertThat(server.awaitFailure()).hasMessage("the connection is closed");
    }

    static Stream<Arguments> violations() {
        return Stream.of(
                Arguments.of("hello\r\n\r\n", "is not valid HTTP"),
                Arguments.of("GET / HTTP/2.0\r\nHost: x\r\n\r\n", "expected HTTP/1.1"),
                Arguments.of(head("GET", "/?name=%zz"), "URL: expected ASCII"),
                Arguments.of(head("GET", "/?name=é"), "URL: expected ASCII"),
                Arguments.of("GET / HTTP/1.1\r\n\r\n", "Host: expected one"),
                Arguments.of("GET / HTTP/1.1\r\nHost: a b\r\n\r\n", "Host: expected one"),
                Arguments.of(head("GET", "/", "Host: other"), "Host: expected one"),
                Arguments.of(head("POST", "/", "Content-Length: x"), "is not valid HTTP"),
                Arguments.of(head("POST", "/", "Content-Encoding: gzip"), "uncompressed"),
                Arguments.of(head("GET", "/" + "a".repeat(5_000)), "line is over 4096 bytes"),
                Arguments.of(head("GET", "/", "A: " + "a".repeat(17_000)), "over 16384 bytes"));
    }

    @ParameterizedTest(name = "{index}: {1}")
    @MethodSource("violations")
    void saysHowARequestIsMalformedAndCloses(String request, String reason) throws IOException {
        assertThat(answerTo(request)).contains(" 400 ").contains(reason);
    }
}
