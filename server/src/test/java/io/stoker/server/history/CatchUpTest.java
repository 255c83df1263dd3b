package io.stoker.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.decide.StateMachine;
import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpTest {
    @ParameterizedTest
    @CsvSource({"30000, 1", "100000, 1", "601000, 0"})
    void aBackdatedExitIsBookedUnlessItsReportWasStored(long storedAt, int bookedHours) {
        var state = new ClusterState();
        var gang = new GangPlacement(1, List.of(new Allocation(0, 0, 1, 1_000, 0, 0)));
        Stream.of(
                        new Command.RegisterNode(
                                1,
                                NodeSpec.simulated("n", 1, "H100").withRealm(Realm.REAL),
                                "boot",
                                List.of()),
                        new Command.SubmitJob(
                                1,
                                JobSpec.named("x")
                                        .withRealm(Realm.REAL)
                                        .withWorker(WorkerRequest.gpus(1)),
                                Optional.empty()),
                        new Command.CommitPlan(1_000, new Plan(List.of(gang))),
                        new Command.ReportWorkerStarted(1_000, 1, 1, 0),
                        new Command.ReportWorkerExited(
                                601_000, 1, 1, 0, WorkerExit.SUCCESS, 540_000, 0, false))
                .forEach(one -> new StateMachine(state).apply(state.appliedIndex() + 1, one));
        var usage = new UsageSums();

        assertThat(state.gpuTime().held()).isEqualTo(60_000_000);
        assertThat(
                        new CatchUp(state.image(), new Tables.Position(4, storedAt), _ -> {}, usage)
                                .run())
                .isEmpty();
        assertThat(usage.hours()).hasSize(bookedHours);
    }
}
