package io.stoker.agent.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.model.checkpoint.CheckpointReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Several workers are heard at once.
class VoicesTest {

    @TempDir Path directory;

    private Places places(String name, String says, Consumer<String> log) throws IOException {
        Path own = Files.createDirectory(directory.resolve(name));
        Files.writeString(own.resolve("notify"), says);
        return new Places(
                own.resolve("notify"),
                own.resolve("progress"),
                own,
                own,
                real -> real.startsWith(own),
                FileTime.fromMillis(0),
                log,
                own.resolve("stdout.log"),
                "",
                "",
                UserFiles.AGENT,
                Optional.empty());
    }

    /// What a worker is told goes to a disk, too: here to one that does not answer.
    @Test
    @Timeout(60)
    void aFileSystemThatDoesNotAnswerHoldsUpItsOwnWorkerAlone() throws Exception {
        CountDownLatch answers = new CountDownLatch(1);
        Consumer<String> hung =
                _ -> {
                    try {
                        answers.await();
                    } catch (InterruptedException closing) {
                        Thread.currentThread().interrupt();
                    }
                };
        BlockingQueue<CheckpointReport> heard = new LinkedBlockingQueue<>();
        try (Voices voices =
                new Voices((_, _, reports) -> heard.addAll(reports), new ProgressBoard(_ -> {}))) {
            voices.add(new WorkerKey(1, 1, 0), places("stuck", "nonsense\n", hung), 0);
            for (int job = 2; job < 10; job++) {
                String says = "checkpoint refused --reason " + job + "\n";
                voices.add(new WorkerKey(job, 1, 0), places("job-" + job, says, _ -> {}), 0);
            }
            for (int job = 2; job < 10; job++) {
                assertThat(heard.poll(30, TimeUnit.SECONDS)).isNotNull();
            }
            answers.countDown();
        }
    }
}
