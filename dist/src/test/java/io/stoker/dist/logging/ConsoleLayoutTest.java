package io.stoker.dist.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ConsoleLayoutTest {

    private static final String NETTY = "io.grpc.netty.NettyServerHandler";

    private static String printed(String logger, Level level) {
        var source = new LoggerContext().getLogger(logger);
        var cause = new IOException("Broken pipe");
        return new ConsoleLayout(false)
                .doLayout(new LoggingEvent("", source, level, "Stream Error", cause, null));
    }

    @Test
    void aWarningOfTheNetworkLibrariesIsOneLine() {
        assertThat(printed(NETTY, Level.WARN))
                .hasLineCount(1)
                .endsWith("Stream Error: Broken pipe\n");
    }

    @Test
    void theirErrorsAndOurOwnWarningsKeepTheStackTrace() {
        assertThat(printed(NETTY, Level.ERROR)).contains("\tat ");
        assertThat(printed("io.stoker.agent.Agent", Level.WARN)).contains("\tat ");
    }
}
