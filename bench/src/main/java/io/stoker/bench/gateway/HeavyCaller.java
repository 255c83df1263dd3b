package io.stoker.bench.gateway;

import io.stoker.bench.gateway.Callers.Sample;
import io.stoker.bench.gateway.GatewayRig.Target;
import io.stoker.bench.rig.HttpLink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// A light caller beside one who offers 20 times what a service can answer.
final class HeavyCaller {
    private static final int SLOTS = 2;
    private static final int QUEUE_SIZE = 40;
    private static final int TIMES_CAPACITY = 20;
    private static final long RUN_MILLIS = 10_000;

    /// No multiple of a request's time, so that arrivals meet every phase.
    private static final long LIGHT_GAP_MILLIS = 437;

    record Outcome(List<Sample> light, List<Sample> heavy) {}

    private HeavyCaller() {}

    static Outcome run(GatewayRig rig, Target gateway) throws IOException, InterruptedException {
        rig.serve("shared", 1, Map.of("maxConcurrency", SLOTS, "queueSize", QUEUE_SIZE));
        Target light = gateway.withKey(rig.key("light", "shared"));
        Target heavy = gateway.withKey(rig.key("heavy", "shared"));
        // A new replica's first answer is slow.
        call(heavy, 0).get();
        List<Callable<Sample>> calls = new ArrayList<>();
        for (long at = 1_000; at < RUN_MILLIS; at += LIGHT_GAP_MILLIS) {
            calls.add(call(light, at)::get);
        }
        int lights = calls.size();
        for (long at = 0;
                at < RUN_MILLIS;
                at += StandInReplica.SLOW_MILLIS / SLOTS / TIMES_CAPACITY) {
            calls.add(call(heavy, at)::get);
        }
        List<Sample> all = Callers.all(Executors.newVirtualThreadPerTaskExecutor(), calls);
        return new Outcome(all.subList(0, lights), all.subList(lights, all.size()));
    }

    private static Supplier<Sample> call(Target target, long delayMillis) {
        return () -> {
            LockSupport.parkNanos(delayMillis * 1_000_000);
            long sent = System.nanoTime();
            try (HttpLink link = new HttpLink(target.port(), target.key())) {
                int status =
                        link.post(Callers.PATH + "?slow", Callers.body("shared", false)).status();
                return new Sample(sent, System.nanoTime() - sent, status == 200);
            } catch (IOException failed) {
                return new Sample(sent, System.nanoTime() - sent, false);
            }
        };
    }
}
