package io.stoker.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.assembly.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ClosedClusterIT {
    @TempDir Path folder;

    @Test
    void itsTemporaryFolderStaysOnlyWithResults() throws Exception {
        Path model = outputsAfter("echo weights >$STOKER_OUTPUT_DIR/model").resolve("model");
        assertThat(model).hasContent("weights");
        DataDirectory.deleteAll(model.resolve("../../../..").normalize());

        assertThat(outputsAfter("true").resolve("../../..").normalize()).doesNotExist();
    }

    private Path outputsAfter(String script) throws Exception {
        Path told = folder.resolve("told");
        Path settings = Files.writeString(folder.resolve("cluster.yaml"), "jobUser: shared");
        try (Cluster cluster = Cluster.open(settings)) {
            String run = "%s; echo $STOKER_OUTPUT_DIR >%s".formatted(script, told);
            cluster.monitor(cluster.submit(Map.of("run", run)));
        }
        return Path.of(Files.readString(told).strip());
    }
}
