package io.stoker.server.pool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.server.http.TestCluster;
import io.stoker.server.port.Controller.LogPiece;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.port.WorkerLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When the copy of a node's logs ends.
class SavedLogsTest {
    private static final int JOBS = 12;

    @TempDir private Path folder;
    private final List<Long> asked = new CopyOnWriteArrayList<>();

    /// {@return the saved logs of a node that has run all jobs, one after the other}
    private List<String> save(long maxBytes, LongPredicate timesOut) {
        try (var cluster = new TestCluster()) {
            int node = cluster.join("n1", Realm.REAL, 1);
            for (int job = 1; job <= JOBS; job++) {
                cluster.ask(
                        at -> new Command.SubmitJob(at, JobSpec.named("job"), Optional.empty()));
                cluster.untilRunning(job);
                cluster.skip(Duration.ofMillis(10));
                cluster.exit(job, 0, 0);
            }
            var files = new SavedLogFiles(folder, maxBytes, System::currentTimeMillis);
            new SavedLogs(files, cluster.controller().views(), new Node(timesOut))
                    .save(List.of(node))
                    .join();
            return files.names();
        }
    }

    @Test
    void singleFailuresDoNotEndIt() {
        assertThat(save(1 << 20, job -> job % 3 != 0)).hasSize(JOBS / 3);
    }

    @Test
    void aNodeThatStopsAnsweringIsAskedThreeTimes() {
        assertThat(save(1 << 20, job -> job <= 10)).hasSize(2);
        assertThat(asked).containsExactly(12L, 11L, 10L, 9L, 8L);
    }

    @Test
    void logsThatTheSizeLimitWouldDeleteAreNotFetched() {
        assertThat(save(19_000, _ -> false))
                .map(name -> name.split("-")[0])
                .containsExactlyInAnyOrder("12", "11", "10", "9");
        assertThat(asked).hasSize(5);
    }

    private final class Node implements NodeLogs {
        private final LongPredicate timesOut;

        Node(LongPredicate timesOut) {
            this.timesOut = timesOut;
        }

        @Override
        public CompletableFuture<LogPiece> piece(
                int nodeId, long jobId, long epoch, int rank, long offset, int maxBytes) {
            asked.add(jobId);
            return timesOut.test(jobId)
                    ? CompletableFuture.failedFuture(new TimeoutException())
                    : CompletableFuture.completedFuture(
                            new LogPiece(true, 0, 2, "a".getBytes(UTF_8)));
        }

        @Override
        public CompletableFuture<WorkerLines> lines(WorkerLines.Question question) {
            var line = new WorkerLines.Line(0, 0, "a", false);
            return CompletableFuture.completedFuture(
                    new WorkerLines(true, List.of(line), 2, 0, false, ""));
        }
    }
}
