package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Roles that are different programs, from a job's file to its processes.
class RolesIT {
    private static Path folder;
    private static LiveProcess cluster;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        cluster = LiveProcess.start("up", folder, "--data-dir", "" + folder.resolve("data"));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        cluster.stop();
    }

    @Test
    void aServerRestartsAloneAndTheJobEndsWithItsTrainers() throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("job.yaml"),
                        """
                        name: rl
                        retries: 0
                        workdir: %s
                        env: {WHO: job}
                        outputs: [model]
                        roles:
                          - name: server
                            cpus: 0.1
                            ports: [http]
                            env: {WHO: server, API_TOKEN: swordfish}
                            run: |
                              echo "$WHO has $API_TOKEN, world $WORLD_SIZE"
                              until [ -e began ]; do sleep 0.1; done
                              mkdir failed 2>/dev/null && exit 3
                              echo "$STOKER_HOST:$PORT" >next && mv next address
                              exec sleep 600
                          - name: trainer
                            primary: true
                            workers: 2
                            cpus: 0.1
                            run: |
                              echo "$WHO has ${API_TOKEN:-none}, rank $RANK of $WORLD_SIZE"
                              sleep 2 && touch began
                              until [ -e address ]; do sleep 0.1; done
                              [ "$(cat address)" = "$STOKER_ADDRESS_SERVER_HTTP" ]
                              grep -qF "$(cat address)" "$STOKER_GANG_FILE"
                              touch "$STOKER_OUTPUT_DIR/model"
                        """
                                .formatted(folder));

        Shell.Ran ran = cluster.shell().run("submit", "--wait", file.toString());

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        assertThat(cluster.shell().run("logs", "rl", "--rank", "trainer").out().lines())
                .containsExactlyInAnyOrder(
                        "[1 trainer] job has none, rank 0 of 2",
                        "[2 trainer] job has none, rank 1 of 2");
        assertThat(cluster.shell().run("logs", "rl", "--rank", "server.0").out().lines())
                .filteredOn(line -> line.endsWith("server has swordfish, world 1"))
                .hasSize(2);
        assertThat(cluster.shell().run("job", "rl", "-o", "json").out())
                .contains("API_TOKEN")
                .doesNotContain("swordfish");
    }
}
