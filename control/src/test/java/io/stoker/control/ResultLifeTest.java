package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.state.StateRestorer;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Condition;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ResultRules;
import io.stoker.model.RetryRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the state knows of results, and when a job may start with them.
class ResultLifeTest {
    private static final JobSpec PROGRAM =
            JobSpec.named("step").withWorkload(new Workload.Script("true"));

    private final Theatre t = new Theatre();
    private final int first = t.joinReal("first", 1, 0);

    private static JobSpec after(Kind kind, long job) {
        return PROGRAM.withDependencies(
                        new DependencyRules(false, List.of(new Condition(kind, job, 0))))
                .withInputs(List.of(job));
    }

    private void end(long job, WorkerExit exit, boolean wrote) {
        t.startAll(job);
        t.ask(new Command.ReportWorkerExited(t.now, job, t.epochOf(job), 0, exit, 0, 0, wrote));
    }

    private long written() {
        long job = t.submit(PROGRAM);
        end(job, WorkerExit.SUCCESS, true);
        return job;
    }

    private void loseFirst() {
        t.ask(new Command.LoseNode(t.now, first, "test", ""));
        t.joinReal("second", 1, 0);
    }

    /// {@return a job that has completed on a second node, without what it wrote on the first}
    private long partial(JobSpec spec) {
        long job = t.submit(spec);
        t.startAll(job);
        t.ask(new ResultCommand.ReportFiles(t.now, job, t.epochOf(job), 0, List.of()));
        loseFirst();
        t.pass(60_000);
        end(job, WorkerExit.SUCCESS, true);
        return job;
    }

    private boolean isPlaced(long job) {
        return t.job(job).liveAttempt().isPresent();
    }

    @Test
    void aJobWithoutFilesLeavesNoRecordAndDelaysNobody() {
        long job = t.submit(PROGRAM);
        end(job, WorkerExit.SUCCESS, false);
        loseFirst();

        assertThat(isPlaced(t.submit(after(Kind.AFTEROK, job)))).isTrue();
        assertThat(t.state().results().isEmpty()).isTrue();
    }

    @Test
    void aReaderHoldsNoGpuUntilTheNodeOfItsInputReturns() {
        long job = written();
        loseFirst();

        long reader = t.submit(after(Kind.AFTEROK, job));

        assertThat(isPlaced(reader)).isFalse();
        assertThat(StateRestorer.restore(t.state().image()).image()).isEqualTo(t.state().image());
        t.joinReal("first", 1, 0);
        assertThat(isPlaced(reader)).isTrue();
    }

    @Test
    void theOwnerCanAcceptAPartialResult() {
        long job = partial(PROGRAM);
        long reader = t.submit(after(Kind.AFTEROK, job));
        assertThat(InputRules.of(t.job(reader).spec()).awaited()).isEqualTo(job);

        t.ask(new ResultCommand.AcceptPartial(t.now, job, "ada"));

        assertThat(isPlaced(reader)).isTrue();
    }

    @Test
    void requiredOutputsMakeAResultWhole() {
        long job = partial(PROGRAM.withResults(new ResultRules(List.of("model.pt"), 0)));

        assertThat(isPlaced(t.submit(after(Kind.AFTEROK, job)))).isTrue();
    }

    @Test
    void otherConditionsAndColleaguesDoNotWaitForAMissingPart() {
        long job = partial(PROGRAM.withUser("ada"));
        t.joinReal("third", 1, 0);

        assertThat(isPlaced(t.submit(after(Kind.AFTERANY, job)))).isTrue();
        long colleague = t.submit(after(Kind.AFTEROK, job).withUser("bob"));
        assertThat(isPlaced(colleague)).isTrue();
        assertThat(t.state().results().input(t.state(), t.job(colleague).spec(), job).sources())
                .isEmpty();
        assertThat(t.state().results().input(t.state(), after(Kind.AFTEROK, job), job).sources())
                .as("without tokens")
                .hasSize(1);
    }

    @Test
    void aDeletedInputFailsItsReaderAndReleasesThatJobsHandler() {
        long job = written();
        long reader = t.submit(after(Kind.AFTEROK, job).withHeld(true));
        long handler = t.submit(after(Kind.AFTERNOTOK, reader));
        var disk = new Place(first, "");

        t.ask(
                new ResultCommand.DropPlace(
                        t.now, job, new Part.Id(1, disk), disk, "the disk was full"));

        assertThat(t.stateOf(reader)).isEqualTo(JobState.FAILED);
        assertThat(t.job(reader).message()).contains("the disk was full");
        assertThat(isPlaced(handler)).isTrue();
    }

