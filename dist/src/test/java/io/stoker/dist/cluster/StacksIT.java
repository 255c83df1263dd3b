package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.TestWaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StacksIT {
    private static final String PROGRAM =
            """
            import ctypes, os, pathlib, sys, time
            def load_batch():
                pathlib.Path(sys.argv[1], "ready" + rank).touch()
                # A call that keeps the interpreter lock, and goes on after a signal.
                mutex, libc = ctypes.create_string_buffer(64), ctypes.PyDLL(None)
                libc.pthread_mutex_lock(mutex), libc.pthread_mutex_lock(mutex)
            def all_reduce():
                pathlib.Path(sys.argv[1], "ready" + rank).touch(), time.sleep(600)
            rank = os.environ["RANK"]
            if os.fork() == 0:
                time.sleep(600)
            load_batch() if rank == "2" else all_reduce()
            """;

    @Test
    void theHungRankStandsOutAndTheJobGoesOn(@TempDir Path folder) throws Exception {
        Path code = Files.createDirectory(folder.resolve("code"));
        Files.writeString(code.resolve("train.py"), PROGRAM);
        LiveProcess cluster =
                LiveProcess.start("up", folder, "--data-dir", "" + folder.resolve("data"));
        try {
            cluster.shell()
                    .run(
                            "submit",
                            "--workers",
                            "4",
                            "--cpus",
                            "0.1",
                            "--upload",
                            "" + code,
                            "--",
                            "python3",
                            "train.py",
                            "" + folder);
            TestWaits.await()
                    .until(() ->
                            IntStream.range(0, 4)
                                    .allMatch(
                                            rank -> Files.exists(folder.resolve("ready" + rank))));

            // The second answer must not repeat the first.
            cluster.shell().run("stacks", "1");
            TestWaits.await()
                    .until(() ->
                            cluster.shell()
                                    .run("stacks", "1")
                                    .out()
                                    .matches(
                                            "rank 2 on .*, pid \\d+\n  File .*line 6 in load_batch\n  File .*line 12 in <module>\n"
                                                    + "ranks 0-1,3 \\(3 processes\\)\n  File .*line 8 in all_reduce\n  File .*line 12 in <module>\n"));

            assertThat(cluster.shell().run("job", "1").out())
                    .contains("RUNNING")
                    .doesNotContain("EXITED");
            assertThat(cluster.shell().run("logs", "1").out()).doesNotContain("load_batch");
        } finally {
            cluster.shell().run("cancel", "1", "--force");
            cluster.stop();
        }
    }
}
