package io.stoker.gateway;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The calls in progress, and what they share. One sweep checks all their timeouts, which costs
/// less than a timer for each token. Belongs to the event loop.
final class OpenCalls {
    private static final long SWEEP_MILLIS = 100;
    private static final long PAUSE_MILLIS = 500;

    final EventLoop loop;
    final MemoryBudget memory;
    final GatewayMetrics metrics;
    final KeyLimits keys = new KeyLimits();
    final long bodyTimeoutMillis;
    private final Set<Call> calls = new LinkedHashSet<>();
    private boolean sweeping;
    private boolean skipped;
    private long sweptAt;

    OpenCalls(EventLoop loop, MemoryBudget memory, GatewayMetrics metrics, long bodyTimeoutMillis) {
        this.loop = loop;
        this.memory = memory;
        this.metrics = metrics;
        this.bodyTimeoutMillis = bodyTimeoutMillis;
    }

    void add(Call call) {
        calls.add(call);
        if (!sweeping) {
            sweeping = true;
            loop.after(SWEEP_MILLIS, this::sweep);
        }
    }

    void remove(Call call) {
        calls.remove(call);
    }

    private void sweep() {
        long now = EventLoop.now();
        // After a pause of this process, what arrived meanwhile is read first.
        skipped = !skipped && now - sweptAt > PAUSE_MILLIS;
        sweptAt = now;
        if (!skipped) {
            List.copyOf(calls).forEach(call -> call.guarded(() -> call.checkTimeout(now)));
        }
        sweeping = !calls.isEmpty();
        if (sweeping) {
            loop.after(SWEEP_MILLIS, this::sweep);
        }
    }
}
