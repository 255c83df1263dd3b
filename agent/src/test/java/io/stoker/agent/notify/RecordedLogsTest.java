package io.stoker.agent.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads whole logs of the tested frameworks, which `printed/record.sh` records. Each has 12 steps.
final class RecordedLogsTest {
    private static final int BYTES_PER_LOOK = 97;

    private final List<Said.Progress> steps = new ArrayList<>();
    private final List<Said.Scalar> scalars = new ArrayList<>();

    @TempDir private Path directory;

    /// The log grows while it is read, by pieces that end anywhere in a line.
    private void read(String name) throws IOException {
        byte[] whole = Files.readAllBytes(Path.of("src/test/resources/printed", name + ".txt"));
        Path log = Files.createFile(directory.resolve("log"));
        var reader = new PrintedProgress(log, "");
        for (int from = 0; from < whole.length; from += BYTES_PER_LOOK) {
            int to = Math.min(whole.length, from + BYTES_PER_LOOK);
            Files.write(log, Arrays.copyOfRange(whole, from, to), StandardOpenOption.APPEND);
            if (to == whole.length) {
                reader.end();
            }
            for (Said said : reader.news(1_000L * to)) {
                if (said instanceof Said.Scalar scalar) {
                    scalars.add(scalar);
                } else {
                    steps.add((Said.Progress) said);
                }
            }
        }
    }

    private List<Said.Scalar> named(String name) {
        return scalars.stream().filter(one -> one.name().equals(name)).toList();
    }

    private double[] values(String name) {
        return named(name).stream().mapToDouble(Said.Scalar::value).toArray();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "transformers-4",
                "transformers-5",
                "deepspeed",
                "transformers-4-lines",
                "transformers-5-lines"
            })
    void readsTheTrainersMetrics(String name) throws IOException {
        read(name);

        assertThat(values("loss"))
                .containsExactly(
                        new double[] {2.442, 2.425, 2.426, 2.385, 2.379, 2.392}, within(0.004));
        assertThat(values("eval_loss")).containsExactly(new double[] {2.445, 2.453}, within(0.001));
        assertThat(values("eval_accuracy"))
                .containsExactly(new double[] {0.083, 0.104}, within(0.001));
        assertThat(values("learning_rate")).hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(strings = {"transformers-4", "transformers-5", "deepspeed"})
    void onlyTheTrainersOwnBarCounts(String name) throws IOException {
        read(name);

        assertThat(steps).extracting(Said.Progress::of).containsOnly(12L);
        assertThat(steps)
                .extracting(Said.Progress::step)
                .isSorted()
                .startsWith(0L, 1L)
                .endsWith(12L);
        assertThat(named("loss"))
                .extracting(Said.Scalar::step)
                .containsExactly(2L, 4L, 6L, 8L, 10L, 12L);
        assertThat(named("eval_loss")).extracting(Said.Scalar::step).containsExactly(6L, 12L);
        assertThat(named("steps_per_second")).allMatch(one -> one.value() < 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"transformers-4-lines", "transformers-5-lines"})
    void aTrainerWithoutItsBarHasNoSteps(String name) throws IOException {
        read(name);

        assertThat(steps).isEmpty();
        assertThat(values("test_loss")).containsExactly(new double[] {2.442}, within(0.001));
    }

    @Test
    void countsLightningsStepsOverAllEpochs() throws IOException {
        read("lightning-tqdm");

        assertThat(steps).extracting(Said.Progress::step).isSorted().startsWith(1L).endsWith(12L);
        assertThat(steps).extracting(Said.Progress::of).containsOnly(0L);
        assertThat(Arrays.stream(values("loss")).distinct())
                .containsExactly(12., 11., 10., 9., 8., 7., 6., 5., 4., 3., 2., 1.);
        assertThat(Arrays.stream(values("val_loss")).distinct()).containsExactly(109., 105., 101.);
        assertThat(scalars)
                .extracting(Said.Scalar::name)
                .containsOnly("loss", "train_loss", "val_loss", "test_loss", "steps_per_second");
    }

    @Test
    void readsTheOnlyBarThatRichWritesToAFile() throws IOException {
        read("lightning-rich");

        assertThat(steps).containsExactly(new Said.Progress(12, 12));
        assertThat(values("loss")).containsExactly(1);
        assertThat(values("val_loss")).containsExactly(101);
        assertThat(values("test_loss")).containsExactly(200);
    }
}
