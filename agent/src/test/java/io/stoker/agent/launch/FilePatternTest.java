package io.stoker.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Fields in the names of output files.
class FilePatternTest {

    @ParameterizedTest
    @CsvSource({
        "%A_%a_%2t.txt, 6_14_03.txt",
        "%j %J %4J %s, 7 7.2 0007.2 2",
        "%b-%r-%5N-100%%-%q-%, 4-0-n1-100%-%q-%",
        "%99j, 0000000007",
        "a\\%j, a%j"
    })
    void fillsFieldsAsSlurmDoes(String pattern, String name) {
        Map<String, String> task =
                Map.of(
                        "SLURM_JOB_ID",
                        "7",
                        "SLURM_ARRAY_JOB_ID",
                        "6",
                        "SLURM_ARRAY_TASK_ID",
                        "14",
                        "SLURM_STEP_ID",
                        "2",
                        "SLURM_PROCID",
                        "3",
                        "SLURMD_NODENAME",
                        "n1");

        assertThat(FilePattern.fill(pattern, task)).isEqualTo(name);
    }

    @Test
    void aScriptIsNoStepAndNoTaskOfAnArray() {
        assertThat(FilePattern.fill("%J.%s.%A.%a", Map.of("SLURM_JOB_ID", "7")))
                .isEqualTo("7.batch.7.4294967294");
    }

    @ParameterizedTest
    @CsvSource({"org/model, org_model", "../../up, .._.._up", "..,__", "$1 %j\\, $1 %j\\"})
    void aNameStaysOnePartOfThePath(String name, String part) {
        assertThat(FilePattern.fill("logs/%x/out", Map.of("SLURM_JOB_NAME", name)))
                .isEqualTo("logs/" + part + "/out");
    }
}
