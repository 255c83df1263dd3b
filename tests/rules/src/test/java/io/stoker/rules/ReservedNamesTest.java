package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.access.JobAccounts;
import io.stoker.model.feature.Capability;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.KubeNodes;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.result.Place;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Each reserved label and variable has an entry in [ReservedNames] and in the manual, and is
/// spelled in one place.
class ReservedNamesTest {
    private static final String LABEL = "\"(stoker(?:\\.io)?/(?!v1\")[a-z][a-z/-]*)\"";
    private static final String VARIABLE = "\"(STOKER_[A-Z_]+)\"";

    private static final List<String> OF_NODES =
            List.of(
                    NodeSelector.KUBERNETES,
                    NodeSelector.TAINTED,
                    KubeNodes.CORDONED,
                    KubeNodes.TEMPLATE,
                    NodeSelector.GPU_COUNT,
                    Capability.RUNTIME,
                    Place.LABEL,
                    NodeHardware.NOT_READY,
                    NodeHardware.GPU_NUMA,
                    NodeHardware.NVLINK_DOMAIN,
                    NodeHardware.PORTS_DOWN,
                    NodeHardware.OUTSIDERS,
                    NodeHardware.EXCLUSIVE,
                    NodeTestStatus.LABEL,
                    JobAccounts.ONLY_USERS,
                    "stoker/own-rack",
                    "stoker/own-block",
                    "stoker/own-row",
                    "stoker/taints",
                    "stoker/extender",
                    "stoker/has/",
                    "stoker.io/rack",
                    "stoker.io/block",
                    "stoker.io/dedicated");

    /// Stoker gives these to programs, and reads them from no job.
    private static final String OUTPUTS =
            "STOKER_(EVENT|SUBJECT|TO|JOB_ID|RANK|ROLE_RANK|NODES|HOSTLIST|POOL|POOL_ACTION|NETWORK_DEFAULTS|INPUT_(DIR)?|SHELL_TEXT"
                    + "|BEST_|MATRIX_NAMES|JOB_NAME|ARRAY_JOB_ID|ARRAY_TASK_ID|CHECKPOINT_DIR)";

    private final Path root = Tidy.repository();

    private List<String> found(String pattern, String modules) {
        Pattern name = Pattern.compile(pattern);
        return Tidy.files(root).stream()
                .filter(file -> file.toString().matches("(" + modules + ")/src/main/java/.*"))
                .flatMap(file -> name.matcher(Tidy.read(root.resolve(file))).results())
                .map(match -> match.group(1))
                .toList();
    }

    private static boolean isInTable(String name) {
        return ReservedNames.setter(name).isPresent();
    }

    @Test
    void theTableHasEachLabelThatIsNotOfNodes() {
        assertThat(found(LABEL, ".*"))
                .contains(NodeSelector.LABEL, "stoker.io/queue")
                .allMatch(name -> isInTable(name) || OF_NODES.contains(name));
        assertThat(Stream.of(JobFeature.values()).flatMap(one -> one.reservedNames().stream()))
                .allMatch(ReservedNamesTest::isInTable);
    }

    @Test
    void theTableHasEachVariableThatIsReadFromAJob() {
        assertThat(found(VARIABLE, "model|spec|scheduler|control|server"))
                .contains("STOKER_MOUNTS")
                .allMatch(name -> isInTable(name) || name.matches(OUTPUTS));
        assertThat(found("(?:spec\\(\\)|job)\\.environment\\(\\)\\s*\\.\\w+\\(" + VARIABLE, ".*"))
                .isNotEmpty()
                .allMatch(ReservedNamesTest::isInTable);
    }

    @Test
    void aLabelIsSpelledOnce() {
        // That module names the labels of Kubernetes objects.
        assertThat(found(LABEL, "(?!kubernetes).*")).doesNotHaveDuplicates();
    }

    @Test
    void theManualNamesEach() {
        String manual =
                Stream.of("job-file.md", "pod-rules.md")
                        .map(page -> Tidy.read(root.resolve("docs/reference").resolve(page)))
                        .collect(Collectors.joining());

        assertThat(ReservedNames.all().keySet()).allMatch(name -> manual.contains("`" + name));
    }
}
