package io.stoker.agent.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.ShmFolder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which mounts pass between a job and its node, which is a mount namespace here.
class BindTest {
    private static final String NODE =
            """
            mkdir own later; mkfifo began mounted
            "$@" & read -r _ <began
            mount -t tmpfs later later; echo later >later/file; echo >mounted; wait $!
            cat hosts; cat own/file 2>/dev/null || echo none
            """;
    private static final String JOB =
            """
            mount -t tmpfs own own; echo own >own/file; echo >began; read -r _ <mounted
            cat hosts; cat later/file 2>/dev/null || echo none
            """;

    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource({
        "mount --make-rshared /, true, copy later node own",
        "mount --make-rshared /, false, copy later node none",
        "mount --bind hosts hosts; mount --make-rshared /, true, copy later node own",
        "true, true, copy none node none"
    })
    void aCoveredFileStaysTheJobsAndOtherMountsPass(String setUp, boolean jobMounts, String seen)
            throws Exception {
        assumeTrue(PrivateShm.works(), "only root may mount");
        String[] kernel = System.getProperty("os.version").split("\\D");
        assumeTrue(Integer.parseInt(kernel[0]) * 100 + Integer.parseInt(kernel[1]) >= 515);
        var hosts =
                new Bind(
                        Files.writeString(folder.resolve("copy"), "copy\n"),
                        Files.writeString(folder.resolve("hosts"), "node\n"));
        var shm = new Bind(Files.createDirectory(folder.resolve("shm")), ShmFolder.NODE);
        WorkerCommand job = WorkerCommand.of(List.of("sh", "-c", JOB));
        var words = new ArrayList<>(List.of("timeout", "60", "unshare", "--mount", "sh", "-ec"));
        words.addAll(List.of(setUp + "\n" + NODE, "sh"));
        words.addAll(Bind.around(List.of(hosts, shm), jobMounts, job).words());

        Process node =
                new ProcessBuilder(words)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .start();

        assertThat(new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .containsExactly(seen.split(" "));
    }
}
