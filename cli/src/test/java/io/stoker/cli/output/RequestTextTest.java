package io.stoker.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestTextTest {
    @Test
    void namesTheUnitOfEachRole() {
        assertThat(RequestText.of("1x1", true)).isEqualTo("1 virtual GPU");
        assertThat(RequestText.of("1x0.5 cpu + 16x8 H100", false))
                .isEqualTo("0.5 CPUs + 16 x 8 H100 GPUs");
        assertThat(RequestText.of("1x1g.10gb A100", false)).isEqualTo("MIG 1g.10gb A100");
    }
}
