package io.stoker.agent.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StepRoomTest {
    private static final List<Integer> ALL = List.of(0, 1);

    private final StepRoom room = new StepRoom(2, new StepSize(4, 8, 1_000));

    @ParameterizedTest
    @CsvSource({"1,0,0,8", "0,3,0,4", "0,0,600,2", "1,4,100,4"})
    void stepsFillAllWorkersAndThenWait(int gpus, int cores, int memory, int fitting) {
        var size = new StepSize(gpus, cores, memory);
        for (int step = 0; step < fitting; step++) {
            assertThat(room.find(size, 1, List.of(), ALL)).contains(List.of(step % 2));
            room.hold(size, Set.of(step % 2), 1);
        }
        assertThat(room.find(size, 1, List.of(), ALL)).isEmpty();
        assertThat(room.find(StepSize.NONE, 2, List.of(), ALL)).contains(ALL);

        room.hold(size, Set.of(1), -1);
        assertThat(room.find(size, 1, List.of(), ALL)).contains(List.of(1));
    }

    @Test
    void aStepWaitsForTheWorkerThatItNames() {
        var whole = new StepSize(4, 8, 0);
        room.hold(whole, Set.of(0), 1);

        assertThat(room.find(whole, 1, List.of(List.of(0)), List.of(1))).isEmpty();
        assertThat(room.find(whole, 2, List.of(), ALL)).isEmpty();
    }

    @Test
    void aStepTakesAnyWorkerOfTheNodeThatItNamesButNoneTwice() {
        var whole = new StepSize(4, 8, 0);
        assertThat(room.find(whole, 2, List.of(ALL, ALL), List.of())).contains(ALL);
        room.hold(whole, Set.of(0), 1);

        assertThat(room.find(whole, 1, List.of(ALL), List.of())).contains(List.of(1));
        assertThat(room.find(whole, 2, List.of(ALL), List.of(1))).isEmpty();
    }
}
