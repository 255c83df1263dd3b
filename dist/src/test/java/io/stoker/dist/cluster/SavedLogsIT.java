package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A job's log outlives a node that is suspended or decommissioned.
@Timeout(120)
class SavedLogsIT {
    @TempDir private Path folder;

    private SeparateNodes cluster() {
        String store = folder.resolve("store").toString();
        return new SeparateNodes(
                folder, all -> all.with(Setting.RESULT_STORE, store, "test"), "n1");
    }

    @Test
    void theLogOfASuspendedNodeIsRead() {
        try (SeparateNodes cluster = cluster()) {
            // It succeeds, because the end of a failed job is read at once and stays in memory.
            String job = cluster.submit("retries: 0", "seq 3");
            cluster.end(job);
            cluster.pool("n1", false);
            cluster.suspend("n1");

            assertThat(cluster.run("logs", job)).isEqualTo("1\n2\n3\n");
            assertThat(cluster.run("logs", "--tail", "1", job)).isEqualTo("3\n");
        }
    }

    @Test
    void theEndOfALongLogOutlivesADecommissionedNode() {
        try (SeparateNodes cluster = cluster()) {
            String job = cluster.submit("retries: 0", "seq -f %01000g 20000; echo last");
            cluster.end(job);
            cluster.run("decommission", "n1");

            assertThat(cluster.run("logs", "--tail", "1", job)).isEqualTo("last\n");
            String log = cluster.shell().run("logs", job).out();
            assertThat(log.length()).isBetween(15 << 20, 17 << 20);
            assertThat(log.substring(log.length() - 11)).isEqualTo("20000\nlast\n");
        }
    }
}
