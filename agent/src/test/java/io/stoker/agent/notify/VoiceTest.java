package io.stoker.agent.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.CheckpointReport.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What is heard of one worker's files, and what of it is believed.
class VoiceTest {
    private static final WorkerKey WORKER = new WorkerKey(7, 3, 0);
    private static final long NOW = System.currentTimeMillis();

    @TempDir Path directory;

    private final List<String> log = new ArrayList<>();
    private final ProgressBoard board = new ProgressBoard(_ -> {});
    private Path checkpoints;
    private Places places;
    private Voice voice;

    @BeforeEach
    void startAWorker() throws IOException {
        checkpoints = Files.createDirectory(directory.resolve("checkpoints"));
        Path work = Files.createDirectory(directory.resolve("work"));
        places =
                new Places(
                        directory.resolve("notify"),
                        directory.resolve("progress"),
                        work,
                        checkpoints,
                        real -> real.startsWith(checkpoints) || real.startsWith(work),
                        FileTime.fromMillis(NOW - 60_000),
                        log::add,
                        directory.resolve("stdout.log"),
                        "",
                        "",
                        UserFiles.AGENT,
                        Optional.empty());
        voice = new Voice(WORKER, places, board, 0, 0);
    }

    private void say(String text) throws IOException {
        Files.writeString(
                places.notifications(), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private CheckpointReport told(String line) throws IOException {
        say(line + "\n");
        return voice.listen(NOW).checkpoints().getFirst();
    }

    @Test
    void aFloodOfMetricsHidesNeitherACheckpointNorTheLastStep() throws IOException {
        Path saved = Files.writeString(checkpoints.resolve("a.pt"), "12345");
        String metrics = "scalar norm 0.5 --step 1\n".repeat(200_000);
        say("progress --step 1\n" + metrics + "checkpoint --step 1 --path " + saved + "\n");
        say("progress --step 2\n" + metrics + "scalar norm 0.25 --step 2\n");

        Voice.Turn turn = voice.listen(NOW);

        assertThat(turn.checkpoints()).extracting(CheckpointReport::step).containsExactly(1L);
        ProgressBoard.Newest newest = board.take().getFirst();
        assertThat(newest.step()).isEqualTo(2);
        assertThat(newest.scalars()).endsWith(new Said.Scalar("norm", 0.25, 2));
    }

    @Test
    void believesACheckpointThatIsThere() throws IOException {
        Files.writeString(checkpoints.resolve("a.pt"), "12345");

        CheckpointReport report =
                told("checkpoint --step 9 --path " + checkpoints.resolve("a.pt") + " --bytes 5");

        assertThat(report.outcome()).isEqualTo(Outcome.SAVED);
        assertThat(report.step()).isEqualTo(9);
        assertThat(report.bytes()).isEqualTo(5);
    }

    @Test
    void addsUpTheFilesOfADirectoryBelowTheWorkingDirectory() throws IOException {
        Path inner = Files.createDirectories(directory.resolve("work/step-9/inner"));
        Files.writeString(inner.resolve("a"), "123");
        Files.writeString(inner.resolveSibling("b"), "45");

        CheckpointReport report = told("checkpoint --step 9 --path step-9");

        assertThat(report.path()).isEqualTo(directory.resolve("work/step-9").toString());
        assertThat(report.bytes()).isEqualTo(5);
    }

    @Test
    void doesNotBelieveACheckpointThatIsMissingShortEmptyOrElsewhere() throws IOException {
        Files.writeString(checkpoints.resolve("short"), "1");
        Files.createFile(checkpoints.resolve("empty"));
        Path elsewhere = Files.writeString(directory.resolve("elsewhere"), "secret");
        Files.createSymbolicLink(checkpoints.resolve("link"), elsewhere);

        assertThat(told("checkpoint --path " + checkpoints + "/none").message())
                .contains("there is nothing at");
        assertThat(told("checkpoint --bytes 9 --path " + checkpoints + "/short").message())
                .contains("has 1 bytes, not the 9");
        assertThat(told("checkpoint --path " + checkpoints + "/empty").message())
                .contains("is empty");
        for (String path : List.of(elsewhere.toString(), checkpoints + "/link", "../elsewhere")) {
            assertThat(told("checkpoint --path " + path).message())
                    .contains("outside the job's directories");
        }
        assertThat(log).hasSize(6).allMatch(line -> line.contains("does not count"));
    }

    @Test
    void saysHowLongAgoACheckpointWasTold() throws IOException {
        Files.writeString(checkpoints.resolve("a.pt"), "12345");
        say("checkpoint --path " + checkpoints.resolve("a.pt") + "\n");
        Files.setLastModifiedTime(places.notifications(), FileTime.fromMillis(NOW - 150));

        assertThat(voice.listen(NOW).checkpoints())
                .extracting(CheckpointReport::agoMillis)
                .containsExactly(150L);
    }

    @Test
    void saysHowLongAgoAFrameworkNamedACheckpoint() throws IOException {
        Files.writeString(checkpoints.resolve("global_step9"), "12345");
        Path marker = Files.writeString(checkpoints.resolve("latest"), "global_step9");
        Files.setLastModifiedTime(marker, FileTime.fromMillis(NOW - 150));

        assertThat(voice.listen(NOW).checkpoints())
                .extracting(CheckpointReport::agoMillis)
                .containsExactly(150L);
    }

    @Test
    void readsEachLineOnceAndAHalfWrittenOneWhenItIsWhole() throws IOException {
        say("checkpoint refused --reason one\ncheckpoint refused --rea");
        Voice.Turn first = voice.listen(NOW);
        Voice.Turn nothing = voice.listen(NOW);
        say("son two\n");
        Voice next = new Voice(WORKER, places, board, first.readTo(), 0);
        Voice.Turn second = next.listen(NOW);

        assertThat(first.checkpoints())
                .extracting(CheckpointReport::message)
                .containsExactly("one");
        assertThat(nothing.moved()).isFalse();
        assertThat(second.checkpoints())
                .extracting(CheckpointReport::message)
                .containsExactly("two");
    }

    @Test
    void explainsWhatItDoesNotUnderstandAndGoesOn() throws IOException {
        say("nonsense\n".repeat(25) + "checkpoint refused --reason late\n");

        Voice.Turn turn = voice.listen(NOW);
        voice.end();

        assertThat(turn.checkpoints()).hasSize(1);
        assertThat(log).hasSize(12);
        assertThat(log.getFirst()).contains("found 'nonsense'");
        assertThat(log.getLast()).contains("25 notifications were not understood");
    }

    @Test
    void isNotHeldUpByALineWithoutEnd() throws IOException {
        say("x".repeat(3 * Voice.MOST_BYTES) + "\ncheckpoint refused --reason late\n");
        List<CheckpointReport> heard = new ArrayList<>();
        boolean more = true;
        while (more) {
            Voice.Turn turn = voice.listen(NOW);
            heard.addAll(turn.checkpoints());
            more = turn.more();
        }

        assertThat(heard).hasSize(1);
    }

    @Test
    void readsTheProgressFileEachTimeItChanges() throws IOException {
        Files.writeString(checkpoints.resolve("m.pt"), "12345");
        Files.writeString(
                places.progress(),
                "{\"step\":12,\"of\":50,\"loss\":2.5,\"checkpointStep\":10,\"checkpointPath\":\"m.pt\"}");

        Voice.Turn first = voice.listen(NOW);
        Voice.Turn same = voice.listen(NOW);

        assertThat(first.checkpoints()).extracting(CheckpointReport::step).containsExactly(10L);
        assertThat(same.checkpoints()).isEmpty();
        assertThat(board.take())
                .containsExactly(
                        new ProgressBoard.Newest(
                                WORKER, 12, 50, List.of(new Said.Scalar("loss", 2.5, 12))));
    }

    @Test
    void hearsFrameworksThatNameTheirNewestCheckpointInAFile() throws IOException {
        Files.writeString(checkpoints.resolve("latest"), "left by an earlier attempt 3");
        Files.setLastModifiedTime(
                checkpoints.resolve("latest"), FileTime.fromMillis(NOW - 3_600_000));
        assertThat(voice.listen(NOW).checkpoints()).isEmpty();
        Files.writeString(
                Files.createDirectory(checkpoints.resolve("global_step12")).resolve("m"), "123");
        Files.writeString(
                Files.createDirectory(checkpoints.resolve("iter_0000040")).resolve("m"), "12345");

        Files.writeString(checkpoints.resolve("latest"), "global_step12");
        List<CheckpointReport> deepSpeed = voice.listen(NOW).checkpoints();
        Files.writeString(checkpoints.resolve("latest_checkpointed_iteration.txt"), "40\n");
        List<CheckpointReport> megatron = voice.listen(NOW).checkpoints();

        assertThat(deepSpeed)
                .extracting(CheckpointReport::step, CheckpointReport::bytes)
                .containsExactly(tuple(12L, 3L));
        assertThat(megatron)
                .extracting(CheckpointReport::step, CheckpointReport::bytes)
                .containsExactly(tuple(40L, 5L));
        assertThat(voice.listen(NOW).checkpoints()).isEmpty();
    }

    @Test
    void tellsNothingOfAFileThatALinkLeadsTo() throws IOException {
        Path elsewhere = Files.writeString(directory.resolve("elsewhere"), "secret 42");
        Files.createSymbolicLink(checkpoints.resolve("latest"), elsewhere);

        assertThat(voice.listen(NOW).checkpoints()).isEmpty();
        assertThat(log).isEmpty();
    }

    @Test
    void handsProgressOverOnceUnlessTheControllerMayHaveForgottenIt() throws IOException {
        say("progress --step 1 --loss 3\nprogress --step 2\n");
        voice.listen(NOW);

        List<ProgressBoard.Newest> first = board.take();
        List<ProgressBoard.Newest> nothing = board.take();
        board.repeat();

        assertThat(first)
                .containsExactly(
                        new ProgressBoard.Newest(
                                WORKER, 2, 0, List.of(new Said.Scalar("loss", 3, 1))));
        assertThat(nothing).isEmpty();
        assertThat(board.take()).isEqualTo(first);
    }

    @Test
    void handsOverTheExtremesBetweenTwoHeartbeats() throws IOException {
        int step = 0;
        for (int loss : List.of(3, 90, 4, 1, 5, 2)) {
            say("progress --step %d --loss %d\n".formatted(++step, loss));
        }
        voice.listen(NOW);

        assertThat(board.take().getFirst().scalars())
                .containsExactly(
                        new Said.Scalar("loss", 90, 2),
                        new Said.Scalar("loss", 1, 4),
                        new Said.Scalar("loss", 2, 6));
    }

    @Test
    void keepsATotalUntilTheStepsPassIt() throws IOException {
        say("progress --step 1 --of 4\nprogress --step 4\n");
        voice.listen(NOW);
        assertThat(board.take().getFirst().of()).isEqualTo(4);

        say("progress --step 5\n");
        voice.listen(NOW);
        assertThat(board.take().getFirst().of()).isZero();
    }

    @Test
    void passesOnTheNewestOfAFlood() throws IOException {
        Files.writeString(checkpoints.resolve("a.pt"), "12345");
        say(
                "checkpoint --step 9 --path "
                        + checkpoints.resolve("a.pt")
                        + "\n"
                        + "checkpoint refused\n".repeat(3_000));

        assertThat(voice.listen(NOW).checkpoints())
                .extracting(CheckpointReport::outcome)
                .containsExactly(Outcome.SAVED, Outcome.REFUSED);
    }

    @Test
    void aSuccessorOfRankZeroReadsMarkersAndItsJoinOutlivesTheAgent() throws IOException {
        var successor = new WorkerKey(7, 3, 5);
        var own =
                new Places(
                        places.notifications(),
                        places.progress(),
                        directory,
                        checkpoints,
                        places.writable(),
                        places.startedAt(),
                        log::add,
                        places.printed(),
                        "",
                        "",
                        UserFiles.AGENT,
                        Optional.of(0));
        Files.writeString(checkpoints.resolve("step7"), "x");
        Files.writeString(checkpoints.resolve("latest"), "step7");
        say("joined\n");

        Voice.Turn turn = new Voice(successor, own, board, 0, 0).listen(NOW);
        var next = new ProgressBoard(_ -> {});
        new Voice(successor, own, next, turn.readTo(), 0).listen(NOW);

        assertThat(turn.checkpoints()).hasSize(1);
        assertThat(next.joined()).containsExactly(successor).isEqualTo(board.joined());
    }
}
