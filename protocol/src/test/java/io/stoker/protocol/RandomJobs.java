package io.stoker.protocol;

import io.stoker.model.Admission;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.CheckpointRules;
import io.stoker.model.DependencyRules;
import io.stoker.model.ElasticRules;
import io.stoker.model.ExitCodes;
import io.stoker.model.FailureRules;
import io.stoker.model.InputRules;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.LogRules;
import io.stoker.model.OutputRules;
import io.stoker.model.PreemptionRules;
import io.stoker.model.PrivateVariables;
import io.stoker.model.ResultRules;
import io.stoker.model.RetryRules;
import io.stoker.model.Role;
import io.stoker.model.StopRules;
import io.stoker.model.TimeRules;
import io.stoker.model.TopologyRules;
import io.stoker.model.VersionName;
import io.stoker.model.WaitFor;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.generator.Draws;
import io.stoker.model.search.SearchRules;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Random jobs as people submit them, with all their rules.
abstract class RandomJobs extends RandomValues {

    RandomJobs(long seed) {
        super(Draws.stream(seed, "words"));
    }

    JobSpec job() {
        JobSpec spec =
                JobSpec.named(text(1, 128))
                        .withKind(one(JobKind.values()))
                        .withRealm(one(Realm.values()))
                        .withQueue(text(1, 40))
                        .withUser(text(1, 64))
                        .withPriority((int) draws.between(-1_000_000, 1_000_000))
                        .withWorker(new WorkerRequest(gpus(), positive(), positiveLong()))
                        .withWorkload(workload())
                        .withEnvironment(map())
                        .withTime(time())
                        .withRetries(
                                new RetryRules(
                                        draws.below(1_001),
                                        positiveLong(),
                                        positiveLong(),
                                        draws.happens(0.5) ? ExitCodes.USUAL : ExitCodes.NONE))
                        .withStop(
                                new StopRules(
                                        text(0, 8),
                                        draws.below(86_400_001),
                                        draws.below(86_400_001)))
                        .withHeld(draws.happens(0.5))
                        .withLabels(map())
                        .withCheckpoint(checkpoint())
                        .withReservation(text(1, 20))
                        .withFailures(failures())
                        .withInputs(list(3, this::number))
                        .withOutput(new OutputRules(text(0, 20), draws.happens(0.5)))
                        .withPreemption(new PreemptionRules(draws.happens(0.5), positiveLong()))
                        .withDependencies(
                                new DependencyRules(draws.happens(0.5), list(3, this::condition)));
        spec =
                switch (draws.below(4)) {
                    case 0 -> spec.withWorkers((int) draws.between(1, JobSpec.MAX_WORKERS));
                    case 1 ->
                            draws.happens(0.5)
                                    ? spec.toBuilder()
                                            .workers(12)
                                            .elastic(
                                                    new ElasticRules(
                                                            4,
                                                            20,
                                                            4,
                                                            positiveLong(),
                                                            4 * draws.below(6)))
                                            .build()
                                    : spec.toBuilder().workers(12).topology(topology()).build();
                    case 2 ->
                            spec.toBuilder()
                                    .workers(3)
                                    .roles(
                                            List.of(
                                                    new Role("server", 1, request()),
                                                    new Role(text(1, 64), 2, request())))
                                    .programs(
                                            draws.happens(0.5)
                                                    ? List.of()
                                                    : List.of(Role.Program.OF_JOB, program()))
                                    .build();
                    default ->
                            spec.withArray(
                                    new ArrayRules(
                                            List.of(
                                                    new ArrayRules.Range(0, 9, 3),
                                                    new ArrayRules.Range(12, 12, 1)),
                                            draws.below(9)));
                };
        if (draws.happens(0.3)) {
            var encrypted = new TreeMap<>(map());
            encrypted.replaceAll((_, value) ->
                    new String(
                            value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
            spec = spec.withPrivateVariables(new PrivateVariables(encrypted));
        }
        if (draws.happens(0.2)) {
            ArrayTask task = new ArrayTask(number(), whole(), whole(), whole(), whole(), whole());
            spec = spec.toBuilder().task(Optional.of(task)).build();
        }
        if (spec.roles().isEmpty() && !spec.elastic().active()) {
            LaunchRules.Launcher launcher = one(LaunchRules.Launcher.values());
            boolean counted = launcher != LaunchRules.Launcher.EXEC && draws.happens(0.5);
            String image = launcher == LaunchRules.Launcher.BATCH ? "" : text(0, 20);
            spec =
                    spec.withLaunch(
                            new LaunchRules(launcher, counted ? 1 + draws.below(64) : 0, image));
        }
        if (draws.happens(0.3)) {
            String pattern = draws.happens(0.5) ? "" : "at (?<step>\\d+)";
            spec = spec.withLogs(new LogRules(pattern, positiveLong()));
        }
        if (draws.happens(0.3)) {
            List<String> promised = list(3, () -> "out/" + draws.below(9) + "-{rank}*");
            var inputs =
                    new InputRules(
                            draws.happens(0.5),
                            list(2, this::positiveLong),
                            list(2, this::positiveLong),
                            draws.below(3),
                            promised.isEmpty()
                                    ? List.of()
                                    : List.of(
                                            new InputRules.Named(
                                                    "model",
                                                    new VersionName(
                                                            "ada", "llm", promised.size() - 1))),
                            promised.size() < 2
                                    ? List.of()
                                    : List.of(new InputRules.Keyed("data", promised.size())));
            spec =
                    spec.withResults(
                            new ResultRules(
                                    promised, positiveLong(), inputs, inputs.none() ? "llm" : ""));
        }
        if (draws.happens(0.2)) {
            spec = spec.toBuilder().setupKey(Optional.of(list(3, () -> text(1, 9)))).build();
        }
        if (draws.happens(0.2)) {
            spec =
                    spec.toBuilder()
                            .search(
                                    Optional.of(
                                            new SearchRules(
                                                    "loss",
                                                    draws.happens(0.5),
                                                    draws.happens(0.5),
                                                    draws.below(9),
                                                    number())))
                            .build();
        }
        if (draws.happens(0.5)) {
            spec = spec.withWorkingDirectory(text(0, 40));
        }
        return draws.happens(0.5) ? spec.withExternalId(text(1, 128)) : spec;
    }

    private CheckpointRules checkpoint() {
        return draws.happens(0.5)
                ? new CheckpointRules(false, false, 0, positiveLong()).withPath("/shared")
                : new CheckpointRules(true, draws.happens(0.5), positiveLong(), positiveLong());
    }

    DependencyRules.Condition condition() {
        DependencyRules.Kind kind = one(DependencyRules.Kind.values());
        return new DependencyRules.Condition(
                kind,
                kind == DependencyRules.Kind.SINGLETON ? 0 : 1 + (positiveLong() >>> 1),
                kind == DependencyRules.Kind.AFTER ? positiveLong() : 0,
                kind == DependencyRules.Kind.AFTER ? number() : 0);
    }

    private TopologyRules topology() {
        TopologyRules rules =
                TopologyRules.NONE
                        .withPreferred(Level.RACK, positiveLong())
                        .withSegments(draws.happens(0.5) ? 4 : 0, Level.NODE)
                        .withApart(Level.ROW, text(1, 9));
        rules =
                draws.happens(0.5)
                        ? rules.withRequired(Level.BLOCK).withSpares(draws.below(9))
                        : rules;
        return draws.happens(0.5) ? rules.withExclusive(Level.NODE) : rules;
    }

    private WorkerRequest request() {
        return new WorkerRequest(
                gpus(),
                positive(),
                positiveLong(),
                positive(),
                positiveLong(),
                draws.below(900),
                NamedResources.NONE);
    }

    private FailureRules failures() {
        return new FailureRules(
                list(
                        3,
                        () ->
                                new FailureRules.Rule(
                                        list(3, () -> FailureRules.Rule.CAUSES.get(draws.below(6))),
                                        list(3, () -> 1 + draws.below(255)),
                                        FailureRules.Action.values()[draws.below(4)])),
                positiveLong(),
                positiveLong(),
                draws.happens(0.5),
                draws.happens(0.5),
                draws.happens(0.5) ? 0 : 5_000 + draws.below(1_000_000),
                draws.below(8));
    }

    private TimeRules time() {
        Admission admission = one(Admission.values());
        return new TimeRules(
                        admission.wantsPromise() ? 1 + draws.below(9_999) : positiveLong(),
                        admission == Admission.NONE ? positiveLong() : 1 + draws.below(9_999),
                        positiveLong(),
                        positiveLong(),
                        admission,
                        WaitFor.NONE)
                .withWaitFor(
                        admission.wantsPromise() ? WaitFor.values()[draws.below(3)] : WaitFor.NONE);
    }

    private GpuRequest gpus() {
        return switch (draws.below(5)) {
            case 0 -> GpuRequest.NONE;
            case 3 -> GpuRequest.mig("1g.20gb", list(1, () -> "H100"));
            case 4 -> GpuRequest.whole(2).withAnyOrder().withIsolation(Isolation.MEMORY);
            case 1 ->
                    new GpuRequest(
                            1, 1 + draws.below(1_000), positiveLong(), list(3, () -> text(0, 6)));
            default ->
                    new GpuRequest(
                            2 + draws.below(63), 1_000, positiveLong(), list(3, () -> text(0, 6)));
        };
    }

    private Workload workload() {
        return switch (draws.below(3)) {
            case 0 -> new Workload.Script("x" + text(0, 200), list(3, () -> text(0, 9)));
            case 1 -> {
                List<String> argv = new ArrayList<>(list(5, () -> text(0, 20)));
                argv.add(text(0, 5));
                yield new Workload.Exec(argv);
            }
            default -> new Workload.Builtin(text(0, 9), map());
        };
    }

    private Role.Program program() {
        return new Role.Program(
                Optional.of(new Workload.Exec(List.of(text(1, 9)))),
                Optional.of(new LaunchRules(LaunchRules.Launcher.RANKS, 2))
                        .filter(_ -> draws.happens(0.5)),
                text(0, 9),
                list(3, () -> text(1, 9)),
                Optional.of(0).filter(_ -> draws.happens(0.5)),
                one(new Integer[] {0, 1, 2}),
                draws.happens(0.5));
    }
}
