package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Condition;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobSpec;
import io.stoker.model.RetryRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.RequiredFeature;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolSpecBuilder;
import io.stoker.model.pool.PoolStatus.Phase;
import io.stoker.model.result.InputWaits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A pool that leaves results on its suspended nodes.
class SurvivingDisksTest {
    private static final int LONG_SECONDS = 600;
    private static final List<String> FIRST = List.of("gpu-1");

    private final PoolStage stage = new PoolStage(0, 2, true);

    private static PoolSpec spec(int max, boolean disksSurvive) {
        return PoolSpecBuilder.builder(PoolStage.spec("gpu", 0, max, true))
                .disksSurvive(disksSurvive)
                .build();
    }

    private static JobSpec after(long job) {
        return after(Kind.AFTEROK, job);
    }

    private static JobSpec after(Kind kind, long job) {
        return PoolStage.gang(1, 1)
                .withDependencies(new DependencyRules(false, List.of(new Condition(kind, job, 0))))
                .withInputs(List.of(job));
    }

    /// {@return a job that has left files on whole nodes of the pool}
    private long written(int workers, boolean disksSurvive) {
        return written(workers, disksSurvive, WorkerExit.SUCCESS);
    }

    private long written(int workers, boolean disksSurvive, WorkerExit exit) {
        stage.put(spec(2, disksSurvive), false);
        Theatre t = stage.theatre;
        long job = t.submit(PoolStage.gang(workers, 8).withRetries(new RetryRules(0, 0, 0)));
        stage.pass(50);
        t.startAll(job);
        long epoch = t.epochOf(job);
        for (int rank = 0; rank < workers; rank++) {
            t.ask(new Command.ReportWorkerExited(t.now, job, epoch, rank, exit, 0, 0, true));
        }
        return job;
    }

    private long suspended(int workers) {
        long job = written(workers, true);
        stage.pass(LONG_SECONDS);
        assertThat(stage.pool().status().members()).isEmpty();
        stage.calls.clear();
        return job;
    }

    private Command decommission() {
        return new DecommissionCommand.DecommissionNode(
                stage.theatre.now, "gpu-1", false, "", "root");
    }

    /// {@return a job that takes what exists, and has room outside the pool}
    private long optionalReader(Kind kind, long job) {
        if (stage.theatre.state().nodeId("larger").isEmpty()) {
            stage.theatre.joinReal("larger", 64, 0);
        }
        return stage.theatre.submit(after(kind, job).withWorker(WorkerRequest.gpus(16)));
    }

    private boolean isPlaced(long job) {
        return stage.theatre.job(job).liveAttempt().isPresent();
    }

    @ParameterizedTest
    @EnumSource(names = {"AFTERANY", "AFTERNOTOK"})
    void aReaderOfWhatExistsWaitsForTheResume(Kind kind) {
        long job = written(1, true, WorkerExit.ofCode(1));
        stage.pass(LONG_SECONDS);
        stage.calls.clear();

        long reader = optionalReader(kind, job);
        stage.pass(20);
        stage.failOver();
        stage.pass(5);

        assertThat(isPlaced(reader)).isFalse();
        assertThat(InputWaits.waitReason(stage.theatre.job(reader).spec()))
                .contains(new InputWaits.Unavailable(job));
        stage.pass(LONG_SECONDS);
        assertThat(isPlaced(reader)).isTrue();
        assertThat(stage.resumes()).containsExactly(FIRST);
        assertThat(stage.nodes(Phase.UP)).isEqualTo(FIRST);
    }

    @Test
    void itWaitsForANodeThatIsStillStopping() {
        long job = written(1, true);
        stage.stops = false;
        for (int i = 0; i < LONG_SECONDS && stage.nodes(Phase.SUSPENDING).isEmpty(); i++) {
            stage.pass(1);
        }
        stage.calls.clear();

        long reader = optionalReader(Kind.AFTERANY, job);
        stage.pass(5);
        stage.theatre.ask(new Command.LoseNode(stage.theatre.now, 0, "silent"));
        stage.pass(20);

        assertThat(isPlaced(reader)).isFalse();
        stage.pass(50);
        assertThat(isPlaced(reader)).isTrue();
        assertThat(stage.resumes()).containsExactly(FIRST);
    }

    @Test
    void itNeverWaitsForALostNodeThatThePoolHasSuspendedSince() {
        long job = written(1, true);
        stage.theatre.ask(new Command.LoseNode(stage.theatre.now, 0, "silent"));
        assertThat(isPlaced(optionalReader(Kind.AFTERANY, job))).isTrue();

        stage.pass(20);
        assertThat(stage.theatre.state().suspended().named("gpu-1")).isNotNull();
        assertThat(isPlaced(optionalReader(Kind.AFTERANY, job))).isTrue();

        stage.theatre.join(stage.machine.apply("gpu-2"));
        stage.pass(5);
        assertThat(isPlaced(optionalReader(Kind.AFTERANY, job))).isTrue();
    }

