package io.stoker.agent.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PulledImagesTest {

    @Test
    void keepsTheImageOfALongJobAndOneThatSomebodyElsePulled(@TempDir Path folder)
            throws IOException {
        var images = new PulledImages(folder);
        images.pulled("idle");
        images.pulled("busy");
        images.used("busy", "1.1.0");
        images.used("foreign", "2.2.0");
        for (File notes : folder.toFile().listFiles()) {
            notes.setLastModified(1_000);
        }
        List<String> deleted = new ArrayList<>();

        images.prune(60_000, "1.1.0"::equals, deleted::add);
        images.prune(60_000, _ -> false, deleted::add);

        assertThat(deleted).containsExactly("idle");
    }
}