    @Test
    void inputsAreTheJobsThatSatisfiedTheDependencies() {
        long failed = t.submit(PROGRAM.withHeld(true));
        long good = t.submit(PROGRAM);
        var either =
                new DependencyRules(
                        true,
                        List.of(
                                new Condition(Kind.AFTEROK, failed, 0),
                                new Condition(Kind.AFTEROK, good, 0)));
        long any = t.submit(PROGRAM.withDependencies(either).withInputs(List.of(failed, good)));
        long changed = t.submit(after(Kind.AFTEROK, failed));

        t.ask(
                new Command.SetDependencies(
                        t.now, changed, after(Kind.AFTEROK, good).dependencies(), "unknown"));
        end(good, WorkerExit.SUCCESS, true);

        assertThat(t.job(any).spec().inputs()).containsExactly(good);
        assertThat(t.job(changed).spec().inputs()).containsExactly(good);
    }

    @Test
    void anotherUsersJobGivesOnlyTheOrder() {
        long theirs = t.submit(PROGRAM.withUser("bo"));
        long own = t.submit(PROGRAM.withUser("ada"));
        var both =
                new DependencyRules(
                        false,
                        List.of(
                                new Condition(Kind.AFTEROK, theirs, 0),
                                new Condition(Kind.AFTEROK, own, 0)));
        long mixed =
                t.submit(
                        PROGRAM.withUser("ada")
                                .withDependencies(both)
                                .withInputs(List.of(theirs, own)));
        long ordered = t.submit(after(Kind.AFTEROK, theirs).withUser("ada"));
        long changed = t.submit(after(Kind.AFTEROK, own).withUser("ada"));
        t.ask(new Command.SetDependencies(t.now, changed, both, "ada"));

        assertThat(t.job(ordered).spec().dependencies().endedJobs()).containsExactly(theirs);
        assertThat(t.job(ordered).spec().inputs()).isEmpty();
        assertThat(t.job(mixed).spec().inputs()).containsExactly(own);
        assertThat(t.job(changed).spec().inputs()).containsExactly(own);
    }

    @Test
    void aReaderOfASuccessNeverGetsALaterFailedRun() {
        long job = t.submit(PROGRAM.withRetries(RetryRules.NONE));
        end(job, WorkerExit.SUCCESS, true);
        long reader = t.submit(after(Kind.AFTEROK, job).withHeld(true));

        t.ask(new Command.ReopenJob(t.now, job, false, "ada", true, ResumeChoice.RESTART));
        end(job, WorkerExit.ofCode(1), true);

        assertThat(t.state().results().get(job).runs()).hasSize(2);
        assertThat(t.state().results().input(t.state(), t.job(reader).spec(), job).sources())
                .extracting(source -> source.run().number())
                .containsExactly(1);
    }

    @Test
    void theNodeWithTheOnlyCopyIsNotRemoved() {
        long job = written();
        var other = new Place(t.joinReal("second", 1, 0), "");
        var part = new Part.Id(1, new Place(first, ""));
        t.ask(new Command.DrainNode(t.now, first, "ada", ""));

        assertThat(t.refusal(new Command.RemoveNode(t.now, first, "ada")).message())
                .contains("only copy");

        t.ask(
                new ResultCommand.SealParts(
                        t.now,
                        List.of(new ResultCommand.Sealed(job, part, new Part.Seal("ab", 1, 1)))));
        t.ask(new ResultCommand.AddPlace(t.now, job, part, other));
        t.ask(new Command.RemoveNode(t.now, first, "ada"));
        assertThat(t.state().node(first)).isNull();
    }

    @Test
    void aStartThatCannotReadItsInputGivesBackItsGpusAndUsesNoRetry() {
        long reader = t.submit(after(Kind.AFTEROK, written()));

        t.ask(new ResultCommand.AwaitInput(t.now, reader, t.epochOf(reader), "no answer"));

        assertThat(t.stateOf(reader)).isEqualTo(JobState.PENDING);
        assertThat(t.job(reader).retries()).isZero();
    }
}
