package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.feature.Capability;
import io.stoker.model.interactive.Notification;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.worker.Order;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the feature level changes about a submission, and what a node is told of a job.
class JobAdmissionTest {
    private final Theatre t = new Theatre();

    @ParameterizedTest
    @CsvSource({"7, !stoker/kubernetes", "8, ''"})
    void onlyOlderLevelsAddToTheSelector(int level, String selector) {
        Theatre t = Theatre.replaying(level);
        t.ask(
                new Command.ReportForeignUse(
                        t.now, t.joinReal("n", 1, 0), 0, 0, 0, 0, NamedResources.NONE));

        assertThat(NodeSelector.of(t.job(t.submit(JobSpec.named("a"))).spec())).isEqualTo(selector);
    }

    @Test
    void aJobThatWasQueuedEarlierStaysOffANewKubernetesNode() {
        long id = t.submit(JobSpec.named("no-image"));

        t.join(
                Capability.withPods(
                        NodeSpec.simulated("k", 1, "H100").withRealm(Realm.REAL),
                        FeatureLevel.NEWEST));
        t.pass(1_000);
        assertThat(t.stateOf(id)).isEqualTo(JobState.PENDING);

        t.joinReal("agent", 1, 0);
        t.pass(1_000);
        assertThat(t.stateOf(id)).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void aNodeIsNotToldTheWebhook() {
        var variables = new TreeMap<>(Map.of("A", "b"));
        new Notification(List.of("ended"), "https://example.org/secret", "").addTo(variables);
        t.joinReal("n", 1, 0);
        t.submit(JobSpec.named("a").withEnvironment(variables));
        t.pass(1_000);

        assertThat(t.ordersOf(Order.StartWorker.class).getFirst().spec().environment())
                .containsOnlyKeys("A");
    }
}
