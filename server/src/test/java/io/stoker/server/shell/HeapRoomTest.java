package io.stoker.server.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.control.decide.StateMachine;
import io.stoker.control.state.ClusterState;
import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.JobChanges;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.service.ServiceSpec;
import io.stoker.server.port.Controller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeapRoomTest {

    private final StateMachine machine = new StateMachine(new ClusterState());
    private long liveBytes = 500 << 20;
    private long oldBytes;
    private final HeapRoom room =
            new HeapRoom(1 << 30, () -> liveBytes, () -> oldBytes, () -> liveBytes = oldBytes);

    private static JobSpec large(String user) {
        return JobSpec.named("x")
                .withUser(user)
                .withWorkload(new Workload.Script("#".repeat(100_000), List.of()));
    }

    private void ask(long now, Command command) {
        room.require(now, command, machine.state(), false);
        machine.apply(machine.state().appliedIndex() + 1, command);
    }

    private void submit(long now, String user) {
        ask(now, new Command.SubmitJob(now, large(user), Optional.empty()));
    }

    @BeforeEach
    void oneUserFillsTheHeap() {
        IntStream.range(0, 50).forEach(_ -> submit(1_000, "ada"));
        liveBytes = 600 << 20;
    }

    @Test
    void aFullHeapTakesNoJobsUntilACollectionShowsRoom() {
        assertThatThrownBy(() -> submit(2_000, "ada"))
                .hasMessageContaining("1024 MiB")
                .hasMessageContaining("STOKER_HEAP");
        ask(2_000, new Command.CancelJob(0, 1, "ada", ""));
        assertThatThrownBy(() -> submit(61_000, "ada"))
                .isInstanceOf(Controller.OverloadedException.class);
        submit(62_000, "ada");
    }

    @Test
    void refusesOnlyUsersBeyondTheirShare() {
        var service =
                new ServiceCommand.PutService(
                        0, ServiceSpec.of(large("ada:guest")), "ada", Optional.empty());
        assertThatThrownBy(() -> ask(2_000, service)).hasMessageContaining("no share left");
        IntStream.range(0, 41).forEach(_ -> submit(2_000, "bo"));
        assertThatThrownBy(() -> submit(2_000, "bo")).hasMessageContaining("bo has no share");
        submit(2_000, "cy");
    }

    @Test
    void endedJobsAreForgottenOnlyOnceTheyFillTheHeap() {
        liveBytes = 500 << 20;
        for (int id = 51; id < 500; id++) {
            submit(1_000, "ada");
            ask(1_000, new Command.CancelJob(0, id, "ada", ""));
        }
        ClusterState state = machine.state();
        liveBytes = 600 << 20;
        assertThat(room.startFreeing(2_000, state, false)).as("a follower").isFalse();
        liveBytes = 500 << 20;
        assertThat(room.startFreeing(3_000, state, true)).as("with room").isFalse();

        oldBytes = 700 << 20;
        assertThat(room.startFreeing(4_000, state, true)).isTrue();
        submit(4_000, "ada");
        assertThat(room.startFreeing(5_000, state, true)).as("twice at once").isFalse();
        ask(5_000, new Command.FreeMemory(0));
        room.freed(true);
        submit(5_000, "ada");
        oldBytes = 0;
        submit(6_000, "ada");
        assertThat(liveBytes).as("after a second collection").isZero();
        assertThat(room.startFreeing(6_000, state, true)).as("without a surplus").isFalse();
        ask(6_000, new Command.CancelJob(0, 500, "ada", ""));
        assertThat(room.startFreeing(7_000, state, true)).isTrue();
    }

    @Test
    void workersCountInTheirUsersShare() {
        JobSpec gang = JobSpec.named("x").withUser("bo").withWorkers(10_000);
        var submit = new Command.SubmitJob(2_000, gang, Optional.empty());
        ask(2_000, submit);
        assertThatThrownBy(() -> ask(2_000, submit)).hasMessageContaining("bo has no share");
    }

    @Test
    void manyUsersCannotExceedTheReserve() {
        assertThatThrownBy(() ->
                        IntStream.range(0, 1_000).forEach(number -> submit(2_000, "u" + number)))
                .hasMessageContaining("u662 ");
    }

    @Test
    void endedJobsDoNotCountAgainstTheirUser() {
        assertThatThrownBy(() -> submit(2_000, "ada")).hasMessageContaining("no share left");
        IntStream.rangeClosed(1, 50)
                .forEach(id -> ask(2_000, new Command.CancelJob(0, id, "ada", "")));
        for (int id = 51; id < 200; id++) {
            submit(2_100, "ada");
            ask(2_100, new Command.CancelJob(0, id, "ada", ""));
        }
    }

    @Test
    void gangsThatCouldFillTheHeapOnceTheyRunAreRefused() {
        liveBytes = 0;
        NodeSpec node = NodeSpec.simulated("n", 8, "H100").withCapacity(512_000, 1 << 20);
        ask(2_000, new Command.RegisterNode(2_000, node, "boot", List.of()));
        JobSpec small =
                JobSpec.named("x")
                        .withUser("ada")
                        .withWorker(new WorkerRequest(GpuRequest.NONE, 1, 0));
        BiConsumer<Long, JobSpec> submit =
                (now, job) -> ask(now, new Command.SubmitJob(now, job, Optional.empty()));

        submit.accept(2_000L, small.withWorkers(100_000));
        submit.accept(2_000L, small.withWorkers(31_000));
        for (long now : List.of(2_000L, 4_000L)) {
            assertThatThrownBy(() -> submit.accept(now, small.withWorkers(100)))
                    .hasMessageContainingAll("131072", "131100");
        }
        assertThatThrownBy(() ->
                        submit.accept(
                                4_000L, small.withWorkers(2).withArray(ArrayRules.parse("1-50"))))
                .hasMessageContaining("131100");
        submit.accept(4_000L, small.withWorkers(2).withArray(ArrayRules.parse("1-50%5")));
        submit.accept(4_000L, small.withWorkers(100).withUser("bo"));
        submit.accept(
                4_000L,
                small.withWorkers(500).withWorker(new WorkerRequest(GpuRequest.NONE, 1_000, 0)));

        ask(4_000, new Command.CancelJob(4_000, 51, "ada", ""));
        submit.accept(6_000L, small.withWorkers(90_000));
    }

    @Test
    void anArrayIsRefusedOnlyIfItsRunningTasksWouldFillTheHeap() {
        liveBytes = 0;
        NodeSpec node = NodeSpec.simulated("n", 8, "H100").withCapacity(1_000_000, 1 << 20);
        ask(2_000, new Command.RegisterNode(2_000, node, "boot", List.of()));
        BiConsumer<Integer, String> submit =
                (cpuMilli, tasks) -> {
                    JobSpec array =
                            JobSpec.named("x")
                                    .withWorker(new WorkerRequest(GpuRequest.NONE, cpuMilli, 0))
                                    .withArray(ArrayRules.parse(tasks));
                    ask(2_000, new Command.SubmitJob(2_000, array, Optional.empty()));
                };

        assertThatThrownBy(() -> submit.accept(1, "1-1000000"))
                .hasMessageContainingAll("250000", "throttle");
        submit.accept(2, "1-1000000");
        submit.accept(1, "1-1000000%1000");
        submit.accept(1, "1-500000");
        assertThatThrownBy(() -> submit.accept(1, "1-40000")).hasMessageContaining("135250");
    }

    @Test
    void aQueuesLimitCountsAsAThrottle() {
        var queue = new QueueSpec("small", false);
        for (QueueSpec limited :
                List.of(
                        queue.withLimits(0, 100),
                        queue.withUserLimits(0, 100),
                        queue.withLimits(1_000, 0),
                        queue.withUserLimits(1_000, 0),
                        queue.toBuilder()
                                .limits(QueueLimits.NONE.withAmounts(100, 0, 0))
                                .build())) {
            ask(2_000, new Command.PutQueue(2_000, limited, "ada"));
            long id = submitTiny("1-1000000", "small");

            assertThatThrownBy(() -> ask(2_000, move(id, "default")))
                    .hasMessageContaining("throttle");
            assertThatThrownBy(
                            () -> ask(2_000, new ChangeJobs(2_000, List.of(move(id, "default")))))
                    .hasMessageContaining("throttle");
            assertThatThrownBy(() -> ask(2_000, new Command.PutQueue(2_000, queue, "ada")))
                    .hasMessageContaining("throttle");
            ask(2_000, new Command.PutQueue(2_000, queue.withLimits(0, 200), "ada"));
        }
    }

    @Test
    void anUpdateCannotLiftAThrottleThatTheHeapNeeds() {
        long id = submitTiny("1-1000000%500000", "default");
        Consumer<String> throttle =
                tasks ->
                        ask(
                                2_000,
                                new Command.AmendJob(
                                        move(id, "default"),
                                        new TreeMap<>(Map.of(JobChanges.THROTTLE, tasks))));

        assertThatThrownBy(() -> throttle.accept("0")).hasMessageContaining("250000");
        throttle.accept("520000");
        throttle.accept("10");
        assertThat(machine.state().jobs().get(id).spec().array().orElseThrow().throttle())
                .isEqualTo(10);
    }

    private static Command.UpdateJob move(long id, String queue) {
        return new Command.UpdateJob(
                2_000, id, OptionalLong.empty(), OptionalInt.empty(), Optional.of(queue), "ada");
    }

    private long submitTiny(String tasks, String queue) {
        liveBytes = 0;
        for (int i = 0; i < 70; i++) {
            ask(
                    2_000,
                    new Command.RegisterNode(
                            2_000, NodeSpec.simulated("n" + i, 8, "H100"), "boot", List.of()));
        }
        long id = machine.state().nextJobId();
        JobSpec array =
                JobSpec.named("x")
                        .withQueue(queue)
                        .withWorker(new WorkerRequest(new GpuRequest(1, 1, 0, List.of()), 1, 1))
                        .withArray(ArrayRules.parse(tasks));
        ask(2_000, new Command.SubmitJob(2_000, array, Optional.empty()));
        return id;
    }
}
