package io.stoker.bench.throughput;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/// Weights of a model, 32 bits each, normally distributed as after training, and ways in which
/// training changes them. The same numbers in each run.
final class ChangingModel {

    /// An embedding of 1,024 numbers.
    private static final int ROW_BYTES = 4_096;

    private static final int LAYERS = 100;

    private final SplittableRandom random = new SplittableRandom(42);
    private final ByteBuffer weights;

    /// @param mib its size
    ChangingModel(int mib) {
        this.weights = ByteBuffer.allocate(mib << 20).order(ByteOrder.LITTLE_ENDIAN);
        change(0, weights.capacity());
    }

    /// Trains some layers as fine-tuning does; the others are frozen.
    void trainLayers(int percent) {
        int layer = weights.capacity() / LAYERS / Float.BYTES * Float.BYTES;
        for (int i = 0; i < percent * LAYERS / 100; i++) {
            change(random.nextInt(LAYERS) * layer, layer);
        }
    }

    /// Trains rows here and there, as a batch does with an embedding.
    void trainRows(int percent) {
        int rows = weights.capacity() / ROW_BYTES;
        for (int i = 0; i < (long) rows * percent / 100; i++) {
            change(random.nextInt(rows) * ROW_BYTES, ROW_BYTES);
        }
    }

    /// Changes every weight.
    void trainAll() {
        change(0, weights.capacity());
    }

    private void change(int from, int length) {
        for (int at = from; at < from + length; at += Float.BYTES) {
            weights.putFloat(at, (float) (random.nextGaussian() * 0.02));
        }
    }

    void write(Path file) throws IOException {
        Files.write(file, weights.array());
    }
}
