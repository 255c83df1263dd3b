package io.stoker.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.reservation.Windows;
import org.junit.jupiter.api.Test;

class RecurringWindowsTest {
    private static final long HOUR = 3_600_000;

    private final FreeIndex free = Clusters.eights(2);
    private final Windows windows = new Windows(free);
    private final PendingJob endless = Clusters.job(1, Clusters.spec(1, 8));

    private void maintainDaily(int node) {
        windows.put(Clusters.window("m" + node, true, 3 * HOUR, HOUR, "0 3 * * *", node));
    }

    @Test
    void aJobWithoutAnEndFindsTimeOnlyOnANodeWithoutAWindow() {
        maintainDaily(0);
        assertThat(windows.neverLeaveTimeFor(endless, 0)).isFalse();
        maintainDaily(1);
        assertThat(windows.neverLeaveTimeFor(endless, 0)).isTrue();
        assertThat(windows.neverLeaveTimeFor(endless, HOUR)).isTrue();
        windows.remove("m0");
        assertThat(windows.neverLeaveTimeFor(endless, HOUR)).isFalse();
    }

    @Test
    void aNewNodeGivesSuchAJobTime() {
        maintainDaily(0);
        maintainDaily(1);
        assertThat(windows.neverLeaveTimeFor(endless, 0)).isTrue();
        free.addNode(2, free.spec(0).orElseThrow());
        assertThat(windows.neverLeaveTimeFor(endless, 0)).isFalse();
    }
}
