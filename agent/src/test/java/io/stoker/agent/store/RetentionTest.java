package io.stoker.agent.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.store.Retention.Status;
import io.stoker.agent.store.chunk.ContentId;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private static final Retention TWO_AND_AN_HOUR = new Retention(2, 3_600_000, 1 << 20);

    private static Kept saved(long job, long epoch, int rank, long step, long at) {
        ContentId id = new ContentId(job, epoch, rank, step);
        return new Kept(id, Origin.whole(job, epoch, rank, step), "step-" + step, at, 100);
    }

    private static List<Long> steps(List<Kept> some) {
        return some.stream().map(one -> one.origin().step()).toList();
    }

    @Test
    void keepsTheNewestOfEachWorker() {
        List<Kept> job =
                List.of(
                        saved(1, 1, 0, 100, 10),
                        saved(1, 1, 0, 200, 20),
                        saved(1, 1, 0, 300, 30),
                        saved(1, 1, 1, 100, 11),
                        saved(1, 1, 1, 200, 21));

        List<Kept> outdated =
                TWO_AND_AN_HOUR.outdated(job, OptionalLong.empty(), 40, _ -> Status.UNSIGNED);

        assertThat(outdated).containsExactly(job.getFirst());
    }

    @Test
    void keepsEveryPartThatOneWorkerSaves() {
        List<Kept> job =
                Stream.of(0, 1, 2, 3)
                        .map(part -> new Origin(1, 1, 0, 100, part, 4))
                        .map(one -> new Kept(new ContentId(1, 1, 0, one.part()), one, "", 10, 100))
                        .toList();

        assertThat(TWO_AND_AN_HOUR.outdated(job, OptionalLong.empty(), 40, _ -> Status.UNSIGNED))
                .isEmpty();
    }

    @Test
    void anAttemptThatWentBackInItsWorkHasTheNewestCheckpoint() {
        List<Kept> job =
                List.of(
                        saved(1, 1, 0, 900, 10),
                        saved(1, 1, 0, 1_000, 20),
                        saved(1, 2, 0, 910, 15));

        assertThat(
                        steps(
                                TWO_AND_AN_HOUR.outdated(
                                        job, OptionalLong.empty(), 40, _ -> Status.UNSIGNED)))
                .containsExactly(900L);
    }

    @Test
    void dropsEverythingOfAJobSomeTimeAfterItsEnd() {
        List<Kept> job = List.of(saved(1, 1, 0, 100, 10), saved(1, 1, 0, 200, 20));

        assertThat(
                        TWO_AND_AN_HOUR.outdated(
                                job, OptionalLong.of(50), 3_600_049, _ -> Status.UNSIGNED))
                .isEmpty();
        assertThat(
                        TWO_AND_AN_HOUR.outdated(
                                job, OptionalLong.of(50), 3_600_050, _ -> Status.UNSIGNED))
                .isEqualTo(job);
    }

    @Test
    void forRoomEndedJobsGoFirstAndTheNewestOfALiveJobNever() {
        List<Kept> all =
                List.of(
                        saved(1, 1, 0, 100, 10),
                        saved(1, 1, 0, 200, 20),
                        saved(2, 1, 0, 300, 30),
                        saved(2, 1, 0, 400, 40));

        assertThat(steps(TWO_AND_AN_HOUR.expendable(all, job -> job == 2, _ -> Status.UNSIGNED)))
                .containsExactly(300L, 400L, 100L);
    }

    @Test
    void refusesToKeepNothing() {
        assertThatThrownBy(() -> new Retention(0, 1, 1))
                .hasMessageContaining("expected to keep a checkpoint or more");
    }

    @Test
    void whatARemovedWorkerSavesPrunesNoSignedCheckpoint() {
        List<Kept> job = Stream.of(1, 2, 3, 4).map(step -> saved(1, 1, 0, step, step)).toList();

        List<Kept> outdated =
                TWO_AND_AN_HOUR.outdated(
                        job,
                        OptionalLong.empty(),
                        40,
                        one -> one.origin().step() == 1 ? Status.SIGNED : Status.REFUSABLE);

        assertThat(steps(outdated)).containsExactly(2L);
    }

    @Test
    void checkpointsOfReplacedWorkersDoNotPileUp() {
        List<Kept> job = Stream.of(1, 2, 3, 4).map(n -> saved(1, 1, n, n, n)).toList();

        assertThat(
                        steps(
                                TWO_AND_AN_HOUR.outdated(
                                        job, OptionalLong.empty(), 40, _ -> Status.SIGNED)))
                .containsExactly(1L, 2L);
    }
}
