package io.stoker.agent.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.edge.EarlyDeletions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageCacheTest {
    @Test
    void deletesIdleAccountsOnlyAboveTheLimit(@TempDir Path top) throws IOException {
        ImageCache cache = new ImageCache(top.resolve("cache"), 1);
        Path busy = cache.open(1, Files.createDirectory(top.resolve("running")));
        Path idle = cache.open(2, top.resolve("ended"));
        cache.prune();
        assertThat(idle).exists();

        Files.write(busy.resolve("image"), new byte[2 << 20]);
        cache.prune();
        assertThat(idle).as("the limit is out of reach").exists();

        Files.write(busy.resolve("image"), new byte[600_000]);
        Files.write(idle.resolve("image"), new byte[600_000]);
        cache.prune();
        assertThat(busy).exists();
        assertThat(idle).doesNotExist();
        assertThat(new EarlyDeletions(top).times()).containsOnlyKeys("images");
    }

    @Test
    void reportsAnImageThatTheScriptDeletedForAnother(@TempDir Path top) throws Exception {
        ImageCache cache = new ImageCache(top.resolve("cache"), 1);
        Path own = cache.open(1, top.resolve("ended"));
        Files.writeString(Files.createDirectory(own.resolve("old")).resolve("kib"), "600\n");
        Files.createDirectory(own.resolve("new"));
        String script =
                """
                _cache=$1 _entry=$1/new _limit_kib=1024
                delete() { rm -r "$1"; }
                . src/main/resources/io/stoker/agent/container/images.sh
                exec 8>"$1/.new" && flock 8 && reserve 600
                """;
        Process sh = new ProcessBuilder("sh", "-c", script, "sh", own.toString()).start();
        assertThat(sh.waitFor()).isZero();

        cache.prune();

        assertThat(own.resolve("old")).doesNotExist();
        assertThat(new EarlyDeletions(top).times()).containsOnlyKeys("images");
    }
}