    @Test
    void itWaitsAgainForALostNodeThatHasReturned() {
        long job = written(1, true);
        stage.theatre.ask(new Command.LoseNode(stage.theatre.now, 0, "silent"));
        stage.pass(20);
        stage.theatre.join(stage.machine.apply("gpu-1"));
        stage.pass(LONG_SECONDS);

        assertThat(isPlaced(optionalReader(Kind.AFTERANY, job))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"command fails", "no boot", "maximum", "disks", "drain"})
    void itGoesOnOnceThePoolCannotResumeTheNode(String obstacle) {
        long job = suspended(1);
        long reader = optionalReader(Kind.AFTERANY, job);
        assertThat(isPlaced(reader)).isFalse();

        switch (obstacle) {
            case "command fails" -> stage.resumeError = "failed with exit code 1";
            case "no boot" -> stage.broken.add("gpu-1");
            case "maximum" -> stage.put(spec(0, true), false);
            case "disks" -> stage.put(spec(2, false), false);
            default ->
                    stage.theatre.ask(
                            new Command.DrainNode(stage.theatre.now, 0, "root", "repair"));
        }
        stage.pass(100);

        assertThat(isPlaced(reader)).isTrue();
        assertThat(isPlaced(optionalReader(Kind.AFTERANY, job))).isTrue();
        assertThat(stage.resumes()).hasSizeLessThan(2);
    }

    @Test
    void acceptingAPartGivesUpOnlyWhatThePoolCannotResume() {
        long job = suspended(2);
        stage.put(spec(1, true), false);
        long reader = stage.theatre.submit(after(job));

        stage.theatre.ask(new ResultCommand.AcceptPartial(stage.theatre.now, job, "ada"));
        stage.pass(50);

        assertThat(stage.theatre.state().results().get(job).parts())
                .extracting(part -> part.id().origin().nodeId())
                .containsExactly(0);
        assertThat(isPlaced(reader)).isTrue();
    }

    @Test
    void anotherPoolWaitsForTheResultToMove() {
        written(1, false);
        stage.pass(LONG_SECONDS);

        assertThat(stage.nodes(Phase.DRAINING)).isEqualTo(FIRST);
    }

    @Test
    void theNodeIsResumedOnceAndStaysUntilTheReaderRuns() {
        long job = suspended(1);
        stage.theatre.joinReal("larger", 16, 0);
        long reader = stage.theatre.submit(after(job).withWorker(WorkerRequest.gpus(16)));

        stage.pass(LONG_SECONDS);
        stage.failOver();
        stage.pass(LONG_SECONDS);

        assertThat(stage.theatre.job(reader).liveAttempt()).isPresent();
        assertThat(stage.calls).hasSize(1);
        assertThat(stage.nodes(Phase.UP)).isEqualTo(FIRST);
        stage.theatre.startAll(reader);
        stage.pass(LONG_SECONDS);
        assertThat(stage.pool().status().members()).isEmpty();
        assertThat(stage.resumes()).containsExactly(FIRST);
    }

    @Test
    void aHeldReaderResumesNothing() {
        long reader = stage.theatre.submit(after(suspended(2)).withHeld(true));
        stage.pass(LONG_SECONDS);
        assertThat(stage.calls).isEmpty();

        stage.theatre.ask(new Command.ReleaseJob(stage.theatre.now, reader, "ada"));
        stage.pass(50);

        assertThat(stage.resumes()).containsExactly(List.of("gpu-1", "gpu-2"));
        assertThat(stage.theatre.job(reader).liveAttempt()).isPresent();
    }

    @Test
    void noNodeIsResumedWhileAnotherPartIsBeyondTheMaximum() {
        long job = suspended(2);
        stage.put(spec(1, true), false);

        stage.theatre.submit(after(job));
        stage.pass(LONG_SECONDS);

        assertThat(stage.calls).isEmpty();
        assertThat(stage.pool().commandToResume("gpu-2")).endsWith("--min 2 --max 2");
    }

    @Test
    void aSuspendedNodeWithTheOnlyCopyIsForgottenOnlyOnRequest() {
        suspended(1);
        Theatre t = stage.theatre;

        assertThat(
                        List.of(
                                decommission(),
                                new Command.RemoveNode(t.now, 0, "root"),
                                new PoolCommand.DeletePool(t.now, "gpu", "root"),
                                new PoolCommand.PutPool(
                                        t.now,
                                        PoolSpecBuilder.builder(spec(1, true))
                                                .names(List.of("other"))
                                                .build(),
                                        false,
                                        "root")))
                .allSatisfy(command ->
                        assertThat(t.refusal(command).message())
                                .contains("only copy", "stoker pool update gpu --min 1"));

        stage.put(spec(2, false), false);
        t.ask(decommission());
        stage.pass(5);
        assertThat(t.state().knownNode("gpu-1")).isNull();
    }

    @Test
    void aDecommissionedNodeWaitsForItsResultToMove() {
        written(1, true);
        stage.put(spec(0, true), false);
        stage.theatre.ask(decommission());
        stage.pass(LONG_SECONDS);

        assertThat(stage.theatre.state().nodeId("gpu-1")).isPresent();
        assertThat(stage.calls).hasSize(1);
    }

    @Test
    void theSettingNeedsItsFeatureLevel() {
        assertThat(RequiredFeature.of(new PoolCommand.PutPool(0, spec(1, true), true, "root")))
                .isEqualTo(ClusterFeature.SEALED_RESULTS);
    }
}
