package io.stoker.agent.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretsTest {

    @TempDir private Path folder;
    private Secrets secrets = new Secrets(Path.of(""));

    @BeforeEach
    void put() throws Exception {
        secrets = new Secrets(folder);
        Files.createDirectories(folder.resolve("ada"));
        Files.writeString(folder.resolve("ada/hf"), "hf_123\n");
        Files.writeString(folder.resolve("other"), "not hers");
    }

    private static TreeMap<String, String> named(String secret) {
        return new TreeMap<>(Map.of("A", "b", "secret:HF_TOKEN", secret));
    }

    @Test
    void aVariableGetsTheValueThatItsUserHasOnTheNode() throws Exception {
        TreeMap<String, String> variables = named("hf");
        secrets.settle(variables, "ada");

        assertThat(variables).isEqualTo(Map.of("A", "b", "HF_TOKEN", "hf_123"));
    }

    @Test
    void nobodyGetsAnothersSecretOrAnyOtherFile() {
        for (String name : new String[] {"../other", "..", ".", "ada", "ada/hf"}) {
            assertThatThrownBy(() -> secrets.settle(named(name), "ada"))
                    .as(name)
                    .isInstanceOf(Program.NotRunnable.class);
        }
        for (String user : new String[] {"ben", "..", ".", "ben/../ada"}) {
            assertThatThrownBy(() -> secrets.settle(named("hf"), user))
                    .as(user)
                    .isInstanceOf(Program.NotRunnable.class)
                    .hasMessageContaining("administrator");
        }
    }

    @Test
    void aGuestHasNone() throws Exception {
        Files.move(folder.resolve("ada"), folder.resolve("tess:ada"));

        assertThatThrownBy(() -> secrets.settle(named("hf"), "tess:ada"))
                .hasMessageContaining("guests have none");
    }

    @Test
    void aSecretTooLargeForAVariableIsRefusedWithoutItsValue() throws Exception {
        Files.writeString(folder.resolve("ada/hf"), "hf_123".repeat(30_000));
        assertThatThrownBy(() -> secrets.settle(named("hf"), "ada"))
                .isInstanceOf(Program.NotRunnable.class)
                .hasMessageContaining("at most 128 KiB")
                .hasMessageNotContaining("hf_123");
    }
}
