package io.stoker.server.access;

import static io.stoker.server.access.PublicReasons.HIDDEN;
import static io.stoker.server.access.SharedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.RetryRules;
import io.stoker.model.WorkerExit;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublicReasonsTest {
    @Test
    void aPlaceholderStandsOnlyWhereThereWasAText() {
        assertThat(PublicReasons.hidden("s3cret")).isEqualTo(HIDDEN);
        assertThat(PublicReasons.hidden("")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"192, ended by signal .* 192.", "193, exit code 193"})
    void theLastSignalIs64(int code, String text) {
        assertThat(PublicReasons.ofExit(new WorkerExit(code, Cause.USER_ERROR, "s3cret")))
                .matches(text);
    }

    @Test
    void aForgottenJobShowsOnlyWhatTheControllerWrote() {
        try (var c = new SharedCluster()) {
            var reasons = new PublicReasons(c.all);

            assertThat(reasons.ofJob(Optional.empty(), Cause.NODE, "s3cret"))
                    .isEqualTo("a failure of a node");
            assertThat(reasons.ofJob(Optional.empty(), Cause.CANCELLED, "s3cret"))
                    .isEqualTo(HIDDEN);
            assertThat(reasons.ofJob(Optional.empty(), Cause.TIMEOUT, "after 1h"))
                    .isEqualTo("after 1h");
        }
    }

    @Test
    void aReasonNamesNoWorkerOfAnotherAttemptOrCause() {
        try (var c = new SharedCluster()) {
            long id = c.submit(JOB.withRetries(RetryRules.NONE));
            c.run(id);
            c.cluster.exit(id, 0, 7);
            var reasons = new PublicReasons(c.all);

            assertThat(reasons.ofAttempt(c.all.job(id), 1, Cause.USER_ERROR, "s3cret"))
                    .isEqualTo("exit code 7");
            assertThat(reasons.ofAttempt(c.all.job(id), 2, Cause.USER_ERROR, "s3cret"))
                    .isEqualTo(HIDDEN);
            assertThat(reasons.ofAttempt(c.all.job(id), 1, Cause.NODE, "s3cret"))
                    .isEqualTo("a failure of a node");
        }
    }
}
