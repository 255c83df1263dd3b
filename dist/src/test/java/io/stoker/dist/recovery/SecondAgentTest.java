package io.stoker.dist.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// What a demo leaves behind that was killed.
class SecondAgentTest {

    /// The kernel closes the pipe of a process that is gone, as this does.
    @Test
    void endsWithTheProcessThatStartedIt() throws Exception {
        Process agent = new ProcessBuilder(SecondAgent.tied(List.of("sleep", "600"))).start();
        assertThat(agent.waitFor(300, TimeUnit.MILLISECONDS)).as("it runs until then").isFalse();

        agent.getOutputStream().close();

        boolean ended = agent.waitFor(30, TimeUnit.SECONDS);
        agent.destroyForcibly();
        assertThat(ended).isTrue();
    }
}
