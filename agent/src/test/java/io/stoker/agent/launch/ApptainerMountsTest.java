package io.stoker.agent.launch;

import static io.stoker.agent.launch.ApptainerMounts.VARIABLE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ApptainerMountsTest {
    private static final String OF_USER = "type=bind,src=/data,dst=/data";

    private static Map<String, String> worker(String name, String inherited) {
        Map<String, String> variables = new TreeMap<>();
        variables.put("STOKER_TMPDIR", "/run/short/tmp");
        variables.put("STOKER_CHECKPOINT_DIR", "/saves/a,\"b\"");
        variables.put("STOKER_OUTPUT_DIR", "/outputs/" + name);
        variables.put("CUDA_MPS_PIPE_DIRECTORY", "/unused");
        variables.put(VARIABLE, inherited);
        ApptainerMounts.addTo(variables, Path.of("/workers", name), List.of(Path.of("/tools")));
        return variables;
    }

    @Test
    void namesTheWorkersFoldersBeforeTheUsers() {
        assertThat(worker("1", OF_USER).get(VARIABLE).lines())
                .containsExactly(
                        "dst=/workers/1,src=/run/short,type=bind",
                        "\"dst=/saves/a,\"\"b\"\"\",\"src=/saves/a,\"\"b\"\"\",type=bind",
                        "dst=/outputs/1,src=/outputs/1,type=bind",
                        "dst=/run/short/tmp,src=/run/short/tmp,type=bind",
                        "dst=/tools,src=/tools,type=bind",
                        OF_USER);
    }

    @Test
    void neitherAJobNorAStepInheritsAnotherWorkersFolders() {
        Map<String, String> first = worker("1", OF_USER);
        String expected = worker("2", OF_USER).get(VARIABLE);

        assertThat(worker("2", first.get(VARIABLE))).containsEntry(VARIABLE, expected);
        ApptainerMounts.addToStep(first, worker("2", ""));
        assertThat(first).containsEntry(VARIABLE, expected);
    }
}
