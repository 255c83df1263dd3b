package io.stoker.server.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.capacity.Realm;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Real commands of a pool.
@Timeout(50)
class PoolProgramTest {
    @TempDir Path folder;

    private static PoolProgram.Result run(String command, long timeoutMillis)
            throws InterruptedException {
        var pool =
                new PoolSpec(
                        "gpu",
                        Realm.REAL,
                        0,
                        3,
                        List.of(),
                        command,
                        "true",
                        Optional.empty(),
                        new PoolSpec.Times(1_000, 0, 1_000, timeoutMillis),
                        false);
        return PoolProgram.run(
                pool,
                new Pool.Call("gpu", true, 1, List.of("gpu-1", "gpu-2")),
                Map.of("PATH", System.getenv("PATH"), "STOKER_TOKEN", "c4n4ry"));
    }

    @Test
    void aProgramGetsTheHostListAsItsLastArgument() throws Exception {
        Path script = Files.writeString(folder.resolve("up.sh"), "echo \"$#:$1:$2\"; exit 3");
        assertThat(run("sh " + script + " --now", 30_000))
                .isEqualTo(new PoolProgram.Result("failed with exit code 3", "2:--now:gpu-[1-2]"));
    }

    @Test
    void aScriptGetsTheNamesAndNoSecret() throws Exception {
        assertThat(
                        run(
                                        "echo \"$1|$STOKER_NODES|$STOKER_POOL|$STOKER_POOL_ACTION|$STOKER_TOKEN|\" >&2; false",
                                        30_000)
                                .output())
                .isEqualTo("gpu-[1-2]|gpu-1 gpu-2|gpu|resume||");
    }

    @Test
    void outputIsBounded() throws Exception {
        assertThat(run("yes | head -c 5000000; false", 30_000).output()).hasSize(1_000);
    }

    @Test
    void aCommandThatHangsIsKilledWithItsChildren() throws Exception {
        Path pipe = pipe("held");
        // The reader ends when the last writer has.
        Process reader = new ProcessBuilder("cat", pipe.toString()).start();
        try {
            assertThat(run("sleep 100 >%s & wait".formatted(pipe), 2_000).error())
                    .isEqualTo("timed out after 2 s and was killed");
            assertThat(reader.waitFor(40, TimeUnit.SECONDS)).isTrue();
        } finally {
            reader.destroy();
        }
    }

    @Test
    void aBackgroundProgramOutlivesTheCommandAndCanStillWrite() throws Exception {
        Path go = pipe("go");
        Path done = pipe("done");
        assertThat(
                        run(
                                        "(read word <%s; /bin/echo log; echo $? >%s) &"
                                                .formatted(go, done),
                                        30_000)
                                .error())
                .isEmpty();
        Files.writeString(go, "go\n");
        assertThat(Files.readAllLines(done)).containsExactly("0");
    }

    private Path pipe(String name) throws Exception {
        assertThat(new ProcessBuilder("mkfifo", folder.resolve(name).toString()).start().waitFor())
                .isZero();
        return folder.resolve(name);
    }
}
