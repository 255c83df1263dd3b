package io.stoker.server.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PacingTest {
    private static final long MILLI = 1_000_000;

    @Test
    void planningYieldsToRequestsOnlyForABoundedTime() {
        var pace = new PlanningPace();
        assertThat(pace.waitNanos(30 * MILLI, false)).isZero();
        assertThat(pace.waitNanos(90 * MILLI, true)).isEqualTo(140 * MILLI);
        assertThat(pace.waitNanos(230 * MILLI, true)).isZero();
        pace.ran();
        assertThat(pace.waitNanos(300 * MILLI, true)).isEqualTo(200 * MILLI);
    }

    @Test
    void reportsKeepTheirOrderAndPassAStalledJournalInBatches() {
        var batches = new ReportBatches(0);
        List<Message.Ask> all =
                Stream.generate(() ->
                                new Message.Ask(
                                        Command.FreeMemory::new,
                                        false,
                                        false,
                                        new CompletableFuture<>()))
                        .limit(1_000)
                        .toList();
        var admitted = new ArrayList<Message.Ask>();
        all.forEach(batches::add);
        batches.callerSeen(0);
        batches.admit(0, admitted::add);
        batches.answered();
        batches.admit(0, admitted::add);
        assertThat(admitted).hasSize(ReportBatches.BATCH + 1);
        batches.admit(ReportBatches.MAX_PAUSE_NANOS, admitted::add);
        assertThat(admitted).hasSize(2 * ReportBatches.BATCH + 1);
        batches.admit(2_000 * MILLI, admitted::add);
        assertThat(admitted).isEqualTo(all);
    }
}
