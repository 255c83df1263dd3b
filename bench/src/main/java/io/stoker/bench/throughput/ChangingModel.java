package io.stoker.bench.throughput;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

/// Weights of a model, normally distributed as after training, and ways in which training changes
/// them. The same numbers in each run.
final class ChangingModel {

    /// An embedding of 1,024 numbers.
    private static final int ROW_BYTES = 4_096;

    private static final int LAYERS = 100;
    private static final int HIGH_HALF = 0xffff0000;

    private final SplittableRandom random = new SplittableRandom(42);
    private final ByteBuffer weights;

    private Format format = Format.FP32;

    /// How weights are saved.
    enum Format {
        FP32,
        BF16,
        /// Trained in bfloat16 and saved in 32 bits, so that half of the bytes are zero.
        BF16_AS_FP32
    }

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

    /// Changes every weight. Later changes keep the format.
    void trainAll(Format next) {
        format = next;
        change(0, weights.capacity());
    }

    private void change(int from, int length) {
        for (int at = from; at < from + length; at += Float.BYTES) {
            weights.putInt(
                    at,
                    switch (format) {
                        case FP32 -> weight();
                        case BF16 -> (weight() & HIGH_HALF) | (weight() >>> Short.SIZE);
                        case BF16_AS_FP32 -> weight() & HIGH_HALF;
                    });
        }
    }

    private int weight() {
        return Float.floatToRawIntBits((float) (random.nextGaussian() * 0.02));
    }

    /// Syncs the file, so that its writeback does not fall into a measurement.
    ///
    /// @param headerBytes zeros before the weights, which move them all
    Path write(Path file, int headerBytes) throws IOException {
        try (FileChannel out =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            out.position(headerBytes);
            for (int at = 0; at < weights.capacity(); ) {
                at += out.write(weights.slice(at, Math.min(1 << 20, weights.capacity() - at)));
            }
            out.force(false);
        }
        return file;
    }
}
