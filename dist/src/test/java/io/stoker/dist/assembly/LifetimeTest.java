package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LifetimeTest {

    @Test
    void aBrokenProcessEndsEvenWhenAPartOfItDoesNotClose() {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        Session session =
                new Session(
                        InputStream.nullInputStream(),
                        out,
                        out,
                        Terminal.NONE,
                        Map.of(),
                        Map.of(),
                        Path.of(""));
        CountDownLatch never = new CountDownLatch(1);
        var broken = CompletableFuture.<Throwable>completedFuture(new Exception("a bug"));

        int code = Lifetime.last(broken, never::await, "", session, Duration.ofMillis(50));

        assertThat(code).isEqualTo(ExitCode.FAILURE);
        assertThat(said.toString(StandardCharsets.UTF_8))
                .contains("fatal error: a bug")
                .contains("it did not stop cleanly within");
    }

    @ParameterizedTest
    @CsvSource({
        "request,false,false",
        "request,true,true",
        "gateway-poll,false,true",
        "journal-watch,false,true"
    })
    void aFullHeapOrALostVitalThreadEndsTheProcess(String name, boolean heap, boolean ends) {
        var broken = new CompletableFuture<Throwable>();

        Lifetime.threadFailed(
                new Thread(name),
                heap ? new OutOfMemoryError("planted") : new IllegalStateException("planted"),
                broken);

        assertThat(broken.isDone()).isEqualTo(ends);
    }
}
