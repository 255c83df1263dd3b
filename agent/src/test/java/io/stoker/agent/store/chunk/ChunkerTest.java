package io.stoker.agent.store.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChunkerTest {
    private static final ChunkSizes SIZES = new ChunkSizes(1 << 10, 4 << 10, 16 << 10);

    private static byte[] noise(int length) {
        byte[] bytes = new byte[length];
        new Random(7).nextBytes(bytes);
        return bytes;
    }

    private static List<Integer> cuts(byte[] bytes) {
        Chunker chunker = new Chunker(SIZES);
        List<Integer> cuts = new ArrayList<>();
        for (int from = 0; from < bytes.length; from = cuts.getLast()) {
            cuts.add(chunker.end(bytes, from, bytes.length));
        }
        return cuts;
    }

    @Test
    void chunksAreAboutAsLongAsUsualAndNeverOutOfBounds() {
        List<Integer> cuts = cuts(noise(4 << 20));

        for (int i = 1; i < cuts.size() - 1; i++) {
            assertThat(cuts.get(i) - cuts.get(i - 1)).isBetween(SIZES.least(), SIZES.most());
        }
        assertThat((4 << 20) / cuts.size()).isBetween(SIZES.usual() / 2, SIZES.usual() * 2);
    }

    @Test
    void anInsertionMovesOnlyTheCutsAroundIt() {
        byte[] before = noise(1 << 20);
        byte[] after = new byte[before.length + 5];
        System.arraycopy(before, 0, after, 0, 300_000);
        System.arraycopy(before, 300_000, after, 300_005, before.length - 300_000);

        Set<List<Byte>> known = new HashSet<>(chunks(before));
        List<List<Byte>> fresh =
                chunks(after).stream().filter(chunk -> !known.contains(chunk)).toList();

        assertThat(fresh).hasSizeBetween(1, 3);
    }

    private static List<List<Byte>> chunks(byte[] bytes) {
        List<List<Byte>> chunks = new ArrayList<>();
        int from = 0;
        for (int to : cuts(bytes)) {
            List<Byte> chunk = new ArrayList<>();
            for (byte one : Arrays.copyOfRange(bytes, from, to)) {
                chunk.add(one);
            }
            chunks.add(chunk);
            from = to;
        }
        return chunks;
    }

    @Test
    void bytesThatAreAllAlikeMakeLongChunks() {
        assertThat(cuts(new byte[40_000])).containsExactly(16_384, 32_768, 40_000);
    }

    @Test
    void theEndOfTheBytesAtHandDecidesNoEarlierCut() {
        byte[] bytes = noise(1 << 20);
        Chunker chunker = new Chunker(SIZES);
        int from = 0;
        for (int cut : cuts(bytes)) {
            for (int to = Math.max(from + 1, cut - 3);
                    to <= Math.min(bytes.length, cut + 3);
                    to++) {
                assertThat(chunker.end(bytes, from, to)).isEqualTo(Math.min(cut, to));
            }
            from = cut;
        }
    }

    /// If these move, nothing that is stored is recognised any more: each node would keep its next
    /// checkpoint a second time.
    @Test
    void cutsStayWhereTheyAreForEver() {
        assertThat(cuts(noise(40_000)))
                .containsExactly(
                        3_870, 8_084, 12_981, 19_493, 23_598, 28_417, 32_890, 37_613, 39_976,
                        40_000);
    }
}
