package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.spec.document.Format;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteGpuNamesTest {
    private static NodeSpec node(String type, String name) {
        return NodeSpec.simulated(name, 2, type).toBuilder()
                .labels(new TreeMap<>(Map.of(SiteGpuNames.LABEL + name, "0-1")))
                .build();
    }

    @ParameterizedTest
    @CsvSource({"tesla,T4,''", "Ampere,A100,gpu-name/ampere", "A100,A100,''"})
    void aNameMeansItsCardsAndNoOthers(String name, String type, String selector) {
        List<NodeSpec> nodes =
                List.of(node("T4", "tesla"), node("A100", "ampere"), node("A100", "large"));
        var cluster =
                new JobFile.Defaults(
                        0,
                        "ana",
                        _ -> OptionalLong.empty(),
                        () -> List.of("T4", "A100"),
                        Stream::empty,
                        _ -> JobSpec.DEFAULT_QUEUE,
                        _ -> QueueAdmission.OPEN,
                        nodes::stream,
                        Optional::empty);
        JobSpec job =
                ((JobFile.Accepted)
                                JobFile.parse(
                                        "{run: x, gpus: '" + name + ":1'}", Format.YAML, cluster))
                        .spec();
        assertThat(job.worker().gpus().types()).containsExactly(type);
        assertThat(NodeSelector.of(job)).isEqualTo(selector);
    }
}
