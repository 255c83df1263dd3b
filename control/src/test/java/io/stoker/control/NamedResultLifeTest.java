package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ResultRules;
import io.stoker.model.VersionName;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.command.Command;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.UserCommand;
import io.stoker.model.result.InputWaits;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the state knows of named results, and when a job may start with one.
class NamedResultLifeTest {
    private static final JobSpec PROGRAM =
            JobSpec.named("step").withUser("ada").withWorkload(new Workload.Script("true"));
    private static final VersionName MODEL = new VersionName("ada", "model", 0);
    private static final Part.Seal SEAL = new Part.Seal("5ea1", 1, 3 << 20);

    private final Theatre t = new Theatre();
    private final int first = t.joinReal("first", 1, 0);

    private static JobSpec reader(String user) {
        return InputRulesBuilder.builder(InputRules.DEFAULT)
                .named(List.of(new InputRules.Named("model", MODEL)))
                .build()
                .applyTo(PROGRAM.withUser(user));
    }

    private void train() {
        long job =
                t.submit(
                        PROGRAM.withResults(
                                new ResultRules(List.of(), 0, InputRules.DEFAULT, "model")));
        t.startAll(job);
        t.ask(
                new Command.ReportWorkerExited(
                        t.now, job, t.epochOf(job), 0, WorkerExit.SUCCESS, 0, 0, true));
    }

    private void copy(int number, Place place) {
        t.ask(new NamedResultCommand.AddCopy(t.now, MODEL.withNumber(number), SEAL, place));
    }

    private List<Integer> numbers() {
        return t.state().namedResults().versions().map(Version::number).toList();
    }

    @Test
    void aReaderWaitsWithoutGpusForTheVersionOfItsSubmission() {
        train();
        long reader = t.submit(reader("ada"));
        train();
        copy(2, Place.STORE);

        assertThat(t.job(reader).liveAttempt()).isEmpty();
        assertThat(InputWaits.waitReason(t.job(reader).spec()))
                .contains(new InputWaits.NoCopy("ada/model:1"));
        assertThat(StateRestorer.restore(t.state().image()).image()).isEqualTo(t.state().image());

        copy(1, new Place(first, ""));
        assertThat(t.job(reader).liveAttempt()).isPresent();
    }

    @Test
    void aColleaguesJobKeepsAVersionOnlyWhileItIsShared() {
        train();
        assertThat(t.job(t.submit(reader("bob"))).state()).isEqualTo(JobState.FAILED);

        t.ask(new NamedResultCommand.ShareResult(t.now, MODEL, List.of("queue:default"), true));
        long reader = t.submit(reader("bob"));
        t.ask(new NamedResultCommand.DeleteResult(t.now, MODEL));
        assertThat(numbers()).containsExactly(1);

        t.ask(new NamedResultCommand.ShareResult(t.now, MODEL, List.of("queue:default"), false));
        assertThat(t.job(reader).state()).isEqualTo(JobState.FAILED);
        t.ask(new NamedResultCommand.DeleteResult(t.now, MODEL));
        train();
        assertThat(numbers()).containsExactly(2);
    }

    @Test
    void aVersionCountsOnceForItsQueueAndKeepsItsUser() {
        train();
        copy(1, new Place(first, ""));
        copy(1, Place.STORE);
        assertThat(storageMib(t.state())).isEqualTo(3);
        assertThat(storageMib(StateRestorer.restore(t.state().image()))).isEqualTo(3);
        assertThat(t.ask(new UserCommand.DeleteUser(t.now, "ada", "root")))
                .isInstanceOf(Outcome.Refused.class);

        t.ask(new NamedResultCommand.DeleteResult(t.now, MODEL));
        assertThat(storageMib(t.state())).isZero();
    }

    private static long storageMib(ClusterState state) {
        return state.scheduling().use("default").storageMib();
    }
}
