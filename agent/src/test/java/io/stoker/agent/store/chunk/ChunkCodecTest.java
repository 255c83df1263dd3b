package io.stoker.agent.store.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkCodecTest {
    private static final int LENGTH = 16 << 10;

    /// @param mask all of fp32, or bf16 widened to 32 bits, which zstd halves
    @ParameterizedTest
    @ValueSource(ints = {0xffffffff, 0xffff0000})
    void compressionPausesOnWeightsAndResumesOnZeros(int mask) throws IOException {
        var random = new SplittableRandom(1);
        try (var codec = new ChunkCodec(1, LENGTH)) {
            int weights = 0;
            int zeros = 0;
            for (int i = 0; i < 1_000; i++) {
                ByteBuffer chunk = ByteBuffer.allocate(LENGTH);
                while (i < 500 && chunk.hasRemaining()) {
                    chunk.putInt(mask & Float.floatToRawIntBits((float) random.nextGaussian()));
                }
                ByteBuffer stored = codec.pack(chunk.array(), 0, LENGTH);
                byte[] back = new byte[LENGTH];
                codec.unpack(stored.array(), stored.remaining(), back, LENGTH);
                assertThat(back).isEqualTo(chunk.array());
                weights += i < 500 && stored.remaining() < LENGTH ? 1 : 0;
                zeros += i >= 500 && stored.remaining() < LENGTH ? 1 : 0;
            }
            assertThat(weights).isBetween(1, 15);
            assertThat(zeros).isGreaterThanOrEqualTo(500 - 63);
        }
    }
}
