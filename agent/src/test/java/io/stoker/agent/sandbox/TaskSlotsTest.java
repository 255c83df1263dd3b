package io.stoker.agent.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.os.MountNamespace;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who gets which slot, with real mounts.
class TaskSlotsTest {
    private static final TaskSlots.Owner ARRAY = new TaskSlots.Owner(1, 1_000);

    @TempDir private Path workers;
    private final List<Runnable> timers = new ArrayList<>();
    private final TaskSlots slots = new TaskSlots(timers::add);
    private final List<ShmFolder> tasks = new ArrayList<>();

    @BeforeEach
    void requireMounts() {
        assumeTrue(PrivateShm.works() && ShmFolder.works(), "only root may mount");
    }

    @AfterEach
    void unmount() {
        slots.close();
        tasks.forEach(ShmFolder::leave);
    }

    private ShmFolder begin(TaskSlots.Owner owner) throws IOException {
        var task = new ShmFolder(Files.createDirectory(workers.resolve(tasks.size() + ".1.0")));
        tasks.add(task);
        slots.join(owner, task);
        return task;
    }

    /// {@return where its `/dev/shm` was}
    private Path end(ShmFolder task) {
        Path files = task.path();
        slots.leave(new WorkerDirectory(task.worker()));
        return files;
    }

    private int namespaceOf(ShmFolder task) {
        return slots.start(
                task.worker(),
                new MountNamespace(task.path(), ShmFolder.NODE, false),
                () -> {
                    try {
                        Path own = Path.of("/proc/thread-self/ns/mnt");
                        return Long.hashCode((long) Files.getAttribute(own, "unix:ino"));
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                });
    }

    @Test
    void onlyATaskOfTheSameArrayAndAccountTakesIt() throws IOException {
        ShmFolder first = begin(ARRAY);
        int namespace = namespaceOf(first);
        Path files = end(first);

        assertThat(begin(new TaskSlots.Owner(2, 1_000)).path()).isNotEqualTo(files);
        assertThat(begin(new TaskSlots.Owner(1, 1_001)).path()).isNotEqualTo(files);
        ShmFolder next = begin(ARRAY);
        assertThat(next.path()).isEqualTo(files);
        assertThat(namespaceOf(next)).isNotZero().isEqualTo(namespace);
        assertThat(namespaceOf(begin(ARRAY))).isNotEqualTo(namespace);
    }

    @Test
    void aFileOrAStepEndsIt() throws IOException {
        ShmFolder writer = begin(ARRAY);
        Files.createFile(writer.path().resolve(".left"));
        assertThat(end(writer)).doesNotExist();

        ShmFolder script = begin(ARRAY);
        Files.createDirectories(new WorkerDirectory(script.worker()).step(0).path());
        assertThat(end(script)).doesNotExist();
    }

    @Test
    void anEndedTaskShowsNoFileOfTheNext() throws IOException {
        ShmFolder first = begin(ARRAY);
        Path files = end(first);

        assertThat(Files.createFile(begin(ARRAY).path().resolve("later"))).hasParent(files);
        assertThat(first.path().resolve("later")).doesNotExist();
    }

    @Test
    void onlyTheTimerOfItsLastTaskEndsIt() throws IOException {
        Path files = end(begin(ARRAY));
        end(begin(ARRAY));

        timers.getFirst().run();
        assertThat(files).exists();
        timers.getLast().run();
        assertThat(files).doesNotExist();
    }

    @Test
    void theNextAgentDeletesThatOfAKilledOne() throws IOException {
        Path files = end(begin(ARRAY));

        ShmFolder.leaveDeleted(workers);

        assertThat(files).doesNotExist();
    }
}
