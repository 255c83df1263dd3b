package io.stoker.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.gpu.Gpus;
import io.stoker.agent.gpu.StandIn;
import io.stoker.agent.kernel.Incidents;
import io.stoker.agent.machine.Baseline;
import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeCheck;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which answers of the driver become faults and findings, against a stand-in for NVML.
class GpuJudgeTest {
    private static final String OFF_THE_BUS = "0 Xid 79: GPU has fallen off the bus";
    @TempDir Path directory;
    private final List<String> faults = new ArrayList<>();
    private StandIn driver;
    private Gpus gpus;
    private GpuJudge judge;
    private Incidents log;
    private long now = 1_000_000;

    @BeforeEach
    void open() throws Exception {
        // GPU 0 has an older driver's events.
        driver = new StandIn(directory).say("uncorrected 0 0 3", "eventTypes 0 0 8");
        gpus = driver.open();
        judge =
                new GpuJudge(
                        new Baseline(directory),
                        (gpu, _, message) -> faults.add(gpu + " " + message));
        log = new Incidents((event, incident) -> judge.logged(now, event, incident));
        after(1);
    }

    @AfterEach
    void close() {
        gpus.close();
    }

    private List<String> after(int seconds, String... answers) {
        faults.clear();
        driver.say(answers);
        for (int i = 0; i < seconds; i++) {
            now += 1_000;
            judge.sampled(now, gpus.read(), gpus);
        }
        return faults;
    }

    @Test
    void judgesEveryXidEachTimeItOccurs() {
        assertThat(after(1, "event 0 8 74", "event 0 8 45"))
                .containsExactly("0 Xid 74: NVLink error");
        assertThat(after(2, "event 0 8 79", "event 0 8 79")).containsExactly(OFF_THE_BUS);
        assertThat(after(1, "event 0 8 79")).containsExactly(OFF_THE_BUS);
        assertThat(after(1, "event 1 16384 0"))
                .containsExactly("1 the driver reports the GPU as unavailable");
    }

    @Test
    void errorsOfProgramsAreNothingAndOtherMildOnesAreFindings() {
        assertThat(after(1, "event 0 8 31", "event 0 8 13", "event 1 8 92")).isEmpty();
        assertThat(judge.findings())
                .containsExactly(
                        new Finding(
                                1,
                                "GPU-1",
                                Finding.Kind.XID,
                                "Xid 92: high rate of single-bit memory errors"));
        now += 86_400_000;
        after(1);
        assertThat(judge.findings()).isEmpty();
    }

    @Test
    void onlyNewUncontainedMemoryErrorsAreAFault() {
        assertThat(after(1, "uncorrected 0 999 0")).isEmpty();
        assertThat(after(4, "uncorrected 0 0 3")).isEmpty();
        assertThat(after(4, "uncorrected 0 0 5"))
                .containsExactly("0 2 uncorrectable memory errors");
        assertThat(after(1, "uncorrected 1 0 1")).isEmpty();
        assertThat(after(4, "event 1 8 94")).isEmpty();
    }

    @Test
    void aFloodOfXidsGivesFewReports() {
        int reports = 0;
        for (int second = 0; second < 30; second++) {
            for (int line = 0; line < 1_000; line++) {
                log.add("NVRM: Xid (PCI:0000:9a:00): " + line % 200 + ", x");
            }
            reports += after(1).size();
        }
        assertThat(reports).isEqualTo(8);
        assertThat(judge.findings()).hasSize(1);
    }

    @Test
    void theKernelLogNamesGpusByAddressAndSwitchesDrainOnlyOnTheirOwn() {
        log.add("[10.0] NVRM: Xid (PCI:0000:9b:00): 149, NETIR Nonfatal XC0 i0 Link 1 (0x0)");
        log.add("[20.0] NVRM: GPU 0000:9a:00.0: GPU has fallen off the bus.");
        log.add("[32.0] nvidia-nvswitch0: SXid (PCI:0000:05:00.0): 20034, Fatal, Link 6 down");
        log.add("[40.0] NVRM: Xid (PCI:0000:01:00): 79, of a virtual machine");
        assertThat(after(1)).containsExactly(OFF_THE_BUS);
        log.add("[900.0] NVRM: Xid (PCI:0000:9b:00): 149, NETIR Fatal XC0 i0 Link 1 (0x0)");
        log.add("[999.0] nvidia-nvswitch0: SXid (PCI:0000:05:00.0): 24007, Fatal, timeout");
        assertThat(after(1))
                .containsExactly(
                        "1 Xid 149: NVLink error",
                        "-1 kernel log: SXid 24007: Fatal, timeout at PCI 0000:05:00");
    }

    @Test
    void aGpuIsSoundAgainOnlyAfterAResetAndACheck() {
        after(1, "event 0 8 48", "event 1 8 119", "recovery 1 0 1");
        assertThat(judge.verdicts(now, now))
                .containsExactly(new NodeCheck.Gpu(1, "the driver asks for a reset of the GPU", 0));
        after(1, "recovery 1 0 0", "event 1 32768 0");
        assertThat(judge.verdicts(now + 5, now - 1)).isEmpty();
        assertThat(judge.verdicts(now + 5, now)).containsExactly(new NodeCheck.Gpu(1, "", 5));
    }

    @Test
    void aProcessOfNoJobIsAFinding() {
        long parent = ProcessHandle.current().parent().orElseThrow().pid();
        driver.say("process 0 0 " + ProcessHandle.current().pid(), "process 1 0 " + parent);
        for (int minute = 0; minute < 5; minute++) {
            now += 60_000;
            after(10);
        }
        assertThat(judge.findings())
                .singleElement()
                .matches(one -> one.gpu() == 1 && one.kind() == Finding.Kind.FOREIGN_PROCESS);
    }
}
