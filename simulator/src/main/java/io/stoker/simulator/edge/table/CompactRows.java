package io.stoker.simulator.edge.table;

import io.stoker.model.JobSpec;
import io.stoker.simulator.workload.PlainRow;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;

/// Jobs in 20 bytes each, for statistics over long traces. Only times, sizes and users are kept.
public final class CompactRows extends AbstractList<PlainRow> implements RandomAccess {
    private static final int BLOCK = 1 << 14;

    private record Kind(int workers, int gpus, int gpuMilliEach, String user) {}

    private record Block(long[] submits, long[] durations, Kind[] kinds) {}

    private final Map<Kind, Kind> known = new LinkedHashMap<>();
    private final List<Block> blocks = new ArrayList<>();
    private int size;
    private long originMillis;

    public void append(PlainRow row) {
        int at = size++ % BLOCK;
        if (at == 0) {
            blocks.add(new Block(new long[BLOCK], new long[BLOCK], new Kind[BLOCK]));
        }
        Block block = blocks.getLast();
        block.submits()[at] = row.submitMillis();
        block.durations()[at] = row.durationMillis();
        block.kinds()[at] =
                known.computeIfAbsent(
                        new Kind(row.workers(), row.gpus(), row.gpuMilliEach(), row.user()),
                        kind -> kind);
    }

    public void countFrom(long millis) {
        originMillis = millis;
    }

    @Override
    public PlainRow get(int index) {
        Block block = blocks.get(Objects.checkIndex(index, size) / BLOCK);
        int at = index % BLOCK;
        Kind kind = block.kinds()[at];
        return new PlainRow(
                block.submits()[at] - originMillis,
                "job",
                kind.workers(),
                kind.gpus(),
                kind.gpuMilliEach(),
                List.of(),
                block.durations()[at],
                JobSpec.NORMAL_PRIORITY,
                0,
                kind.user(),
                0);
    }

    @Override
    public int size() {
        return size;
    }
}
