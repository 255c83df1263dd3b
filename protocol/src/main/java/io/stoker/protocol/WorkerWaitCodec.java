package io.stoker.protocol;

import io.stoker.model.health.WorkerWait;
import io.stoker.protocol.proto.SlowWorkers;
import java.util.List;

/// Slow starts and stops as heartbeats carry them.
public final class WorkerWaitCodec {
    private WorkerWaitCodec() {}

    public static SlowWorkers encode(List<WorkerWait> waits) {
        SlowWorkers.Builder out = SlowWorkers.newBuilder();
        waits.forEach(one ->
                out.addWaitsBuilder()
                        .setWorker(WordsCodec.encode(one.worker()))
                        .setWhat(one.what())
                        .setDetail(one.detail())
                        .setMillis(one.millis())
                        .setStuck(one.stuck()));
        return out.build();
    }

    public static List<WorkerWait> decode(SlowWorkers slow) {
        return slow.getWaitsList().stream()
                .map(one ->
                        new WorkerWait(
                                WordsCodec.decode(one.getWorker()),
                                one.getWhat(),
                                one.getDetail(),
                                one.getMillis(),
                                one.getStuck()))
                .toList();
    }
}
