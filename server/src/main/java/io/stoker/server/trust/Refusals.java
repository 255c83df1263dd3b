package io.stoker.server.trust;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts who was not let in, and why. The log names the first of each kind in a minute: whoever
/// knocks a thousand times shall not fill it. Safe for use by several threads.
public final class Refusals implements Consumer<UntrustedException> {

    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<Refusal, Tally> tallies = tallies();

    private static final class Tally {
        private long count;
        private long loggedAt;
    }

    private static Map<Refusal, Tally> tallies() {
        Map<Refusal, Tally> all = new EnumMap<>(Refusal.class);
        for (Refusal refusal : Refusal.values()) {
            all.put(refusal, new Tally());
        }
        return Collections.unmodifiableMap(all);
    }

    @Override
    public void accept(UntrustedException refused) {
        Tally tally = tally(refused.refusal());
        long now = System.nanoTime();
        synchronized (tally) {
            tally.count++;
            if (tally.count > 1 && now - tally.loggedAt < QUIET_NANOS) {
                return;
            }
            tally.loggedAt = now;
        }
        LOG.warn("not let in: {}", refused.getMessage());
    }

    /// {@return how many were refused for this reason}
    public long count(Refusal refusal) {
        Tally tally = tally(refusal);
        synchronized (tally) {
            return tally.count;
        }
    }

    /// Shows the counts as `stoker_members_refused_total`.
    public void register(PrometheusRegistry registry) {
        CounterWithCallback.builder()
                .name("stoker_members_refused_total")
                .help("Machines and connections that were not let in, by reason")
                .labelNames("reason")
                .callback(callback -> {
                    for (Refusal refusal : Refusal.values()) {
                        callback.call(count(refusal), refusal.word());
                    }
                })
                .register(registry);
    }

    private Tally tally(Refusal refusal) {
        Tally tally = tallies.get(refusal);
        if (tally == null) {
            throw new IllegalStateException("no tally for " + refusal);
        }
        return tally;
    }
}
