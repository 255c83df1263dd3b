package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.PendingReason;
import io.stoker.model.Rejection;
import io.stoker.scheduler.cost.LimitReached;
import org.junit.jupiter.api.Test;

class StoredTextTest {

    private static String tooLarge(int fitting, String wants) {
        String why = "each wants %s on one real node".formatted(wants);
        return StoredText.plain(new Rejection.GangTooLarge(1, 2, fitting, why).message());
    }

    @Test
    void leavesOutAmountsOfZero() {
        assertThat(tooLarge(0, "6 GPUs, 0 thousandths of a core, 0 MiB"))
                .isEqualTo(
                        "workers: 2 requested, but no such worker fits on this cluster even when"
                                + " it is empty (each needs 6 GPUs on one real node)");
    }

    @Test
    void usesSingularsAndCores() {
        assertThat(tooLarge(1, "1 GPUs of type H100, 2500 thousandths of a core, 512 MiB"))
                .contains(
                        "at most 1 such worker fits",
                        "each needs 1 GPU of type H100, 2.5 cores, 512 MiB of memory on one");
    }

    private static String shown(PendingReason reason) {
        return StoredText.plain(reason.message());
    }

    @Test
    void rewordsLimits() {
        assertThat(shown(new PendingReason.QueueLimit("q", 1, 1, 0, 0, 0)))
                .isEqualTo("queue q has 1 running job; the limit is 1");
        assertThat(shown(new PendingReason.UserLimit("q", "ada", 1, 0, 1500, 1000, 2000)))
                .isEqualTo(
                        "user ada in queue q has a limit of 2 GPUs, with 1.500 in use; this job needs 1");
        assertThat(shown(new LimitReached.Amount("q", LimitReached.Kind.NETWORK, 0, 9, 8)))
                .isEqualTo("queue q has a limit of 8 Mbit/s of network; this job needs 9");
    }

    @Test
    void rewordsQuotas() {
        assertThat(shown(new PendingReason.QueueQuota("q", 4000, 4000, 2000, 0, 1000)))
                .isEqualTo(
                        "queue q has a quota of 4 GPUs and may borrow 2, with 4 GPUs in use and no GPUs available now; this job needs 1");
        assertThat(shown(new PendingReason.QueueQuota("q", 0, 0, -1, 1000, 2000)))
                .isEqualTo("queue q has no quota, with 1 GPU available now; this job needs 2");
    }

    @Test
    void rewordsBudgets() {
        long hour = 3_600_000;
        assertThat(shown(new PendingReason.BudgetExhausted("q", 0, 8 * hour, hour, 8 * hour, 0, 0)))
                .startsWith(
                        "queue q has a budget of 8.00 GPU-hours, with 8.00 committed to running jobs; this job needs 1.00; the budget resets at 1970");
        assertThat(shown(new LimitReached.Budget("q", 2_000_000, 0, 0, 2_000_000, 0, 0)))
                .startsWith("queue q has a budget of $2.00, with $2.00 spent; the budget resets");
    }

    @Test
    void rewordsReservationsOnlyForDisplay() {
        var reserved = new PendingReason.ReservedForOthers("r", 0, 1000);
        var maintenance = new PendingReason.MaintenanceWindow("m", 0, 1000);

        assertThat(reserved.message()).contains("room is kept by reservation r", "say `time");
        assertThat(maintenance.message()).contains("room is in maintenance (m)", "say `time");
        assertThat(shown(reserved)).contains("nodes are held by reservation r", "set `time");
        assertThat(shown(maintenance)).contains("nodes are in maintenance (m)", "set `time");
    }

    @Test
    void keepsOtherMessages() {
        assertThat(StoredText.plain("rank 0: exit 1")).isEqualTo("rank 0: exit 1");
    }
}
