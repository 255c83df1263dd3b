package io.stoker.agent.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class StepHostTest {
    private static String fetched(String text, boolean running) {
        return StepHost.wholeLines(ByteString.copyFromUtf8(text), running).toStringUtf8();
    }

    @Test
    void aFetchEndsWithALineWhileMoreMayFollow() {
        assertThat(fetched("17920\n1792", true)).isEqualTo("17920\n");
        assertThat(fetched("17921\n".repeat(30_000).substring(0, 128 << 10), false)).endsWith("\n");
    }

    @Test
    void aPromptAndTheEndOfTheOutputPass() {
        assertThat(fetched("name: ", true)).isEqualTo("name: ");
        assertThat(fetched("a\nb", false)).isEqualTo("a\nb");
    }
}
