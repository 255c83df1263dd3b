package io.stoker.agent.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.Trees;
import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.disk.ChangedMeanwhileException;
import io.stoker.agent.store.disk.Opening;
import io.stoker.agent.store.disk.OwnedFiles;
import io.stoker.protocol.proto.CheckpointManifest;
import io.stoker.protocol.proto.FileStamp;
import io.stoker.testing.FileDamage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointStoreTest {
    private static final int MIB = 1 << 20;

    @TempDir Path directory;

    private final Random random = new Random(11);
    private Duration later = Duration.ZERO;
    private Path checkpoints;

    @BeforeEach
    void makeCheckpointDirectory() throws IOException {
        checkpoints = Files.createDirectory(directory.resolve("checkpoints"));
    }

    private CheckpointStore store(StoreSettings settings) throws IOException {
        return CheckpointStore.open(
                directory.resolve("store"), settings, Thread::new, () -> Instant.now().plus(later));
    }

    private CheckpointStore store() throws IOException {
        return store(StoreSettings.DEFAULT);
    }

    /// @param offset 0 for the files of who runs this test
    private Opening owned(int offset) throws IOException {
        return new OwnedFiles(
                (int) Files.getAttribute(directory, "unix:uid") + offset, UserFiles.AGENT);
    }

    private static Origin step(long step) {
        return Origin.whole(7, 1, 0, step);
    }

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private Taken save(CheckpointStore store, long step, byte[] bytes) throws IOException {
        String name = "step-" + step;
        return store.take(step(step), Files.write(checkpoints.resolve(name), bytes), name);
    }

    @Test
    void givesBackAFileThatIsGone() throws IOException {
        CheckpointStore store = store();
        byte[] bytes = noise(3 * MIB);
        Kept kept = save(store, 100, bytes).kept();
        Files.delete(checkpoints.resolve("step-100"));

        Path restored = store().restore(List.of(kept.id()), checkpoints);

        assertThat(restored).isEqualTo(checkpoints.resolve("step-100")).hasBinaryContent(bytes);
        assertThat(Files.list(checkpoints)).containsExactly(restored);
    }

    @Test
    void givesBackADirectoryWithEverythingInIt() throws IOException {
        Path saved = Files.createDirectories(checkpoints.resolve("run/step-5/shards")).getParent();
        Files.write(saved.resolve("shards/0.bin"), noise(100_000));
        Files.write(saved.resolve("shards/empty"), new byte[0]);
        Files.setPosixFilePermissions(
                saved.resolve("shards/0.bin"), PosixFilePermissions.fromString("rw-r-----"));
        Files.createSymbolicLink(saved.resolve("first"), Path.of("shards/0.bin"));
        Files.createDirectory(saved.resolve("nothing"));
        List<Survey.Found> before = withoutStamps(Survey.of(saved));

        CheckpointStore store = store();
        Kept kept = store.take(step(5), saved, "run/step-5").kept();
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Path restored = store.restore(List.of(kept.id()), elsewhere);

        assertThat(restored).isEqualTo(elsewhere.resolve("run/step-5"));
        assertThat(withoutStamps(Survey.of(restored))).isEqualTo(before);
        assertThat(Files.mismatch(restored.resolve("first"), saved.resolve("first"))).isEqualTo(-1);
    }

    private static List<Survey.Found> withoutStamps(Survey survey) {
        return survey.found().stream()
                .map(one ->
                        one.kind() instanceof Survey.Kind.Plain(long size, var _)
                                ? new Survey.Found(
                                        one.path(),
                                        one.mode(),
                                        new Survey.Kind.Plain(size, FileStamp.getDefaultInstance()))
                                : one)
                .toList();
    }

    @Test
    void writesOnlyWhatChanged() throws IOException {
        CheckpointStore store = store();
        byte[] bytes = noise(8 * MIB);
        Taken first = save(store, 1, bytes);
        System.arraycopy(noise(100_000), 0, bytes, 5 * MIB, 100_000);
        Taken sparse = save(store, 2, bytes);
        Taken same = save(store, 3, bytes);

        assertThat(first.writtenBytes()).isBetween(8L * MIB, 8L * MIB * 102 / 100);
        assertThat(sparse.writtenBytes()).isBetween(100_000L, 600_000L);
        assertThat(same.newBytes()).isZero();
        assertThat(same.writtenBytes()).isLessThan(8L * MIB / 300);
        assertThat(store.traffic().read()).isEqualTo(24L * MIB);
        long written = first.writtenBytes() + sparse.writtenBytes() + same.writtenBytes();
        assertThat(store.usedBytes())
                .as("whole blocks")
                .isBetween(written + 1, written + 5 * 4_096);
    }

    @Test
    void aSparseCheckpointAfterDenseOnesWritesLittleThoughItsBytesHaveMoved() throws IOException {
        CheckpointStore store = store();
        save(store, 1, noise(16 * MIB));
        byte[] dense = noise(16 * MIB);
        save(store, 2, dense);
        byte[] moved = new byte[dense.length + 24];
        System.arraycopy(dense, 0, moved, 24, dense.length);
        for (int row = 50; row < 4_096; row += 100) {
            System.arraycopy(noise(4_096), 0, moved, row * 4_096, 4_096);
        }

        Taken sparse = save(store, 3, moved);

        assertThat(sparse.writtenBytes()).isLessThan(moved.length / 10);
        Files.delete(checkpoints.resolve("step-3"));
        assertThat(store().restore(List.of(sparse.kept().id()), checkpoints))
                .hasBinaryContent(moved);
    }

    @Test
    void filesThatWereNotTouchedAreNotEvenRead() throws IOException {
        Path saved = Files.createDirectory(checkpoints.resolve("all"));
        Files.write(saved.resolve("frozen"), noise(MIB));
        Files.write(saved.resolve("trained"), noise(MIB));
        CheckpointStore store = store();
        store.take(step(1), saved, "all");
        byte[] trained = noise(MIB);
        Files.write(saved.resolve("trained"), trained);

        Taken second = store.take(step(2), saved, "all");

        assertThat(second.readBytes()).isEqualTo(MIB);
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Path restored = store.restore(List.of(second.kept().id()), elsewhere);
        assertThat(restored.resolve("trained")).hasBinaryContent(trained);
        assertThat(Files.mismatch(restored.resolve("frozen"), saved.resolve("frozen")))
                .isEqualTo(-1);
    }

    @Test
    void severalThreadsMakeTheSameOfALongFile() throws IOException {
        StoreSettings settings =
                new StoreSettings(ChunkSizes.DEFAULT, 1, 3, MIB, Retention.DEFAULT);
        byte[] bytes = noise(3 * MIB + 17);

        CheckpointStore store = store(settings);
        Kept kept = save(store, 1, bytes).kept();
        Files.delete(checkpoints.resolve("step-1"));

        assertThat(store.restore(List.of(kept.id()), checkpoints)).hasBinaryContent(bytes);
    }

    @Test
    void leavesACheckpointAloneThatStillLiesThere() throws IOException {
        CheckpointStore store = store();
        Kept kept = save(store, 1, noise(MIB)).kept();
        Object inode = Files.getAttribute(checkpoints.resolve("step-1"), "unix:ino");

        Path restored = store.restore(List.of(kept.id()), checkpoints);

        assertThat(Files.getAttribute(restored, "unix:ino")).isEqualTo(inode);
        assertThat(store.traffic().restored()).isZero();
    }

    @Test
    void replacesWhatALaterAttemptLeftHalfWritten() throws IOException {
        CheckpointStore store = store();
        byte[] bytes = noise(MIB);
        Kept kept = save(store, 1, bytes).kept();
        Files.write(checkpoints.resolve("step-1"), noise(10));

        assertThat(store.restore(List.of(kept.id()), checkpoints)).hasBinaryContent(bytes);
    }

    @Test
    void refusesACheckpointThatChangesWhileItIsRead() throws IOException {
        Path saved = Files.write(checkpoints.resolve("latest"), noise(MIB));
        CheckpointStore store =
                CheckpointStore.open(
                        directory.resolve("store"),
                        StoreSettings.DEFAULT,
                        task -> new Thread(() -> writeThenRun(saved, task)),
                        Instant::now);

        assertThatThrownBy(() -> store.take(step(1), saved, "latest"))
                .isInstanceOf(ChangedMeanwhileException.class)
                .hasMessageContaining("save each checkpoint under a name of its own");
        assertThat(store.kept(7)).isEmpty();
        assertThat(directory.resolve("store")).isEmptyDirectory();
        assertThat(store.usedBytes()).isZero();
    }

    private void writeThenRun(Path file, Runnable task) {
        try {
            Files.write(file, noise(MIB));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        task.run();
    }

    @Test
    void damagedChunkIsNoticedAndWrittenAnewWithTheNextCheckpoint() throws IOException {
        CheckpointStore store = store();
        byte[] bytes = noise(MIB);
        Kept first = save(store, 1, bytes).kept();
        damage(".pack", 500_000);
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));

        assertThatThrownBy(() -> store.restore(List.of(first.id()), elsewhere))
                .isInstanceOf(MissingChunkException.class)
                .hasMessageContaining("lost or damaged on this node");
        assertThat(elsewhere.resolve("step-1")).doesNotExist();

        Taken second = save(store, 2, bytes);
        assertThat(second.newBytes()).isBetween(1L, (long) ChunkSizes.DEFAULT.most());
        assertThat(store.restore(List.of(second.kept().id()), elsewhere)).hasBinaryContent(bytes);
        assertThat(store.restore(List.of(first.id()), elsewhere)).hasBinaryContent(bytes);
    }

    @Test
    void noDamagedFileGivesAWrongCheckpoint() throws IOException {
        Path store = directory.resolve("store");
        save(store(), 1, noise(100_000));
        Path older = FileDamage.copy(store, directory.resolve("older"));
        byte[] bytes = noise(100_000);
        Kept kept = save(store(), 2, bytes).kept();
        Path intact = FileDamage.copy(store, directory.resolve("intact"));
        List<Path> names;
        try (Stream<Path> files = Files.walk(intact)) {
            names = files.filter(Files::isRegularFile).map(intact::relativize).sorted().toList();
        }
        for (Path name : names) {
            for (FileDamage damage : FileDamage.values()) {
                Trees.delete(store);
                FileDamage.copy(intact, store);
                damage.apply(store.resolve(name), older.resolve(name), random);
                CheckpointStore opened = store();
                Path target = Files.createTempDirectory(directory, "target");
                try {
                    assertThat(opened.restore(List.of(kept.id()), target)).hasBinaryContent(bytes);
                } catch (MissingChunkException refused) {
                    assertThat(target.resolve("step-2")).doesNotExist();
                }
            }
        }
    }

    @Test
    void damagedManifestIsNotOffered() throws IOException {
        Kept kept = save(store(), 1, noise(MIB)).kept();
        damage(".manifest", 100);

        assertThat(store().find(kept.id())).isEmpty();
    }

    @Test
    void damagedManifestCountsAsMissingAndDoesNotKeepTheNextCheckpointOut() throws IOException {
        CheckpointStore store = store();
        Kept first = save(store, 1, noise(MIB)).kept();
        damage(".manifest", 100);
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));

        assertThatThrownBy(() -> store.restore(List.of(first.id()), elsewhere))
                .isInstanceOf(MissingChunkException.class);
        save(store, 2, noise(MIB));
        assertThat(store.kept(7)).hasSize(2);
    }

    private void damage(String suffix, long at) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("store/7"))) {
            Path file = files.filter(one -> one.toString().endsWith(suffix)).findAny().get();
            try (FileChannel channel =
                    FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                var one = java.nio.ByteBuffer.allocate(1);
                channel.read(one, at);
                one.put(0, (byte) ~one.get(0));
                channel.write(one.flip(), at);
            }
        }
    }

    @Test
    void keepsTheNewestTwoAndGivesBackTheRoomOfOthers() throws IOException {
        CheckpointStore store = store();
        byte[] bytes = noise(4 * MIB);
        for (int step = 1; step <= 6; step++) {
            System.arraycopy(noise(MIB), 0, bytes, step % 4 * MIB, MIB);
            save(store, step, bytes);
            store.tidy();
        }

        assertThat(store.kept(7)).extracting(one -> one.origin().step()).containsExactly(5L, 6L);
        assertThat(store.usedBytes()).isLessThan(6L * MIB);
        assertThat(store().usedBytes()).isEqualTo(store.usedBytes());
        Files.delete(checkpoints.resolve("step-6"));
        assertThat(store().restore(List.of(store.kept(7).getLast().id()), checkpoints))
                .hasBinaryContent(bytes);
    }

    @Test
    void keepsAnUnfinishedJobForThreeDays() throws IOException {
        save(store(), 1, noise(MIB));
        store().jobOver(7, true);
        later = Duration.ofHours(71);
        CheckpointStore store = store();
        store.tidy();
        assertThat(store.endedJobs()).containsExactly(7L);
        assertThat(store.wanted()).isEmpty();

        later = Duration.ofHours(73);
        store.tidy();

        assertThat(store.kept(7)).isEmpty();
        assertThat(store.endedJobs()).isEmpty();
    }

    @Test
    void keepsAndListsAJobThatRunsAgainAlsoAfterARestart() throws IOException {
        save(store(), 1, noise(MIB));
        store().jobOver(7);
        store().jobReopened(7);
        later = Duration.ofDays(9);

        CheckpointStore store = store();
        store.tidy();

        assertThat(store.wanted()).hasSize(1);
        assertThat(store.endedJobs()).isEmpty();
    }

    @Test
    void forgetsAJobAnHourAfterItsEnd() throws IOException {
        save(store(), 1, noise(MIB));
        store().jobOver(7);
        later = Duration.ofMinutes(59);
        CheckpointStore store = store();
        store.tidy();
        assertThat(store.kept(7)).hasSize(1);

        later = Duration.ofMinutes(61);
        store.tidy();

        assertThat(store.kept(7)).isEmpty();
        assertThat(store.usedBytes()).isZero();
        assertThat(directory.resolve("store")).isEmptyDirectory();
    }

    @Test
    void makesRoomWithWhatANewerCheckpointReplacesAndElseRefuses() throws IOException {
        CheckpointStore store =
                store(StoreSettings.DEFAULT.withRetention(new Retention(9, 0, 5L * MIB)));
        save(store, 1, noise(2 * MIB));
        save(store, 2, noise(2 * MIB));
        save(store, 3, noise(2 * MIB));
        assertThat(store.kept(7)).extracting(one -> one.origin().step()).containsExactly(2L, 3L);

        assertThatThrownBy(() -> save(store, 4, noise(6 * MIB)))
                .isInstanceOf(StoreFullException.class)
                .hasMessageContaining("it may use 5 MiB of this node's disk");
        assertThat(store.kept(7)).extracting(one -> one.origin().step()).containsExactly(2L, 3L);
        assertThat(store().usedBytes()).isEqualTo(store.usedBytes()).isLessThan(5L * MIB);
    }

    @Test
    void makesRoomForWhatACheckpointTakesAndNotForItsHoles() throws IOException {
        CheckpointStore store =
                store(StoreSettings.DEFAULT.withRetention(new Retention(9, 0, 7L * MIB)));
        for (int step = 1; step <= 3; step++) {
            save(store, step, noise(2 * MIB));
        }

        save(store, 4, Arrays.copyOf(noise(2 * MIB), 12 * MIB));

        assertThat(store.kept(7))
                .extracting(one -> one.origin().step())
                .containsExactly(2L, 3L, 4L);
        assertThat(store.usedBytes()).isLessThan(7L * MIB);
    }

    @Test
    void refusesWhatLeadsOutOfTheCheckpoint() throws IOException {
        CheckpointStore store = store();
        Path saved = Files.createDirectory(checkpoints.resolve("all"));
        Files.createSymbolicLink(saved.resolve("password"), Path.of("/etc/passwd"));

        assertThatThrownBy(() -> store.take(step(1), saved, "all"))
                .hasMessageContaining("a link to /etc/passwd, which is not in the checkpoint");
        assertThatThrownBy(() -> store.take(step(1), checkpoints, "../../etc"))
                .hasMessageContaining("expected a path inside the checkpoint, found '../../etc'");
    }

    @Test
    void refusesAManifestWithAnEntryBelowALink() {
        CheckpointManifest.Builder content = CheckpointManifest.newBuilder();
        Stream.of("", "d", "d/e")
                .forEach(path -> content.addEntriesBuilder().setPath(path).setDirectory(true));
        content.addEntriesBuilder().setPath("d/e/l").setLink("../../d");
        content.addEntriesBuilder().setPath("m").setLink("d/e/l/../../y");
        content.addEntriesBuilder().setPath("m/f").setDirectory(true);
        Manifest hostile = Manifest.of(content.build());

        assertThatThrownBy(() -> Manifest.parse(hostile.id(), hostile.bytes()))
                .hasMessageContaining("'m/f' in no directory");
    }

    @Test
    void refusesHolesThatAreFarLargerThanTheStore() throws IOException {
        CheckpointStore store =
                store(StoreSettings.DEFAULT.withRetention(new Retention(9, 0, MIB)));
        Path holes = checkpoints.resolve("holes");
        try (RandomAccessFile file = new RandomAccessFile(holes.toFile(), "rw")) {
            file.setLength(64L * MIB);
        }

        assertThatThrownBy(() -> store.take(step(1), holes, "holes"))
                .hasMessageContaining("at most 2 MiB, found 64 MiB");
    }

    @Test
    void sizesOfHugeFilesDoNotAddUpToLittle() {
        Survey.Kind huge = new Survey.Kind.Plain(1L << 62, FileStamp.getDefaultInstance());

        assertThat(new Survey(Collections.nCopies(4, new Survey.Found("", 0, huge))).bytes())
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void doesNotWaitForAFileThatBecameAPipe() throws Exception {
        Path pipe = checkpoints.resolve("pipe");
        new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor();

        // With somebody at the other end, a mistake shows as an open file, and hangs no test.
        try (var _ = new RandomAccessFile(pipe.toFile(), "rw")) {
            assertThatThrownBy(() -> owned(0).open(pipe)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void refusesWhatIsNoFile() throws IOException {
        Path saved = Files.createDirectory(checkpoints.resolve("all"));
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(saved.resolve("socket")));

            assertThatThrownBy(() -> store().take(step(1), saved, "all"))
                    .hasMessageContaining("expected files, directories and links, found something");
        }
    }

    @Test
    void twoWorkersOfAJobSaveSideBySide() throws Exception {
        CheckpointStore store = store();
        byte[] shared = noise(2 * MIB);
        List<Thread> workers =
                Stream.of(0, 1, 2)
                        .map(rank ->
                                Thread.ofPlatform().start(() -> takeAsRank(store, rank, shared)))
                        .toList();
        for (Thread worker : workers) {
            worker.join();
        }

        assertThat(store.kept(7)).hasSize(3);
        for (Kept kept : store.kept(7)) {
            Path elsewhere = Files.createTempDirectory(directory, "elsewhere");
            assertThat(store.restore(List.of(kept.id()), elsewhere)).hasBinaryContent(shared);
        }
    }

    /// A job may have left one where its checkpoint belongs.
    @Test
    void putsNothingBackWhereALinkLeads() throws IOException {
        Path saved = Files.createDirectories(checkpoints.resolve("run/step-1"));
        Files.writeString(saved.resolve("model"), "weights");
        CheckpointStore store = store();
        Kept kept = store.take(step(1), saved, "run/step-1").kept();
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Path outside = Files.createDirectory(directory.resolve("outside"));
        Files.createSymbolicLink(elsewhere.resolve("run"), outside);

        Path restored = store.restore(List.of(kept.id()), elsewhere);

        assertThat(restored.resolve("model")).hasContent("weights");
        assertThat(outside).isEmptyDirectory();
        assertThat(Files.list(elsewhere)).containsExactly(elsewhere.resolve("run"));
    }

    @Test
    void readsNothingThroughAFolderThatBecameALink() throws IOException {
        Path inner = Files.createDirectories(checkpoints.resolve("run/step-1"));
        Path file = Files.writeString(inner.resolve("model"), "weights");
        Path elsewhere = Files.createDirectories(directory.resolve("elsewhere/step-1"));
        Files.writeString(elsewhere.resolve("model"), "secrets");

        try (FileChannel whole = owned(0).open(file.toRealPath())) {
            assertThat(whole.size()).isEqualTo(7);
        }
        assertThatThrownBy(() -> owned(1).open(file.toRealPath()))
                .hasMessageContaining("expected files of the job's user");
        Path swapped = file.toRealPath();
        Files.move(checkpoints.resolve("run"), directory.resolve("away"));
        Files.createSymbolicLink(checkpoints.resolve("run"), elsewhere.getParent());

        assertThatThrownBy(() -> owned(0).open(swapped)).isInstanceOf(IOException.class);
    }

    /// The controller says so every second until the job's checkpoints are not offered any more.
    @Test
    void hearsOfAJobsEndFromSeveralThreadsAtOnce() throws Exception {
        CheckpointStore store = store();
        for (int job = 1; job <= 50; job++) {
            Path file = Files.write(checkpoints.resolve("job-" + job), noise(10));
            store.take(Origin.whole(job, 1, 0, 1), file, "step");
        }
        AtomicInteger failures = new AtomicInteger();
        List<Thread> threads =
                Stream.of(0, 1, 2, 3)
                        .map(_ ->
                                Thread.ofPlatform()
                                        .start(() -> {
                                            for (int job = 1; job <= 50; job++) {
                                                try {
                                                    store.jobOver(job);
                                                } catch (IOException clash) {
                                                    failures.incrementAndGet();
                                                }
                                            }
                                        }))
                        .toList();
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(failures).hasValue(0);
        assertThat(store.wanted()).isEmpty();
    }

    private void takeAsRank(CheckpointStore store, int rank, byte[] bytes) {
        try {
            Path file = Files.write(checkpoints.resolve("rank-" + rank), bytes);
            store.take(Origin.whole(7, 1, rank, 1), file, "rank-" + rank);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
