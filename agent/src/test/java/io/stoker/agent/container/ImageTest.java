package io.stoker.agent.container;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageTest {
    @Test
    void advisesOnlyWhatTheUserMayDo(@TempDir Path empty) {
        assertThatThrownBy(() -> Image.find("cuda", empty, empty.toString(), false))
                .hasMessageNotContaining("administrator");
        assertThatThrownBy(() -> Image.find("cuda", empty, empty.toString(), true))
                .hasMessageContaining("ask an administrator")
                .hasMessageNotContaining("its path");
    }
}
