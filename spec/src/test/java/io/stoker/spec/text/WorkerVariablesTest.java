package io.stoker.spec.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.spec.document.Format;
import io.stoker.spec.jobfile.JobFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerVariablesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    gpus: 2, env: {CUDA_VISIBLE_DEVICES: '1,0'} |
                    env: {CUDA_VISIBLE_DEVICES: ''} |
                    gpus: 1, env: {CUDA_VISIBLE_DEVICES: -1} |
                    gpus: 2, env: {CUDA_VISIBLE_DEVICES: 2} | indexes below 2, found 2
                    gpus: 1, env: {ROCR_VISIBLE_DEVICES: GPU-a} | indexes below 1, found GPU-a
                    env: {CUDA_VISIBLE_DEVICES: 0} | it has no GPU
                    gpus: 1, matrix: {CUDA_VISIBLE_DEVICES: [0, 1]} | indexes below 1, found 1
                    env: {MASTER_ADDR: localhost, RANK: 0, WORLD_SIZE: 1} |
                    workers: 2, env: {MASTER_ADDR: localhost} | MASTER_ADDR is the node
                    elastic: {min: 1, max: 2}, workers: 1, env: {NODE_RANK: 0} | NODE_RANK would be the same
                    workers: 2, env: {NODE_RANK: $STOKER_RANK} |
                    workers: 2, launcher: batch, env: {MASTER_ADDR: n1} |
                    workers: 2, gpus: 4, env: {WORLD_SIZE: 8} |
                    workers: 2, gpus: 4, env: {WORLD_SIZE: 1} | which is 8, found 1
                    launcher: ranks, gpus: 4, env: {WORLD_SIZE: 1} | which is 4, found 1
                    """)
    void refusesWhatWouldMisleadAWorker(String keys, String refusal) {
        var file =
                (JobFile.Accepted)
                        JobFile.parse(
                                "{run: work, " + keys + "}",
                                Format.YAML,
                                new JobFile.Defaults(0, "ana"));

        if (refusal == null) {
            assertThat(WorkerVariables.refusal(file.spec())).isEmpty();
        } else {
            assertThat(WorkerVariables.refusal(file.spec())).get().asString().contains(refusal);
        }
    }
}
