package io.stoker.simulator.whatif;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.stoker.control.decide.Decision;
import io.stoker.control.decide.StateMachine;
import io.stoker.control.forecast.LaterJob;
import io.stoker.control.forecast.RunTimeDraws;
import io.stoker.control.forecast.RunTimeHistory;
import io.stoker.control.state.ClusterState;
import io.stoker.model.ArrayRules;
import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.RoleProgramBuilder;
import io.stoker.model.TimeRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.PodCommand;
import io.stoker.model.feature.PodJob;
import io.stoker.model.image.StateImage;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.search.SearchRules;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.workflow.Workflow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters small enough to know by hand what would happen.
class WhatIfTest {

    private static final long NOW = 1_000_000_000;
    private static final double H100_DOLLARS = 3;

    private final StateMachine machine = new StateMachine(new ClusterState());
    private final RecordedLoad recorded = new RecordedLoad();
    private final Map<Long, Long> runMillis = new TreeMap<>();
    private long now = NOW;

    /// One node with one GPU, first come, first served.
    @BeforeEach
    void join() {
        apply(new Command.SetPolicy(now, PolicySpec.PLAIN, "test"));
        apply(new Command.RegisterNode(now, node("n1"), "first", List.of()));
    }

    private static NodeSpec node(String name) {
        return NodeSpec.simulated(name, 1, "H100").withRealm(Realm.REAL).in("b1", "r1");
    }

    private Decision apply(Command command) {
        Decision decision = machine.apply(machine.state().appliedIndex() + 1, command);
        assertThat(decision.rejection()).isEmpty();
        decision.events()
                .forEach(event ->
                        recorded.happened(machine.state().lastAt(), event, machine.state()));
        return decision;
    }

    private long submit(String name, long seconds) {
        JobSpec spec = JobSpec.named(name).withTime(new TimeRules(0, 0, 0, seconds * 1_000));
        long id = apply(new Command.SubmitJob(now, spec, Optional.empty())).subject();
        runMillis.put(id, seconds * 1_000);
        return id;
    }

    private void start(long job) {
        Allocation place = new Allocation(0, 0, 1, 1_000, 0, 0);
        apply(
                new Command.CommitPlan(
                        now, new Plan(List.of(new GangPlacement(job, List.of(place))))));
        apply(new Command.ReportWorkerStarted(now, job, 1, 0));
    }

    private Outset outset(Load load) {
        StateImage image = machine.state().image();
        return new Outset(image, now, RunTimeHistory.of(image.jobs()), runMillis, load);
    }

    private static Change policy(String key, String value) {
        return new Change.Policy(new TreeMap<>(Map.of(key, value)));
    }

    /// The server has no end of its own, and half of the GPU that the next job needs.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobEndsWithItsPrimaryRole(boolean running) {
        var half = new WorkerRequest(new GpuRequest(1, 500, 0, List.of()), 0, 0);
        JobSpec spec =
                JobSpec.builder("rl")
                        .workers(2)
                        .roles(List.of(new Role("server", 1, half), new Role("trainer", 1, half)))
                        .programs(
                                List.of(
                                        RoleProgramBuilder.builder(Role.Program.OF_JOB)
                                                .group(1)
                                                .build(),
                                        RoleProgramBuilder.builder(Role.Program.OF_JOB)
                                                .primary(true)
                                                .build()))
                        .build();
        long id = apply(new Command.SubmitJob(now, spec, Optional.empty())).subject();
        runMillis.put(id, 100_000L);
        if (running) {
            var places =
                    List.of(new Allocation(0, 0, 1, 500, 0, 0), new Allocation(1, 0, 1, 500, 0, 0));
            apply(new Command.CommitPlan(now, new Plan(List.of(new GangPlacement(id, places)))));
            places.forEach(one -> apply(new Command.ReportWorkerStarted(now, id, 1, one.rank())));
        }
        submit("next", 10);

        Outlook outlook = new WhatIf(outset(Load.NONE), List.of()).asItIs();

