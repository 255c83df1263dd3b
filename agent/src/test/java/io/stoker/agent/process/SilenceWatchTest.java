package io.stoker.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Signs of life of a real process, at times that the test sets.
class SilenceWatchTest {

    private static final WorkerKey KEY = new WorkerKey(1, 1, 0);

    @TempDir Path workers;
    private final SilenceWatch watch = new SilenceWatch();
    private Optional<Process> process = Optional.empty();

    private LiveWorker start(String... command) throws IOException {
        WorkerDirectory directory = WorkerDirectory.of(workers, KEY);
        WorkerDirectory.Spec spec =
                new WorkerDirectory.Spec("boot", 0, "", "", 0, 10_000, "", 0, "", "");
        directory.create(spec);
        Files.writeString(directory.log(), "begins\n");
        Process started =
                new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        process = Optional.of(started);
        ProcessStat stat = ProcessStat.of(started.pid()).orElseThrow();
        ProcessStat leader =
                new ProcessStat(
                        stat.pid(), stat.parent(), stat.state(), stat.pid(), stat.startTicks());
        return new LiveWorker(
                directory,
                spec,
                Cell.NONE,
                leader,
                process.map(one ->
                        new Spawn.Child(one.pid(), one.onExit().thenApply(Process::exitValue))));
    }

    @AfterEach
    void end() {
        process.ifPresent(Process::destroyForcibly);
    }

    @Test
    void hearsWhatIsWrittenAndNothingElse() throws IOException {
        LiveWorker worker = start("sleep", "60");
        Map<WorkerKey, LiveWorker> live = Map.of(KEY, worker);
        for (long now = 1_000; now <= 9_000; now += 1_000) {
            watch.look(now, live);
        }
        assertThat(watch.silent())
                .singleElement()
                .satisfies(one -> assertThat(one.silentMillis()).isEqualTo(8_000));

        Files.writeString(worker.directory().log(), "more than before\n");
        watch.look(10_000, live);
        assertThat(watch.silent()).isEmpty();

        watch.look(20_000, Map.of());
        assertThat(watch.silent()).as("it ended").isEmpty();
    }
}
