package io.stoker.agent.container;

import static org.assertj.core.api.Assertions.assertThat;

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
    }
}
