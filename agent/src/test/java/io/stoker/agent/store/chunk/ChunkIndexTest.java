package io.stoker.agent.store.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ChunkIndexTest {

    private static ContentId id(int number) {
        return new ContentHash().of(Integer.toString(number).getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void findsEachOfManyChunksAndNoOther() {
        ChunkIndex index = new ChunkIndex();
        for (int i = 0; i < 10_000; i++) {
            assertThat(index.add(id(i), new ChunkIndex.Place(i % 7, i * 10L, i, 2 * i))).isTrue();
        }

        assertThat(index.size()).isEqualTo(10_000);
        for (int i = 0; i < 10_000; i++) {
            int entry = index.find(id(i));
            assertThat(index.place(entry))
                    .isEqualTo(new ChunkIndex.Place(i % 7, i * 10L, i, 2 * i));
            assertThat(index.id(entry)).isEqualTo(id(i));
        }
        assertThat(index.find(id(10_000))).isEqualTo(-1);
    }

    @Test
    void keepsThePlaceThatCameFirst() {
        ChunkIndex index = new ChunkIndex();
        index.add(id(1), new ChunkIndex.Place(0, 8, 5, 5));

        assertThat(index.add(id(1), new ChunkIndex.Place(1, 99, 5, 5))).isFalse();
        assertThat(index.place(index.find(id(1))).offset()).isEqualTo(8);
    }
}
