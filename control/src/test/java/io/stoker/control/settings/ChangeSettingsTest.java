package io.stoker.control.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.decide.Decision;
import io.stoker.control.decide.StateMachine;
import io.stoker.control.state.ClusterState;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.queue.QueueSpec;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The journal orders changes that were all proposed from one state.
class ChangeSettingsTest {
    private final StateMachine machine = new StateMachine(new ClusterState());

    private Decision apply(Command command) {
        return machine.apply(machine.state().appliedIndex() + 1, command);
    }

    private Optional<String> refusalOf(String key, String value) {
        return apply(
                        new ChangeSettings(
                                1, ChangeSettings.Kind.QUEUE, "a", Map.of(key, value), "ada"))
                .rejection()
                .map(Rejection::message);
    }

    @BeforeEach
    void createQueue() {
        apply(new Command.PutQueue(1, new QueueSpec("a", false).withQuota(8_000), "ada"));
    }

    @Test
    void eachChangeKeepsWhatTheOtherSet() {
        assertThat(refusalOf("paused", "true")).isEmpty();
        assertThat(refusalOf("weight", "3")).isEmpty();

        assertThat(machine.state().queues().get("a"))
                .isEqualTo(new QueueSpec("a", true).withQuota(8_000).withWeight(3));
    }

    @Test
    void theLaterOfTwoContradictingChangesIsRefused() {
        assertThat(refusalOf("quotaGpuMilli", "2000")).isEmpty();

        assertThat(refusalOf("lendGpuMilli", "4000"))
                .contains("queue.lendGpuMilli: expected at most the quota of 2 GPUs, found 4 GPUs");
    }

    @Test
    void aPauseDoesNotBringADeletedQueueBack() {
        apply(new Command.DeleteQueue(1, "a", "ada"));

        assertThat(refusalOf("paused", "true")).isPresent();
        assertThat(machine.state().queues().get("a")).isNull();
    }

    @Test
    void aMalformedValueIsARefusal() {
        assertThat(refusalOf("colour", "red")).contains("colour: there is no such setting");
        assertThat(refusalOf("weight", "many")).isPresent();
        assertThat(refusalOf("weight", "4294967297")).isPresent();
    }
}
