package io.stoker.agent.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.container.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EffectiveAccessTest {
    private static final int NOBODY = 65_534;

    @Test
    void answersForTheThreadsUserAndNotForRoot(@TempDir Path top) throws IOException {
        assumeTrue(Engine.root(), "only root acts as others");
        Files.setAttribute(top, "unix:mode", 0755);
        Path closed =
                Files.setAttribute(Files.createDirectory(top.resolve("closed")), "unix:mode", 0700);
        Path hidden = Files.createFile(closed.resolve("file"));
        Path roots = Files.setAttribute(Files.createFile(top.resolve("roots")), "unix:mode", 0744);
        Path own = Files.setAttribute(Files.createFile(top.resolve("own")), "unix:mode", 0700);
        Files.setAttribute(own, "unix:uid", NOBODY);

        ThreadIdentity.as(
                NOBODY,
                NOBODY,
                List.of(NOBODY),
                () -> {
                    assertThat(Files.exists(hidden) && Files.isExecutable(roots))
                            .as("what Java says")
                            .isTrue();
                    assertThat(EffectiveAccess.exists(hidden)).isFalse();
                    assertThat(EffectiveAccess.isMissing(hidden)).isFalse();
                    assertThat(EffectiveAccess.isMissing(top.resolve("none"))).isTrue();
                    assertThat(EffectiveAccess.isExecutable(roots)).isFalse();
                    assertThat(EffectiveAccess.exists(own) && EffectiveAccess.isExecutable(own))
                            .isTrue();
                    return true;
                });
    }
}
