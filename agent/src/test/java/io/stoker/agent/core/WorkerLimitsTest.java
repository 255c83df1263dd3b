package io.stoker.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import org.junit.jupiter.api.Test;

class WorkerLimitsTest {
    private static final WorkerLimits DEADLINE = new WorkerLimits(5_000, Cause.DEADLINE, 0, 0, 0);

    @Test
    void anEndOrTimeBeyondTheLeaseIsToBeEnforced() {
        assertThat(WorkerLimits.NONE.any()).isFalse();
        assertThat(DEADLINE.any()).isTrue();
        assertThat(new WorkerLimits(Long.MAX_VALUE, Cause.TIMEOUT, 0, 0, 1).any()).isTrue();
    }

    @Test
    void aTimeLimitCountsOnlyWhenItEndsBeforeTheDeadline() {
        assertThat(DEADLINE.started(1_000, 4_000)).isEqualTo(DEADLINE);
        assertThat(DEADLINE.started(1_000, 3_999))
                .isEqualTo(new WorkerLimits(4_999, Cause.TIMEOUT, 0, 0, 0));
    }

    @Test
    void aWorkerWithoutALeadIsNeverAskedToSave() {
        assertThat(DEADLINE.started(0, 1_000).saveAt()).isEqualTo(Long.MAX_VALUE);
    }
}
