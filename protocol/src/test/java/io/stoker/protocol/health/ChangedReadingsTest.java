package io.stoker.protocol.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.protocol.proto.GpuTelemetry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangedReadingsTest {
    private static final GpuTelemetry QUIET =
            GpuTelemetry.newBuilder()
                    .setAvailable(true)
                    .setUtilizationRatio(0.05)
                    .setMemoryUsedBytes(1L << 30)
                    .setTemperatureCelsius(60)
                    .setPowerWatts(300)
                    .setEnergyMillijoules(1_000)
                    .build();

    private final ChangedReadings readings = new ChangedReadings();

    private boolean sends(GpuTelemetry.Builder second) {
        return !readings.toSend(List.of(QUIET, second.setIndex(1).build())).isEmpty();
    }

    @Test
    void steadyReadingsAreInEveryFifthHeartbeat() {
        assertThat(
                        IntStream.range(0, 12)
                                .filter(i ->
                                        sends(
                                                QUIET.toBuilder()
                                                        .setPowerWatts(300 + i % 3)
                                                        .setEnergyMillijoules(1_000L * (i + 1)))))
                .containsExactly(0, 5, 10);
    }

    @Test
    void eachChangeIsInTheNextHeartbeat() {
        for (GpuTelemetry.Builder changed :
                List.of(
                        QUIET.toBuilder().setXid(79),
                        QUIET.toBuilder().setEccUncorrected(1),
                        QUIET.toBuilder().setAvailable(false),
                        QUIET.toBuilder().setUnknown(4),
                        QUIET.toBuilder().setUtilizationRatio(0),
                        QUIET.toBuilder().setUtilizationRatio(0.5),
                        QUIET.toBuilder().setMemoryUsedBytes(2L << 30),
                        QUIET.toBuilder().setTemperatureCelsius(70),
                        QUIET.toBuilder().setPowerWatts(400),
                        QUIET.toBuilder().setEnergyMillijoules(0))) {
            readings.repeat();
            assertThat(sends(QUIET.toBuilder())).isTrue();
            assertThat(sends(QUIET.toBuilder())).isFalse();
            assertThat(sends(changed)).as("%s", changed).isTrue();
        }
    }

    @Test
    void smallStepsAddUp() {
        assertThat(
                        IntStream.range(0, 4)
                                .filter(i ->
                                        sends(QUIET.toBuilder().setTemperatureCelsius(60 + 2 * i))))
                .containsExactly(0, 3);
    }
}
