package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A sweep with `search`, from its file to the step that reads its best task.
class SearchIT {

    /// Weak trials would sleep for minutes. The last value comes just before the exit.
    private static final String WORKFLOW =
            """
            name: flow
            jobs:
              tune:
                gpus: 0
                cpus: 0.1
                matrix: {X: [1, 2, 8, 9]}
                search: {metric: loss, goal: min}
                result: model
                run: |
                  echo "step 1/10 loss=$X.5"
                  if [ "$X" -gt 2 ]; then sleep 300; fi
                  echo "model $X" > "$STOKER_OUTPUT_DIR/model"
                  echo "step 10/10 loss=0.$((9 - X))"
              next:
                gpus: 0
                cpus: 0.1
                needs: {tune: best}
                run: echo "X=$STOKER_BEST_X $(cat "$STOKER_INPUT_DIR/model")"
            """;

    @Test
    void weakTrialsStopAndTheNextStepGetsTheBest(@TempDir Path folder) throws Exception {
        LiveProcess cluster =
                LiveProcess.start("up", folder, "--data-dir", "" + folder.resolve("data"));
        try {
            Path file = Files.writeString(folder.resolve("flow.yaml"), WORKFLOW);
            Shell shell = cluster.shell();

            Shell.Ran ran = shell.run("submit", "--wait", file.toString());

            assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
            assertThat(shell.run("logs", "next").out()).contains("X=2 model 2");
            assertThat(shell.run("tasks", "tune").out())
                    .containsPattern("COMPLETED +best +0 +2 .* 0.7")
                    .containsPattern("STOPPED .* 9 ");
            assertThat(shell.run("job", "tune").out())
                    .contains("4, 2 succeeded, 2 stopped", ", loss 0.7, X=2");
            assertThat(shell.run("results").out()).contains("model");
        } finally {
            cluster.stop();
        }
    }
}
