package io.stoker.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An agent that has no controller.
class ReconnectTest {
    private long now = 1_000;
    private final AgentCore core = new AgentCore(AgentCore.Settings.DEFAULT, now, Predecessor.NONE);

    private List<AgentAction> step(AgentInput input) {
        return core.step(now, input);
    }

    private List<AgentAction> at(long time, AgentInput input) {
        now = time;
        return core.step(now, input);
    }

    @Test
    void reconnectsEverMoreSlowlyButForEver() {
        step(new AgentInput.Begin());
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            step(new AgentInput.Disconnected("refused"));
            pauses.add(core.wakeAt() - now);
            assertThat(at(core.wakeAt(), new AgentInput.Tick()))
                    .contains(new AgentAction.OpenStream("controller"));
        }

        assertThat(pauses).containsExactly(100L, 200L, 400L, 800L, 1_600L, 2_000L, 2_000L, 2_000L);
    }

    @Test
    void logsEachCauseOnceWithTheControllersAddress() {
        step(new AgentInput.Begin());
        List<AgentAction> actions = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            actions.addAll(step(new AgentInput.Disconnected(i < 35 ? "refused" : "no such host")));
            at(core.wakeAt(), new AgentInput.Tick());
        }

        assertThat(
                        actions.stream()
                                .filter(AgentAction.Note.class::isInstance)
                                .map(note -> ((AgentAction.Note) note).text()))
                .containsExactly(
                        "no controller yet at controller (refused); retrying",
                        "no controller yet at controller (no such host); retrying");
    }

    @Test
    void givesUpAStreamThatDoesNotAnswer() {
        step(new AgentInput.Begin());

        List<AgentAction> actions = at(core.wakeAt(), new AgentInput.Tick());

        assertThat(now).isEqualTo(11_000);
        assertThat(actions).hasAtLeastOneElementOfType(AgentAction.CloseStream.class);
        assertThat(core.wakeAt()).isEqualTo(now + 100);
    }
}
