package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.advice.Advisor;
import io.stoker.model.pending.PendingReason;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A reason counts only the free GPUs that its job may use.
class FreeGpusInReasonsTest extends RulesCluster {

    private List<PendingReason> advice(long id) {
        return Advisor.over(t.state().image(), t.now).waiting(id).orElseThrow().reasons();
    }

    @Test
    void aCycleLeavesOutExcludedNodes() {
        submit(on("n0", job(1, 3)));
        submit(on("n1", job(1, 2)));
        long id = submit(on("n0", job(4, 1)));

        var reason = new PendingReason.Resources(4, 1, 1_000, 4_000);
        assertThat(t.state().pending().reasonFor(id)).contains(reason);
        assertThat(advice(id)).containsExactly(reason);
    }

    @Test
    void adviceLeavesThemOutAlsoWhereJobsWereRefusedTogether() {
        submit(on("n0", job(1, 3)));
        submit(on("n1", job(1, 3)));
        submit(job(1, 2));
        long id = submit(on("n0", job(1, 2)));

        assertThat(advice(id)).containsExactly(new PendingReason.Resources(1, 0, 1_000, 2_000));
    }
}
