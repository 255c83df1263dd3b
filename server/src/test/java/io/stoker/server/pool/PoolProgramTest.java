package io.stoker.server.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Pool;
import io.stoker.model.PoolSpec;
import io.stoker.model.Realm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real commands of a pool.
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
                        new PoolSpec.Times(1_000, 0, 1_000, timeoutMillis));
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
        PoolProgram.Result result = run("sleep 60 & echo $!; wait", 1_000);
        assertThat(result.error()).isEqualTo("timed out after 1 s and was killed");
        Path stat = Path.of("/proc", result.output(), "stat");
        await(() -> !Files.exists(stat) || Files.readString(stat).contains(") Z"));
    }

    @Test
    void aBackgroundProgramOutlivesTheCommandAndCanStillWrite() throws Exception {
        Path go = folder.resolve("go");
        Path done = folder.resolve("done");
        assertThat(
                        run(
                                        "(while [ -d %s ] && [ ! -e %s ]; do sleep 0.05; done; echo log && touch %s) &"
                                                .formatted(folder, go, done),
                                        30_000)
                                .error())
                .isEmpty();
        Files.createFile(go);
        await(() -> Files.exists(done));
    }

    private static void await(java.util.concurrent.Callable<Boolean> condition) throws Exception {
        for (int tries = 0; tries < 600 && !condition.call(); tries++) {
            Thread.sleep(50);
        }
        assertThat(condition.call()).isTrue();
    }
}
