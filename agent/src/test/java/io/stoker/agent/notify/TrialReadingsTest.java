package io.stoker.agent.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.search.Rung;
import io.stoker.model.search.TrialReport;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class TrialReadingsTest {
    private static final WorkerKey WORKER = new WorkerKey(1, 1, 0);

    private final ProgressBoard board = new ProgressBoard(_ -> {});

    @Test
    void theValuesAtTheRungsAndTheLastOutliveHeartbeatsAndTheWorker() {
        board.follow(WORKER, "loss");
        for (int step = 1; step <= 90; step++) {
            board.add(WORKER, new Said.Progress(step, 90));
            board.add(WORKER, new Said.Scalar("loss", -step, -1));
            board.add(WORKER, new Said.Scalar("norm", 7, step));
        }
        board.forget(WORKER);
        board.take();

        List<Rung> rungs = List.of(new Rung(1, -9), new Rung(2, -30));
        assertThat(board.trial(WORKER, true))
                .hasValue(new TrialReport(rungs, OptionalDouble.of(-90)));
        assertThat(board.trial(WORKER, false))
                .hasValue(new TrialReport(rungs, OptionalDouble.empty()));
    }
}
