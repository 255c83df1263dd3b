package io.stoker.model.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RungTest {

    @Test
    void rungsAreAtATenthAndAThirdOfAKnownTotal() {
        assertThat(
                        LongStream.of(-1, 9, 10, 33, 34, 99, 100)
                                .mapToInt(step -> Rung.numberAt(step, 100)))
                .containsExactly(0, 0, 1, 1, 2, 2, 0);
    }

    @Test
    void withoutATotalTheyAreAtPowersOfThree() {
        assertThat(
                        LongStream.of(-1, 2, 3, 8, 9, 27, Long.MAX_VALUE)
                                .mapToInt(step -> Rung.numberAt(step, 0)))
                .containsExactly(0, 0, 3, 3, 4, 5, 41);
    }
}
