package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.state.StateRestorer;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.Role;
import io.stoker.model.RoleProgramBuilder;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.Replacement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Two servers with one GPU each, ranks 0 and 1, beside a primary trainer of two workers with two
/// GPUs each.
class RoleProgramsTest {
    private static final WorkerExit KILLED = WorkerExit.ofCode(137);
    private static final Role.Program SERVER =
            program("serve").ports(List.of("http")).group(1).build();
    private static final Role.Program TRAINER = program("train").primary(true).build();

    private Theatre t = new Theatre();
    private long id;

    private static RoleProgramBuilder program(String name) {
        return RoleProgramBuilder.builder(Role.Program.OF_JOB)
                .run(Optional.of(new Workload.Exec(List.of(name))));
    }

    private void run(Role.Program server, Role.Program trainer) {
        List.of("a", "b").forEach(name -> t.joinReal(name, 1, 0));
        List.of("c", "d").forEach(name -> t.joinReal(name, 2, 0));
        id =
                t.submit(
                        JobSpec.builder("rl")
                                .workload(new Workload.Exec(List.of("train")))
                                .workers(4)
                                .roles(
                                        List.of(
                                                new Role("server", 2, WorkerRequest.gpus(1)),
                                                new Role("trainer", 2, WorkerRequest.gpus(2))))
                                .programs(List.of(server, trainer))
                                .build());
        t.startAll(id);
    }

    private Order.StartWorker startOf(int member) {
        return t.ordersOf(Order.StartWorker.class).stream()
                .filter(one -> one.allocation().rank() == member)
                .toList()
                .getLast();
    }

    private List<String> serversKnownTo(int member) {
        return t.ordersOf(Order.TellGang.class).stream()
                .filter(one -> one.rank() == member)
                .toList()
                .getLast()
                .gang()
                .membership()
                .addresses()
                .stream()
                .map(Membership.Address::text)
                .toList();
    }

    private List<Integer> stopped() {
        return t.ordersOf(Order.StopWorker.class).stream()
                .map(Order.StopWorker::rank)
                .distinct()
                .toList();
    }

    private void starts(int member) {
        t.ask(new Command.ReportWorkerStarted(t.now, id, t.epochOf(id), member));
    }

    private void loseNodeOf(int member) {
        t.ask(new Command.LoseNode(t.now, startOf(member).nodeId(), "power"));
    }

    @Test
    void eachProgramMeetsByItselfAndKnowsAllPorts() {
        run(SERVER, TRAINER);

        Order.Gang trainers = startOf(3).gang();
        assertThat(trainers.ranks()).containsExactly(2, 3);
        assertThat(trainers.masterPort()).isNotEqualTo(startOf(1).gang().masterPort());
        assertThat(trainers.membership().addresses())
                .extracting(Membership.Address::port)
                .hasSize(2)
                .doesNotHaveDuplicates()
                .doesNotContain(trainers.masterPort());
    }

    @Test
    void theJobEndsWithItsPrimaryRoleAndTheServersTimeIsUseful() {
        run(SERVER, TRAINER);
        t.pass(10_000);

        t.exit(id, 2, WorkerExit.SUCCESS);
        assertThat(t.stateOf(id)).isEqualTo(JobState.RUNNING);
        t.exit(id, 3, WorkerExit.SUCCESS);

        assertThat(t.stateOf(id)).isEqualTo(JobState.COMPLETED);
        assertThat(stopped()).containsExactly(0, 1);
        t.exit(id, 0, WorkerExit.ofCode(143));
        t.exit(id, 1, WorkerExit.ofCode(143));
        assertThat(t.job(id).account()).isEqualTo(new GpuTime(60_000_000, 0, 60_000_000, 0, 0));
    }

    @Test
    void withoutAPrimaryRoleTheJobEndsWhenAllHave() {
        run(SERVER, program("train").build());
        List.of(0, 2, 3).forEach(member -> t.exit(id, member, WorkerExit.SUCCESS));

        t.exit(id, 1, KILLED);
        starts(4);
        assertThat(t.stateOf(id)).isEqualTo(JobState.RUNNING);
        t.exit(id, 4, WorkerExit.SUCCESS);

        assertThat(t.stateOf(id)).isEqualTo(JobState.COMPLETED);
    }

    @Test
    void aKilledServerRestartsAloneAtItsAddress() {
        run(SERVER, TRAINER);
        List<String> before =
                startOf(2).gang().membership().addresses().stream()
                        .map(Membership.Address::text)
                        .toList();
        t.pass(10_000);

        t.exit(id, 0, KILLED);
        t.pass(2_000);
        starts(4);

        assertThat(stopped()).isEmpty();
        assertThat(startOf(4).gang().rankOf(4)).isZero();
        assertThat(serversKnownTo(2)).isEqualTo(before);
        assertThat(t.job(id).attempts().getFirst().roster().closed())
                .extracting(Replacement::lostGpuMillis)
                .containsExactly(2_000L);
    }

    @Test
    void aServerOfALostNodeGetsWhatItsRoleNeedsElsewhere() {
        run(SERVER, TRAINER);

        loseNodeOf(1);
        assertThat(serversKnownTo(2)).hasSize(1);
        t = new Theatre(StateRestorer.restore(t.state().image()), t.now);
        t.pass(600_000);
        t.joinReal("e", 1, 0);

        assertThat(startOf(4).allocation().gpuCount()).isOne();
        assertThat(serversKnownTo(2)).hasSize(2);
        assertThat(t.job(id).attempts()).hasSize(1);
    }

    @Test
    void aJobWhoseServersAreAllGoneDoesNotWaitForEver() {
        run(SERVER, TRAINER);

        loseNodeOf(0);
        loseNodeOf(1);
        t.pass(60_000);

        assertThat(t.stateOf(id)).isEqualTo(JobState.PENDING);
        assertThat(stopped()).containsExactly(2, 3);
    }

    @Test
    void aServerThatHasUsedItsRetriesFailsTheJob() {
        run(RoleProgramBuilder.builder(SERVER).maxRetries(Optional.of(1)).build(), TRAINER);
        t.exit(id, 0, KILLED);
        starts(4);

        t.exit(id, 4, KILLED);

        assertThat(t.stateOf(id)).isEqualTo(JobState.FAILED);
        assertThat(t.job(id).message()).contains("its role's retries are used up");
    }

    @Test
    void aFailedTrainerEndsTheAttemptByItsOwnRetries() {
        run(SERVER, RoleProgramBuilder.builder(TRAINER).maxRetries(Optional.of(0)).build());

        t.exit(id, 3, WorkerExit.ofCode(3));

        assertThat(t.stateOf(id)).isEqualTo(JobState.FAILED);
        assertThat(t.job(id).exitCode()).isEqualTo(3);
        assertThat(stopped()).containsExactly(0, 1, 2);
    }

    @Test
    void theWorkersOfOneProgramRestartTogether() {
        run(SERVER, RoleProgramBuilder.builder(TRAINER).group(2).build());

        t.exit(id, 3, WorkerExit.ofCode(1));
        assertThat(stopped()).containsExactly(2);
        t.exit(id, 2, KILLED);
        t.exit(id, 4, WorkerExit.SUCCESS);
        t.exit(id, 5, WorkerExit.SUCCESS);

        assertThat(startOf(5).gang().ranks()).containsExactly(4, 5);
        assertThat(t.stateOf(id)).isEqualTo(JobState.COMPLETED);
    }
}
