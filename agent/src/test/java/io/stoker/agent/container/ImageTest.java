package io.stoker.agent.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageTest {
    @Test
    void aFolderBringsItsOwnVariablesAndNoneOfTheNodes(@TempDir Path images) throws Exception {
        Path file = Files.createDirectories(images.resolve("a/etc")).resolve("environment");
        Files.writeString(file, "PATH=/opt/conda/bin:/bin\n# C=no\nexport A=\"a b\"\nB='x=1\n\n");
        Files.createSymbolicLink(
                Files.createDirectory(images.resolve("b")).resolve("etc"), file.getParent());

        assertThat(Image.find("a", images, "", true).environment())
                .isEqualTo(Map.of("PATH", "/opt/conda/bin:/bin", "A", "a b", "B", "'x=1"));
        assertThat(Image.find("b", images, "", true).environment()).isEmpty();
    }

    @Test
    void advisesOnlyWhatTheUserMayDo(@TempDir Path empty) {
        assertThatThrownBy(() -> Image.find("cuda", empty, empty.toString(), false))
                .hasMessageNotContaining("administrator");
        assertThatThrownBy(() -> Image.find("cuda", empty, empty.toString(), true))
                .hasMessageContaining("ask an administrator")
                .hasMessageNotContaining("its path");
    }
}
