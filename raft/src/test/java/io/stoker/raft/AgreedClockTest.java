package io.stoker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Whose time counts when the members' clocks differ.
class AgreedClockTest {
    private static final long DAY = 86_400_000;
    private static final long NOW = 100 * DAY;

    private long wall = NOW;
    private long passed;
    private final AgreedClock clock = new AgreedClock(() -> wall, () -> passed * 1_000_000);

    private long among(int members, long... others) {
        clock.heard(members, LongStream.of(others).mapToObj(clock::reading).toList());
        return clock.millis();
    }

    @Test
    void isTheOwnUnlessAMajorityIsFarOnOneSide() {
        assertThat(among(1)).isEqualTo(NOW);
        assertThat(among(2, NOW + DAY)).isEqualTo(NOW);
        assertThat(among(3, NOW + DAY)).isEqualTo(NOW);
        assertThat(among(3, NOW + DAY, NOW + 500)).isEqualTo(NOW);
        assertThat(among(3, NOW + DAY, NOW - DAY)).isEqualTo(NOW);
        assertThat(among(5, NOW - DAY, NOW - DAY, NOW, NOW)).isEqualTo(NOW);
        assertThat(among(5, NOW - DAY, NOW - DAY, NOW - 9 * DAY, NOW)).isEqualTo(NOW - DAY);
    }

    @Test
    void takesNoPartInAJumpOfTheOwnClock() {
        among(3, NOW - 5, NOW + 5);
        passed = 1_000;

        wall = NOW + DAY;
        assertThat(clock.millis()).isEqualTo(NOW + 1_005);
        wall = NOW - DAY;
        assertThat(clock.millis()).isEqualTo(NOW + 995);
        wall = NOW + 1_000;
        assertThat(clock.millis()).isEqualTo(wall);
    }
}
