package io.stoker.agent.store.chunk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ChunkSizesTest {
    private static final long GIB = 1L << 30;

    @Test
    void longCheckpointsGetLongChunksSoThatTheirIdsFitIntoMemory() {
        assertThat(ChunkSizes.DEFAULT.forCheckpoint(8 * GIB).usual()).isEqualTo(16 << 10);
        assertThat(ChunkSizes.DEFAULT.forCheckpoint(20 * GIB).usual()).isEqualTo(64 << 10);
        assertThat(ChunkSizes.DEFAULT.forCheckpoint(1_000 * GIB))
                .isEqualTo(new ChunkSizes(512 << 10, 2 << 20, 8 << 20));
        assertThat(ChunkSizes.DEFAULT.forCheckpoint(Long.MAX_VALUE).most())
                .isEqualTo(ChunkSizes.MOST);
    }

    @Test
    void refusesSizesThatDoNotGrow() {
        assertThatThrownBy(() -> new ChunkSizes(64, 64, 128))
                .hasMessageContaining("the middle one a power of two from 64 on, found 64, 64");
    }
}
