package io.stoker.server.shell;

import io.stoker.control.Effect;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the decisions of this leader's plans that the commit refused, and logs one a minute.
final class PlanRefusals {
    private static final Logger LOG = LoggerFactory.getLogger(PlanRefusals.class);
    private static final long LOG_INTERVAL_MILLIS = 60_000;

    private final AtomicLong count = new AtomicLong();
    private long nextLogAt;

    void record(Effect.Recorded plan) {
        if (plan.refused().isEmpty()) {
            return;
        }
        long total = count.addAndGet(plan.refused().size());
        if (plan.at() >= nextLogAt) {
            nextLogAt = plan.at() + LOG_INTERVAL_MILLIS;
            var first = plan.refused().entrySet().iterator().next();
            LOG.warn(
                    "the plan for job {} was refused: {} ({} refusals since the start)",
                    first.getKey(),
                    first.getValue().message(),
                    total);
        }
    }

    long count() {
        return count.get();
    }
}
