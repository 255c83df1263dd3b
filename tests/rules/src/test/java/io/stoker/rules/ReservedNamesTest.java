package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.NodeSelector;
import io.stoker.model.NodeTestStatus;
import io.stoker.model.Workload;
import io.stoker.model.feature.Capability;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.KubeNodes;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.feature.RefusedStarts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A label that changes how a job runs has an entry in [JobFeature], and is spelled in one place.
class ReservedNamesTest {
    private static final Pattern RESERVED =
            Pattern.compile("\"(stoker(?:\\.io)?/(?!v1\")[a-z][a-z/-]*)\"");

    @Test
    void eachReservedLabelIsAFeatureOrALabelOfNodes() {
        Path root = Tidy.repository();
        var known =
                new ArrayList<>(
                        List.of(
                                NodeSelector.KUBERNETES,
                                NodeSelector.TAINTED,
                                KubeNodes.CORDONED,
                                KubeNodes.TEMPLATE,
                                NodeSelector.GPU_COUNT,
                                Workload.PODS_LABEL_PREFIX,
                                Capability.RUNTIME,
                                RefusedStarts.LABEL,
                                NodeHardware.NOT_READY,
                                NodeHardware.GPU_NUMA,
                                NodeHardware.NVLINK_DOMAIN,
                                NodeHardware.PORTS_DOWN,
                                NodeHardware.OUTSIDERS,
                                NodeHardware.EXCLUSIVE,
                                NodeTestStatus.LABEL,
                                "stoker/own-rack",
                                "stoker/own-block",
                                "stoker/own-row"));
        Stream.of(JobFeature.values()).forEach(one -> known.addAll(one.reservedNames()));

        // That module names the labels of Kubernetes objects.
        List<String> found =
                Tidy.files(root).stream()
                        .filter(file ->
                                file.toString().contains("src/main/java")
                                        && !file.startsWith("kubernetes"))
                        .flatMap(file -> RESERVED.matcher(Tidy.read(root.resolve(file))).results())
                        .map(match -> match.group(1))
                        .toList();

        assertThat(found).contains(NodeSelector.LABEL).isSubsetOf(known).doesNotHaveDuplicates();
    }
}
