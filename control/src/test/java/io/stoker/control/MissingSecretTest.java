package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.RetryRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.access.UserSecret;
import io.stoker.model.command.Command;
import io.stoker.model.command.SecretCommand;
import io.stoker.model.feature.AutomaticHold;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MissingSecretTest {
    private static final JobSpec JOB =
            JobSpec.named("train")
                    .withUser("ada")
                    .withWorkload(new Workload.Exec(List.of("train")))
                    .withEnvironment(new TreeMap<>(Map.of(JobSpec.SECRET + "HF_TOKEN", "hf")))
                    .withRetries(RetryRules.NONE);
    private static final WorkerExit MISSING =
            WorkerExit.refusal(UserSecret.MISSING_CODE, Cause.USER_ERROR, "no secret hf");

    private final Theatre t = new Theatre();

    private long placed() {
        t.joinReal("n1", 4, 0);
        long id = t.submit(JOB);
        t.pass(1_000);
        return id;
    }

    private void set(String owner, String name) {
        t.ask(new SecretCommand.PutSecret(t.now, new UserSecret(owner, name, "sealed", t.now)));
        t.pass(1_000);
    }

    @Test
    void aJobWaitsForItsOwnSecretAndUsesNoRetry() {
        t.joinReal("n0", 4, 0);
        long id = placed();
        t.exit(id, 0, MISSING);
        t.pass(1_000);
        assertThat(t.stateOf(id))
                .as("the other node may have a file")
                .isEqualTo(JobState.SCHEDULED);
        t.exit(id, 0, MISSING);
        set("bo", "hf");
        set("ada", "other");
        assertThat(t.job(id).heldBy()).isEqualTo(AutomaticHold.MISSING_SECRET);

        set("ada", "hf");

        assertThat(t.stateOf(id)).isEqualTo(JobState.SCHEDULED);
        assertThat(t.job(id).retries()).isZero();
    }

    @Test
    void aSecretThatIsSetDuringTheStartIsNotAwaited() {
        long id = placed();
        set("ada", "hf");

        t.exit(id, 0, MISSING);
        t.pass(1_000);

        assertThat(t.stateOf(id)).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void anOperatorsHoldStays() {
        long id = placed();
        t.exit(id, 0, MISSING);
        t.ask(new Command.HoldJob(t.now, id, "root"));

        set("ada", "hf");

        assertThat(t.job(id).heldBy()).isEqualTo("root");
    }

    @Test
    void aProgramsOwnExitWithThatCodeFails() {
        long id = placed();
        t.startAll(id);

        t.exit(id, 0, WorkerExit.ofCode(UserSecret.MISSING_CODE));

        assertThat(t.stateOf(id)).isEqualTo(JobState.FAILED);
    }
}
