package io.stoker.spec.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.sbatch.AskedGpus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GpuNamesTest {
    private static GpuSpec gpu(String driverName) {
        return new GpuSpec("", GpuNames.shortName(driverName), 1, false)
                .withVariant(GpuNames.variant(driverName));
    }

    private static List<String> read(String name, GpuSpec... cluster) {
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
        var job =
                (JobFile.Accepted)
                        JobFile.parse("{run: x, gpus: '" + name + ":1'}", Format.YAML, defaults);
        return job.spec().worker().gpus().types();
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    NVIDIA RTX 6000 Ada Generation,      RTX6000-Ada,      RTX6000Ada,     Quadro RTX 6000
                    Quadro RTX 6000,                     RTX6000-Quadro,   quadro_rtx_6000, NVIDIA RTX 6000 Ada Generation
                    NVIDIA RTX 4000 SFF Ada Generation,  RTX4000-SFFAda,   4000sffada,     NVIDIA RTX 4000 Ada Generation
                    NVIDIA RTX A6000,                    RTXA6000,         a6000,          Quadro RTX 6000
                    NVIDIA GeForce RTX 3080 Ti,          RTX3080-Ti,       RTX3080Ti,      NVIDIA GeForce RTX 3080
                    NVIDIA GeForce RTX 4070 Ti SUPER,    RTX4070-TiSUPER,  4070tisuper,    NVIDIA GeForce RTX 4070 Ti
                    NVIDIA GeForce RTX 4070,             RTX4070-Base,     rtx4070base,    NVIDIA GeForce RTX 4070 SUPER
                    NVIDIA GeForce RTX 4090,             RTX4090,          4090,           NVIDIA T400
                    NVIDIA GeForce RTX 4090 D,           RTX4090-D,        4090d,          NVIDIA GeForce RTX 4090
                    NVIDIA TITAN RTX,                    TITANRTX,         titan_rtx,      NVIDIA TITAN V
                    NVIDIA GB200,                        GB200,            gb200-nvl72,    NVIDIA B200
                    NVIDIA GH200 480GB,                  GH200,            gh200,          NVIDIA H200
                    NVIDIA GB10,                         GB10,             gb10,           NVIDIA GB200
                    AMD Instinct MI300X OAM,             MI300X,           mi300x,         AMD Instinct MI300A
                    AMD Instinct MI250X / MI250,         MI250X,           instinct_mi250x, AMD Instinct MI210
                    AMD INSTINCT MI250 (MCM) OAM AC MBA, MI250,            mi250,          Instinct MI210
                    Instinct MI210,                      MI210,            amd-mi210,      Radeon Instinct MI50
                    AMD Radeon RX 7900 XTX,              RX7900-XTX,       7900xtx,        AMD Radeon RX 7900 XT
                    AMD Radeon Pro W6800,                PROW6800,         w6800,          AMD Radeon RX 6800
                    """)
    void everyNameOfACardMatchesItAndNoOther(
            String driver, String exact, String usual, String otherCard) {
        GpuSpec own = gpu(driver);
        GpuSpec other = gpu(otherCard);
        assertThat(own.exactType()).isEqualTo(exact);
        for (String name :
                List.of(driver, exact, usual, AskedGpus.of(usual + ":1").orElseThrow().type())) {
            assertThat(read(name, own, other)).as(name).containsExactly(exact);
            assertThat(read(name, own.withVariant("")))
                    .as("%s on an older agent", name)
                    .containsExactly(own.type());
        }
        assertThat(read(own.type(), own, other)).containsExactly(own.type());
    }

    @Test
    void aMissingEditionIsNotServedByAnother() {
        assertThat(read("RTX6000Ada", gpu("Quadro RTX 6000"))).containsExactly("RTX6000-Ada");
    }
}
