package io.stoker.rules.fuzz;

import static io.stoker.rules.fuzz.DecodersFuzzTest.INPUTS;
import static io.stoker.rules.fuzz.DecodersFuzzTest.files;
import static io.stoker.rules.fuzz.DecodersFuzzTest.holds;
import static io.stoker.rules.fuzz.DecodersFuzzTest.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.checkpoints.SavedReaders;
import io.stoker.agent.slurm.AskReaders;
import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.experiment.ExperimentReaders;
import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.testing.Seeded;
import io.stoker.trust.Holder;
import io.stoker.trust.Invitations;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// As [DecodersFuzzTest], for small files that one program leaves for another, and experiments.
@Seeded
@Timeout(300)
class FilesFuzzTest {

    @TempDir Path directory;

    @Test
    void commandsOfBatchScripts() {
        holds(
                texts("srun\0-n\0" + "4\0hostname\0", "A=b\0PATH=/bin\0", "/home/ana\n"),
                INPUTS / 4,
                Trial.bytes("words", bytes -> AskReaders.ask(directory, bytes), Misuse.class),
                Trial.bytes("place", bytes -> AskReaders.place(directory, bytes), Misuse.class));
    }

    /// Whatever this reader throws keeps an agent from starting.
    @Test
    void checkpointsThatWaitForTheStore() {
        holds(
                texts("7 3 0 120 0 1\n/work/step-120\n"),
                INPUTS / 2,
                Trial.bytes("saved checkpoint", bytes -> SavedReaders.left(directory, bytes)));
    }

    @Test
    void invitations() throws IOException {
        var invitations = new Invitations(directory, InstantSource.fixed(Instant.EPOCH));
        byte[] secret = invitations.invite(Holder.Kind.NODE, Optional.of("n1"), Duration.ofDays(1));
        Path file;
        try (Stream<Path> all = Files.list(directory)) {
            file = all.findAny().orElseThrow();
        }
        holds(
                List.of(Files.readAllBytes(file)),
                INPUTS / 2,
                Trial.bytes(
                        "invitation",
                        bytes -> {
                            Files.write(file, bytes);
                            return invitations.find(secret);
                        },
                        IOException.class,
                        UntrustedException.class));
    }

    @Test
    void experiments() {
        var experiments = new Experiments(new TraceFolder(Optional.empty(), directory));
        List<byte[]> all = files("examples/experiments", ".yaml");
        holds(all, INPUTS, Trial.text("tree", ExperimentReaders::tree, ExperimentException.class));
        // Reading makes every node, which takes too long for a large cluster.
        Pattern large = Pattern.compile("nodes: \\d{3}");
        holds(
                all.stream().filter(one -> !large.matcher(new String(one, UTF_8)).find()).toList(),
                INPUTS,
                Trial.text(
                        "experiment",
                        text -> experiments.parse("file", text, "name", directory, Map.of()),
                        ExperimentException.class));
    }

    @Test
    void aliasesDoNotBlowAnExperimentUp() {
        StringBuilder text = new StringBuilder("a0: &a0 [x, x]\n");
        for (int level = 1; level < 19; level++) {
            text.append("a%1$d: &a%1$d [*a%2$d, *a%2$d]\n".formatted(level, level - 1));
        }

        assertThatThrownBy(() -> ExperimentReaders.tree(text.toString()))
                .isInstanceOf(ExperimentException.class)
                .hasMessageContaining("aliases");
    }
}
