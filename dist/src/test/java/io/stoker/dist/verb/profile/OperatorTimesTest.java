package io.stoker.dist.verb.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OperatorTimesTest {
    private static final String TRACE =
            """
            {"deviceProperties": [{"id": 0}], "traceEvents": [
            {"ph": "X", "cat": "cpu_op", "name": "aten::addmm", "pid": 1, "tid": 1, "ts": 10, "dur": 6000000, "args": {"a": [1]}},
            {"ph": "X", "cat": "cpu_op", "name": "aten::linear", "pid": 1, "tid": 1, "ts": 10, "dur": 7000000},
            {"ph": "X", "cat": "kernel", "name": "ncclKernel_AllReduce", "pid": 0, "tid": 7, "ts": 20, "dur": 3000000},
            {"ph": "M", "name": "thread_name", "pid": 1, "tid": 1},
            {"ph": "X", "cat": "Trace", "name": "PyTorch Profiler", "pid": "Spans", "tid": "x", "ts": 0, "dur": 99000000},
            {"ph": "X", "cat": "user_annotation", "name": "enumerate(DataLoader)#x", "pid": 1, "tid": 1, "ts": 8000000, "dur": 2000000}
            ]}\
            """;

    @TempDir Path folder;

    private OperatorTimes.Result read(byte[] bytes, int maxEvents) throws IOException {
        return new OperatorTimes(maxEvents).read(Files.write(folder.resolve("trace"), bytes));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void anOperatorsTimeExcludesTheOperatorsThatItCalls() throws IOException {
        OperatorTimes.Result result = read(bytes(TRACE), 100);
        assertThat(result.notice()).isNull();
        assertThat(result.operators())
                .extracting("name", "device", "phase", "seconds")
                .containsExactly(
                        tuple("aten::addmm", "cpu", "compute", 6.0),
                                tuple("ncclKernel_AllReduce", "gpu", "communication", 3.0),
                        tuple("enumerate(DataLoader)#x", "cpu", "data", 2.0),
                                tuple("aten::linear", "cpu", "compute", 1.0));
    }

    @Test
    void gzipAndOtherEncodingsReadTheSame() throws IOException {
        var packed = new java.io.ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(bytes(TRACE));
        }
        OperatorTimes.Result plain = read(bytes(TRACE), 100);
        assertThat(read(packed.toByteArray(), 100)).isEqualTo(plain);
        assertThat(read(TRACE.getBytes(StandardCharsets.UTF_16), 100)).isEqualTo(plain);
    }

    @Test
    void aTraceThatIsCutOffAnywhereGivesItsBeginningOrAMessage() throws IOException {
        int firstEvent = TRACE.indexOf("}},") + 2;
        for (int length = 0; length < TRACE.length() - 2; length++) {
            byte[] cut = bytes(TRACE.substring(0, length));
            if (length < firstEvent) {
                assertThatThrownBy(() -> read(cut, 100)).hasMessageContaining("found no operator");
            } else {
                assertThat(read(cut, 100).notice()).contains("truncated");
            }
        }
    }

    @Test
    void aHugeTraceIsReadUpToTheLimit() throws IOException {
        OperatorTimes.Result result = read(bytes(TRACE), 2);
        assertThat(result.operators()).hasSize(2);
        assertThat(result.notice()).contains("first 2 events");
    }
}
