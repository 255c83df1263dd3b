package io.stoker.server.api.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.port.WorkerLines;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErrorLinesTest {
    private static List<String> visible(String... lines) {
        return ErrorLines.visible(
                Stream.of(lines).map(text -> new WorkerLines.Line(0, 0, text, false)).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KeyError: 'label'",
                "AssertionError",
                "[rank1]: torch.OutOfMemoryError: CUDA out of memory. Tried to allocate 2.00 GiB",
                "Exception in thread \"main\" java.lang.IllegalStateException: closed",
                "train.py: error: unrecognized arguments: --rate",
                "sh: 1: pyhton: not found",
                "python3: can't open file 'a.py': [Errno 2] No such file or directory",
                "run.sh: line 3: 4711 Segmentation fault (core dumped) ./a.out"
            })
    void theProgramsErrorGoesBeforeWhatFollowsIt(String error) {
        List<String> log =
                visible(
                        "ERROR an earlier one",
                        error,
                        "UserWarning: leaked a semaphore: No such file or directory",
                        "    raise ChildFailedError(",
                        "torch.distributed.elastic.multiprocessing.errors.ChildFailedError: ",
                        "  error_file: <N/A>",
                        "stoker: line 2 failed with exit code 1: train --log-level ERROR");

        assertThat(ErrorLines.last(log)).contains(error);
    }

    @Test
    void aMetricIsNoError() {
        assertThat(ErrorLines.last(visible("val error: 0.31", "top-1 error 12%", "0 errors")))
                .isEmpty();
    }

    @Test
    void aLaunchersErrorServesWhereThereIsNoOther() {
        String error = "subprocess.CalledProcessError: Command 'x' returned 2";

        assertThat(ErrorLines.last(visible("step 1", error))).contains(error);
    }

    @Test
    void linesAreShownAsATerminalLeavesThem() {
        assertThat(visible("10%\r20%\r", "", "\u001b[31mred\u001b[0m", "x".repeat(9_000)))
                .containsExactly("20%", "red", "x".repeat(500) + "...");
    }
}
