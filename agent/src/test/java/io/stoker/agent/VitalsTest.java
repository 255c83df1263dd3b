package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.gpu.Gpus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which driver events become GPU faults, against a compiled stand-in for NVML.
class VitalsTest {

    /// Delivers `XIDS` on GPU 0, where 0 ends one sample's events. Then GPU 1 reports Xid 48.
    private static final String STUB =
            """
            typedef struct { void* gpu; unsigned long long type, data; unsigned int gi, ci; } event;
            static int gpus[2], xids[] = {XIDS, 0}, next, samples;
            int nvmlInit_v2(void) { return 0; }
            int nvmlDeviceGetCount_v2(unsigned int* n) { *n = 2; return 0; }
            int nvmlDeviceGetHandleByIndex_v2(unsigned int i, void** d) { *d = &gpus[i]; return 0; }
            int nvmlDeviceGetTotalEccErrors(void* d, int kind, int of, unsigned long long* n) {
              *n = d == gpus && samples++ ? ECC : 1; return 0; }
            int nvmlEventSetCreate(void** set) { *set = &next; return 0; }
            int nvmlDeviceRegisterEvents(void* d, unsigned long long kinds, void* set) { return 0; }
            int nvmlEventSetWait_v2(void* set, event* e, unsigned int millis) {
              int count = sizeof xids / sizeof *xids, at = next > count ? next : next++;
              e->type = 8; e->gpu = &gpus[at == count];
              e->data = at < count ? xids[at] : at == count ? 48 : 0;
              return e->data ? 0 : 10; }
            """;

    private static final String LAST = "1 Xid 48: uncorrectable memory error";
    private static final String OFF_THE_BUS = "0 Xid 79: GPU has fallen off the bus";

    @TempDir Path directory;

    private List<String> faults(String xids, int eccErrors) throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/gcc")), "there is no gcc to compile the stub");
        String text = STUB.replace("XIDS", xids).replace("ECC", Integer.toString(eccErrors));
        String source = Files.writeString(directory.resolve("stub.c"), text).toString();
        String library = directory.resolve("stub.so").toString();
        Process gcc = new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library, source).start();
        assertThat(gcc.waitFor()).isZero();
        List<String> faults = new CopyOnWriteArrayList<>();
        Gpus gpus = Gpus.open(library, 0, "node-1");
        try (var _ = new Vitals(gpus, 5, (gpu, message) -> faults.add(gpu + " " + message))) {
            Processes.await(() -> faults.contains(LAST));
        }
        return faults.stream().filter(fault -> !fault.equals(LAST)).toList();
    }

    @Test
    void judgesEveryXidBetweenTwoSamples() throws Exception {
        assertThat(faults("0, 74, 45", 1)).containsExactly("0 Xid 74: NVLink error");
    }

    @Test
    void reportsTheSameXidEachTimeItOccurs() throws Exception {
        assertThat(faults("0, 79, 0, 0, 79", 1)).containsExactly(OFF_THE_BUS, OFF_THE_BUS);
    }

    @Test
    void reportsAnXidFromBeforeTheFirstSampleOnce() throws Exception {
        assertThat(faults("79, 79, 0, 0", 1)).containsExactly(OFF_THE_BUS);
    }

    @Test
    void takesXidsThatAProgramCanCauseAsNoFailure() throws Exception {
        assertThat(faults("0, 31", 1)).isEmpty();
    }

    @Test
    void reportsNewMemoryErrorsOnce() throws Exception {
        assertThat(faults("0, 0, 0", 3)).containsExactly("0 2 uncorrectable memory errors");
    }
}
