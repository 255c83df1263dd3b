package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.MigDevice;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.spec.document.Format;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterGpusTest {
    private static final GpuSpec SXM = new GpuSpec("", "H100", 81_559, false).withVariant("SXM");
    private static final GpuSpec NVL = new GpuSpec("", "H100", 95_830, false).withVariant("NVL");

    private static GpuRequest read(String gpus, GpuSpec... cluster) {
        var defaults =
                new JobFile.Defaults(
                        0,
                        "ana",
                        _ -> OptionalLong.empty(),
                        () -> Stream.of(cluster).map(GpuSpec::type).distinct().toList(),
                        () -> Stream.of(cluster),
                        _ -> JobSpec.DEFAULT_QUEUE,
                        _ -> QueueAdmission.OPEN,
                        Stream::empty,
                        Optional::empty);
        return ((JobFile.Accepted)
                        JobFile.parse("{run: x, gpus: " + gpus + "}", Format.YAML, defaults))
                .spec()
                .worker()
                .gpus();
    }

    @Test
    void aNominalSizeFitsTheCardThatReportsALittleLess() {
        assertThat(read("{memory: 80GiB}", SXM, NVL).memoryMib()).isEqualTo(81_559);
        assertThat(read("{memory: 80G" + "B}", SXM).memoryMib()).isEqualTo(81_559);
        assertThat(read("{memory: 94GiB}", SXM, NVL).memoryMib()).isEqualTo(95_830);
        assertThat(read("{memory: 81GiB}", SXM).memoryMib()).isEqualTo(81 << 10);
        assertThat(read("{memory: 81600MiB}", SXM).memoryMib()).isEqualTo(81_600);
    }

    @Test
    void aVariantCountsWhereTheClusterHasSeveral() {
        assertThat(read("h100_nvl", SXM, NVL).types()).containsExactly("H100-NVL");
        assertThat(read("H100-SXM5", SXM, NVL).types()).containsExactly("H100-SXM");
        assertThat(read("H100", SXM, NVL).types()).containsExactly("H100");
        assertThat(read("{type: [H100-NVL, H100]}", SXM, NVL).types()).containsExactly("H100");
        assertThat(read("H100-SXM5", SXM).types()).containsExactly("H100");
    }

    @Test
    void aSliceCountsAsTheShareThatItsDriverReports() {
        var card =
                new GpuSpec(
                        "",
                        "X900",
                        280 << 10,
                        false,
                        Isolation.HARDWARE,
                        List.of(
                                new MigDevice("a", "1g.35gb", 0, 1),
                                new MigDevice("b", "3g.139gb", 4, 4)),
                        "");
        assertThat(read("{mig: 1g.35gb}").milliEach()).isEqualTo(250);
        assertThat(read("{mig: 1g.35gb}", card).milliEach()).isEqualTo(125);
        assertThat(read("{mig: 3g.139gb, type: X900}", card).milliEach()).isEqualTo(500);
    }
}