        assertThat(outlook.measures().get(Measure.QUEUE_EMPTY)).isBetween(100.0, 101.0);
    }

    @Test
    void aSkippedStepHoldsUpNothing() {
        long first =
                apply(
                                new Command.SubmitWorkflow(
                                        now,
                                        new Workflow(
                                                "w",
                                                List.of(
                                                        new Workflow.Step(
                                                                JobSpec.named("train"), List.of()),
                                                        new Workflow.Step(
                                                                JobSpec.named("alarm"),
                                                                List.of(
                                                                        new Workflow.Need(
                                                                                DependencyRules.Kind
                                                                                        .AFTERNOTOK,
                                                                                0,
                                                                                0,
                                                                                false))),
                                                        new Workflow.Step(
                                                                JobSpec.named("report"),
                                                                List.of(
                                                                        new Workflow.Need(
                                                                                DependencyRules.Kind
                                                                                        .AFTERANY,
                                                                                1,
                                                                                0,
                                                                                false))))),
                                        Optional.empty()))
                        .subject();
        runMillis.put(first, 100_000L);
        runMillis.put(first + 2, 10_000L);

        Outlook outlook = new WhatIf(outset(Load.NONE), List.of()).asItIs();

        assertThat(outlook.measures().get(Measure.QUEUE_EMPTY)).isBetween(100.0, 101.0);
    }

    @Test
    void aStepBehindARolloutStarts() {
        ServiceSpec service =
                ServiceSpec.of(JobSpec.named("chat").withWorker(WorkerRequest.gpus(0)));
        long first =
                apply(
                                new Command.SubmitWorkflow(
                                        now,
                                        new Workflow(
                                                "w",
                                                List.of(
                                                        new Workflow.Step(
                                                                JobSpec.named("train"), List.of()),
                                                        new Workflow.Step(
                                                                service.template().job(),
                                                                List.of(
                                                                        new Workflow.Need(
                                                                                DependencyRules.Kind
                                                                                        .AFTEROK,
                                                                                0,
                                                                                0,
                                                                                false)),
                                                                Optional.of(service)),
                                                        new Workflow.Step(
                                                                JobSpec.named("test"),
                                                                List.of(
                                                                        new Workflow.Need(
                                                                                DependencyRules.Kind
                                                                                        .AFTEROK,
                                                                                1,
                                                                                0,
                                                                                false))))),
                                        Optional.empty()))
                        .subject();
        runMillis.put(first, 100_000L);
        runMillis.put(first + 2, 10_000L);

        Outlook outlook = new WhatIf(outset(Load.NONE), List.of()).asItIs();

        assertThat(outlook.measures().get(Measure.QUEUE_EMPTY)).isBetween(100.0, 130.0);
    }

    /// 100 s and 10 s on one GPU: in turn they wait 0 and 100 s, the short one first 10 and 0 s.
    @Test
    void theShortJobFirstShortensTheMeanWait() {
        long longer = submit("long", 100);
        submit("short", 10);
        WhatIf whatIf = new WhatIf(outset(Load.NONE), List.of(longer));

        Outlook asItIs = whatIf.asItIs();
        Outlook shortest = whatIf.with(List.of(policy("order", "sjf")), asItIs.runs());

        assertThat(asItIs.runs()).isEqualTo(WhatIf.MOST_RUNS);
        assertThat(asItIs.measures())
                .containsEntry(Measure.WAIT_MEAN, 50.0)
                .containsEntry(Measure.WAIT_P90, 100.0)
                .containsEntry(Measure.QUEUE_EMPTY, 100.0)
                .containsEntry(Measure.GPUS_IN_USE, 1.0)
                .containsEntry(Measure.WORK_DONE, 110.0)
                .containsEntry(Measure.NEVER_START, 0.0);
        assertThat(shortest.title()).isEqualTo("order=sjf");
        assertThat(shortest.measures())
                .containsEntry(Measure.WAIT_MEAN, 5.0)
                .containsEntry(Measure.QUEUE_EMPTY, 10.0)
                .containsEntry(Measure.WORK_DONE, 110.0);
        assertThat(asItIs.startSeconds()).containsEntry(longer, 0.0);
        assertThat(shortest.startSeconds()).containsEntry(longer, 10.0);
        assertThat(asItIs.measures().get(Measure.COST_USED))
                .isCloseTo(110 * H100_DOLLARS / 3_600, within(1e-9));
    }

    @Test
    void podsThatCannotStartAreLeftOutAndComeAgainAsTheyBecameReady() {
        JobSpec ready =
                JobSpec.named("pods")
                        .withWorkload(Workload.told(Workload.PODS_EXECUTOR, "namespace", "a"));
        JobSpec waiting = ready.withLabels(new TreeMap<>(Map.of(PodJob.WAITS, "no volume")));
        long id = apply(new Command.SubmitJob(now, waiting, Optional.empty())).subject();
        Outlook before = new WhatIf(outset(Load.NONE), List.of()).asItIs();
        now += 5_000;
        apply(new PodCommand.ReshapeJob(now, id, ready, ""));

        assertThat(recorded.later(0, 60_000).jobs(0))
                .containsExactly(new LaterJob(now, ready, OptionalLong.empty()));
        assertThat(before.measures()).containsEntry(Measure.NEVER_START, 0.0);
    }

    /// With a second node both run at once: 100 s of two GPUs, of which 110 s are held.
    @Test
    void aSecondNodeEndsTheWaitAndCostsWhatItIdles() {
        submit("long", 100);
        submit("short", 10);
        WhatIf whatIf = new WhatIf(outset(Load.NONE), List.of());
        Change more = new Change.AddNodes(1, Optional.empty(), Optional.empty());

        Map<Measure, Double> two = whatIf.with(List.of(more), 1).measures();

        assertThat(two)
                .containsEntry(Measure.WAIT_MEAN, 0.0)
                .containsEntry(Measure.WORK_DONE, 100.0);
        assertThat(two.get(Measure.COST_USED)).isCloseTo(110 * 3 / 3_600.0, within(1e-9));
        assertThat(two.get(Measure.COST_ALL)).isCloseTo(200 * 3 / 3_600.0, within(1e-9));
        Map<Measure, Double> cheap =
                whatIf.with(List.of(more, new Change.Price("H100", 1.5)), 1).measures();
        assertThat(cheap.get(Measure.COST_ALL)).isCloseTo(200 * 1.5 / 3_600.0, within(1e-9));
    }

    /// A larger simulated cluster beside it is where new nodes go; a held job waits for a person.
    @Test
    void newNodesJoinTheLargerRealmAndHeldJobsAreLeftOut() {
        NodeSpec simulated = NodeSpec.simulated("s1", 4, "A100");
        apply(new Command.RegisterNode(now, simulated, "first", List.of()));
        apply(new Command.HoldJob(now, submit("held", 10), "ana"));
        Change more = new Change.AddNodes(1, Optional.empty(), Optional.empty());
        StateImage image = machine.state().image();

        Command.RegisterNode joins = (Command.RegisterNode) more.commands(image, now).getFirst();

        assertThat(joins.spec().realm()).isEqualTo(Realm.SIMULATED);
        assertThat(joins.spec().gpus()).hasSize(4);
        assertThat(new WhatIf(outset(Load.NONE), List.of()).asItIs().measures())
                .containsEntry(Measure.NEVER_START, 0.0)
                .containsEntry(Measure.QUEUE_EMPTY, 0.0);
    }

    /// What runs goes on where it is: 60 s of 100 are over.
    @Test
    void aRunningJobEndsWhenItWouldAndIsLostWithItsNode() {
        long runs = submit("runs", 100);
        start(runs);
        now += 60_000;
        long waits = submit("waits", 10);
        WhatIf whatIf = new WhatIf(outset(Load.NONE), List.of(waits));

        assertThat(whatIf.asItIs().startSeconds()).containsEntry(waits, 40.0);
        Outlook without = whatIf.with(List.of(new Change.LoseNode("rack:r1")), 1);
        assertThat(without.measures())
                .containsEntry(Measure.INTERRUPTED, 1.0)
                .containsEntry(Measure.NEVER_START, 2.0)
                .doesNotContainKey(Measure.QUEUE_EMPTY);
        assertThat(without.startSeconds()).isEmpty();
        assertThatThrownBy(() -> new WhatIf(outset(Load.NONE), List.of(runs)))
                .hasMessage("--job: expected a job that waits, found 1, which runs");
    }

    @Test
    void jobsThatComeLaterTakeTheirTurnAndMissTheirDeadlines() {
        submit("first", 100);
        JobSpec urgent =
                JobSpec.named("urgent").withTime(new TimeRules(0, now + 105_000, 0, 10_000));
        Load load = _ -> List.of(new LaterJob(now + 50_000, urgent, OptionalLong.of(10_000)));

        Map<Measure, Double> measures = new WhatIf(outset(load), List.of()).asItIs().measures();

        assertThat(measures)
                .containsEntry(Measure.WAIT_MEAN, 25.0)
                .containsEntry(Measure.DEADLINES_MISSED, 1.0)
                .containsEntry(Measure.WORK_DONE, 105.0);
    }

    /// Three tasks of 10 s on one GPU wait 0, 10 and 20 s.
    @Test
    void theTasksOfAnArrayWaitEachForItself() {
        JobSpec tasks =
                JobSpec.named("tasks")
                        .withTime(new TimeRules(0, 0, 0, 10_000))
                        .withArray(ArrayRules.parse("0-2"));
        apply(new Command.SubmitJob(now, tasks, Optional.empty()));
        for (long id = 1; id <= 4; id++) {
            runMillis.put(id, 10_000L);
        }

        Map<Measure, Double> measures =
                new WhatIf(outset(Load.NONE), List.of()).asItIs().measures();

        assertThat(measures)
                .containsEntry(Measure.WAIT_MEAN, 10.0)
                .containsEntry(Measure.NEVER_START, 0.0)
                .containsEntry(Measure.WORK_DONE, 30.0);
    }

    @Test
    void saysWhatCannotBeChanged() {
        WhatIf whatIf = new WhatIf(outset(Load.NONE), List.of());

        assertThatThrownBy(() -> whatIf.with(List.of(policy("ordr", "fair")), 1))
                .hasMessageContaining("there is no policy \"ordr\"; there is order, place");
        assertThatThrownBy(() -> whatIf.with(List.of(policy("order", "best")), 1))
                .hasMessageContaining("order=best: order: no policy is named best");
        assertThatThrownBy(() -> whatIf.with(List.of(policy("strict", "maybe")), 1))
                .hasMessage("--set strict: expected true or false, found maybe");
        assertThatThrownBy(() -> whatIf.with(List.of(new Change.LoseNode("n9")), 1))
                .hasMessageContaining(
                        "no node or domain \"n9\" that is up; name a node such as n1");
        assertThatThrownBy(() -> whatIf.with(List.of(new Change.Quota("none", 1)), 1))
                .hasMessage("--quota: there is no queue \"none\"; there is default");
        assertThatThrownBy(() ->
                        whatIf.with(
                                List.of(new Change.AddNodes(1, Optional.of(8), Optional.empty())),
                                1))
                .hasMessageContaining("say both --gpus and --type");
        assertThatThrownBy(() -> new WhatIf(outset(Load.NONE), List.of(9L)))
                .hasMessageContaining("found 9, which is not there");
    }

    @Test
    void aForecastLoadComesAtTheRateOfTheHistory() {
        for (int i = 0; i < 60; i++) {
            submit("job-" + i % 3, 10);
            now += 60_000;
        }
        StateImage image = machine.state().image();

        LoadForecast load = LoadForecast.of(image, now, OptionalLong.of(86_400_000));

        List<LaterJob> jobs = load.jobs(0);
        // A Poisson count of mean 1,440 is within 4 standard deviations.
        assertThat(jobs.size()).isBetween(1_440 - 152, 1_440 + 152);
        assertThat(jobs).isEqualTo(load.jobs(0)).isNotEqualTo(load.jobs(1));
        assertThat(jobs).isSortedAccordingTo((a, b) -> Long.compare(a.at(), b.at()));
        assertThatThrownBy(() -> LoadForecast.of(image, now + 90_000_000, OptionalLong.empty()))
                .hasMessageContaining(
                        "expected at least 10 jobs submitted in the last day, found 0");
        assertThatThrownBy(() -> LoadForecast.of(image, now, OptionalLong.of(1L << 50)))
                .hasMessageContaining("expected a time with at most 200000 jobs");
    }

    /// A job of 70 s that was submitted with a deadline 200 s ahead comes again a day later.
    @Test
    void aRecordedLoadKeepsRunTimesAndDistances() {
        JobSpec due = JobSpec.named("due").withTime(new TimeRules(0, now + 200_000, 0, 0));
        long job = apply(new Command.SubmitJob(now, due, Optional.empty())).subject();
        start(job);
        now += 70_000;
        apply(new Command.ReportWorkerExited(now, job, 1, 0, WorkerExit.SUCCESS));

        LaterJob again = recorded.later(86_400_000, 3_600_000).jobs(0).getFirst();

        assertThat(again.at()).isEqualTo(NOW + 86_400_000);
        assertThat(again.runMillis()).isEqualTo(OptionalLong.of(70_000));
        assertThat(again.spec().time().deadlineAt()).isEqualTo(NOW + 86_400_000 + 200_000);
        assertThatThrownBy(() -> new RecordedLoad().later(0, 1))
                .hasMessageContaining("expected 1 to 200000, found 0");
    }

    @Test
    void aJobThatExpectsItsLimitIsNotDrawnToTimeOut() {
        var draws = new RunTimeDraws(RunTimeHistory.of(List.of()), 1);
        JobSpec job = JobSpec.named("job").withTime(new TimeRules(60_000, 0, 0, 60_000));

        assertThat(LongStream.range(1, 100).map(id -> draws.runMillis(id, job, 0)))
                .allMatch(millis -> millis < 60_000);
    }

    @Test
    void aStateForPlanningRunsUnderItsClustersRules() {
        apply(
                new Command.PutQueue(
                        now,
                        new QueueSpec("default", false).withBudget(3_600_000, 86_400_000),
                        "test"));
        long job = submit("overruns", 60);
        runMillis.put(job, 3 * 3_600_000L);
        StateImage whole = machine.state().image();

        for (StateImage image : List.of(whole, whole.forPlanning(FeatureLevel.NEWEST))) {
            var outset =
                    new Outset(image, now, RunTimeHistory.of(image.jobs()), runMillis, Load.NONE);
            Double done = new WhatIf(outset, List.of()).asItIs().measures().get(Measure.WORK_DONE);
            assertThat(done).as("the budget stops the job").isNotEqualTo(3 * 3_600.0);
        }
    }

    @Test
    void aSearchStopsTrialsAndTheJobBehindItsBestStarts() {
        JobSpec spec =
                JobSpec.builder("tune")
                        .time(new TimeRules(0, 0, 0, 900_000))
                        .array(Optional.of(ArrayRules.parse("0-26")))
                        .search(Optional.of(new SearchRules("loss", false, true, 0, 0)))
                        .build();
        long sweep = apply(new Command.SubmitJob(now, spec, Optional.empty())).subject();
        LongStream.rangeClosed(1, 27).forEach(task -> runMillis.put(sweep + task, 900_000L));
        long next = submit("next", 60);
        var best = new DependencyRules.Condition(DependencyRules.Kind.BEST, sweep, 0);
        apply(
                new Command.SetDependencies(
                        now, next, new DependencyRules(false, List.of(best)), "test"));

        Outlook outlook = new WhatIf(outset(Load.NONE), List.of(next)).asItIs();

        assertThat(outlook.startSeconds().get(next)).isBetween(27 * 90.0, 27 * 900 * 0.6);
    }
}
