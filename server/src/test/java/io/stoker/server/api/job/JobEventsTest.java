package io.stoker.server.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobEventsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1   | exit code 1                          | exited with 1
                    126 | exit code 126 (not executable)       | exited with 126 (not executable)
                    143 | ended by signal TERM (exit code 143) | exited with 143: ended by signal TERM
                    143 | stopped                              | exited with 143: stopped
                    1   | exit code 12                         | exited with 1: exit code 12
                    """)
    void anExitNamesItsCodeOnce(int code, String message, String words) {
        assertThat(JobEvents.exitWords(new WorkerExit(code, Cause.USER_ERROR, message)))
                .isEqualTo(words);
    }
}
