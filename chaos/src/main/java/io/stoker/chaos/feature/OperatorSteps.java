package io.stoker.chaos.feature;

import static io.stoker.chaos.feature.Client.BY;

import io.stoker.chaos.check.Check;
import io.stoker.chaos.check.ReplayCheck;
import io.stoker.chaos.script.Step;
import io.stoker.control.Brain;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.state.Node;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.AccessTokenBuilder;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.access.SigningKey;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.IssuerUserCommand;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.cost.Curve;
import io.stoker.model.cost.Rate;
import io.stoker.model.generator.Draws;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.health.Finding;
import io.stoker.model.key.BudgetPeriod;
import io.stoker.model.key.TokenCount;
import io.stoker.model.key.TokenScope;
import io.stoker.model.key.UsageLabels;
import io.stoker.model.key.UsageRow;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationSpec;
import io.stoker.model.schedule.CronRule;
import io.stoker.simulator.shell.Scenario;
import io.stoker.simulator.shell.SimulatedCluster;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Steps that concern nodes, policies and settings. Argument 2 is usually how many seconds it
/// lasts.
final class OperatorSteps {

    private final Client client;
    private final SimulatedCluster cluster;
    private final Agents agents;
    private final Scenario scenario;
    private final JobSteps jobs;

    OperatorSteps(Client client, Agents agents, Scenario scenario) {
        this.client = client;
        this.cluster = client.cluster();
        this.agents = agents;
        this.scenario = scenario;
        this.jobs = new JobSteps(client, scenario.world().nodes().getFirst().realm());
        agents.connect(cluster);
    }

    void run(Step step) {
        switch (step.word(0)) {
            case "drain", "break", "foreign", "finding", "repair" ->
                    nodeId(step.word(1)).ifPresent(node -> onNode(step, node));
            case "resize" ->
                    scenario.world().nodes().stream()
                            .filter(node -> node.name().equals(step.word(1)))
                            .forEach(node -> new ResizeStep(client, node).run(step));
            case "label", "topology", "test-boot", "test-nodes" ->
                    new HardwareSteps(client, agents).run(step);
            case "decommission" -> decommission(step);
            case "maintain", "reserve" -> nodeId(step.word(1)).ifPresent(_ -> window(step));
            case "unreserve" ->
                    client.send(at -> new Command.DeleteReservation(at, step.word(1), BY));
            case "policy" -> policy(step);
            case "set" -> new SettingSteps(client, step).run();
            case "restrict",
                    "hard-budget",
                    "partition",
                    "disable",
                    "delete-user",
                    "join-team",
                    "secret" ->
                    new TeamSteps(client).run(step);
            case "access" -> access(step);
            case "results" ->
                    new ResultSteps(client, Draws.stream(step.number(1), "results"))
                            .run(step.number(2));
            case "used-numbers" ->
                    client.send(at ->
                            new Command.SkipJobNumbers(
                                    at, "n1", 1, client.state().nextJobId() + step.number(1)));
            case "pause-cycles" -> {
                Draws draws = Draws.stream(step.number(1), "pauses");
                cluster.pauseCyclesBy(steps -> steps > 0 && draws.happens(0.4));
            }
            case "failover" -> failOver();
            case "upgrade-from" -> {} // FeatureTrial runs it, since it adds checks.
            case "deferred-drain" -> new FailoverSteps(client, this::failOver).deferredDrain();
            case "notification" -> new FailoverSteps(client, this::failOver).notification();
            case "witnesses" ->
                    client.state()
                            .nodes()
                            .forEach(node -> cluster.tell(new Input.WitnessReady(node.id())));
            case "price" ->
                    client.send(at ->
                            new PriceCommand.SetRate(
                                    at,
                                    Rate.gpu("H100"),
                                    new Rate.Period(
                                            at, Optional.of(Curve.constant(step.number(1)))),
                                    BY));
            case String verb when ServiceSteps.VERBS.contains(verb) ->
                    ServiceSteps.run(client, step);
            case String verb when SetUpSteps.VERBS.contains(verb) -> {}
            default -> temporary(step);
        }
    }

    private void failOver() {
        cluster.failOver(state -> new Brain(scenario.brain(), ReplayCheck.throughSnapshot(state)));
        agents.connect(cluster);
    }

    private void temporary(Step step) {
        switch (step.word(0)) {
            case "power" ->
                    client.during(
                            step.number(2),
                            at ->
                                    new Command.PutPowerBudget(
                                            at,
                                            new PowerBudget(Level.CLUSTER, "", step.number(1)),
                                            BY),
                            at -> new Command.DeletePowerBudget(at, Level.CLUSTER, "", BY));
            case "generate" ->
                    client.during(
                            step.number(2),
                            at ->
                                    new Command.SetGenerator(
                                            at, new GeneratorSpec(1_000 * step.number(1), 1), BY),
                            at -> new Command.SetGenerator(at, GeneratorSpec.OFF, BY));
            case "temporary-queue" ->
                    client.during(
                            step.number(2),
                            at ->
                                    new Command.PutQueue(
                                            at,
                                            new QueueSpec(step.word(1), false).withQuota(2_000),
                                            BY),
                            at -> new Command.DeleteQueue(at, step.word(1), BY));
            case "pause" -> {
                if (client.state().queues().get(step.word(1)) instanceof QueueSpec queue) {
                    client.during(
                            step.number(2),
                            at -> new Command.PutQueue(at, queue.withPaused(true), BY),
                            at ->
                                    new Command.PutQueue(
                                            at,
                                            Objects.requireNonNullElse(
                                                            client.state()
                                                                    .queues()
                                                                    .get(queue.name()),
                                                            queue)
                                                    .withPaused(false),
                                            BY));
                }
            }
            case "recreate-pool" -> {
                if (client.state().pools().get(step.word(1)) instanceof Pool pool) {
                    client.during(
                            step.number(2),
                            at -> new PoolCommand.DeletePool(at, pool.name(), BY),
                            at -> new PoolCommand.PutPool(at, pool.spec(), true, BY));
                }
            }
            default -> jobs.run(step);
        }
    }

    /// As the API does, this first gives a number to a pool's node that has never joined.
    private Optional<Integer> nodeId(String name) {
        for (Pool pool : List.copyOf(client.state().pools().values())) {
            if (pool.spec().nodeNames().contains(name) && client.state().knownNode(name) == null) {
                client.send(at -> new PoolCommand.NumberPoolNodes(at, pool.name(), List.of(name)));
            }
        }
        return Optional.ofNullable(client.state().knownNode(name)).map(Node::id);
    }

    /// Unlike an injected fault, this one enters the node's history.
    private void repair(int node) {
        var fault = new FaultReport(FaultKind.GPU_ERROR, 0, false, BY);
        if (client.send(at -> new Command.ReportFault(at, node, fault))
                instanceof Outcome.Done done) {
            client.after(
                    30, () -> client.send(at -> new Command.ClearFault(at, done.subject(), BY)));
        }
    }

    private void onNode(Step step, int node) {
        switch (step.word(0)) {
            case "drain" ->
                    client.during(
                            step.number(2),
                            at -> new Command.DrainNode(at, node, BY, BY),
                            at -> new Command.UndrainNode(at, node, BY));
            case "repair" -> repair(node);
            case "finding" -> {
                var finding = new Finding(0, "", Finding.Kind.MISSING_READINGS, BY);
                cluster.tell(new Input.HealthReported(node, List.of(finding)));
                client.after(
                        step.number(2),
                        () -> cluster.tell(new Input.HealthReported(node, List.of())));
            }
            case "foreign" -> {
                // Only Kubernetes nodes report this, and they offer no MIG slices.
                if (client.state().node(node) instanceof Node known
                        && known.spec().gpus().stream().noneMatch(GpuSpec::mig)) {
                    client.during(
                            step.number(2),
                            at ->
                                    new Command.ReportForeignUse(
                                            at, node, 1, 8_000, 0, 0, known.spec().named()),
                            at ->
                                    new Command.ReportForeignUse(
                                            at, node, 0, 0, 0, 0, NamedResources.NONE));
                }
            }
            default -> {
                if (cluster.fleet().owns(node)) {
                    cluster.fleet()
                            .inject(
                                    node,
                                    0,
                                    FaultKind.valueOf(step.word(2)),
                                    1_000L * step.number(3));
                    client.after(step.number(3) + 1, () -> {}); // The trial lasts until the repair.
                }
            }
        }
    }

    private void decommission(Step step) {
        String name = step.word(1);
        boolean pooled =
                scenario.world().pools().stream()
                        .anyMatch(pool -> pool.spec().nodeNames().contains(name));
        client.send(at ->
                new DecommissionCommand.DecommissionNode(
                        at, name, Boolean.parseBoolean(step.word(3)), BY, BY));
        client.after(
                step.number(2),
                () -> {
                    Outcome outcome =
                            client.send(
                                    at -> new DecommissionCommand.CancelDecommission(at, name, BY));
                    if (outcome instanceof Outcome.Done
                            && !pooled
                            && client.state().nodeId(name).isEmpty()) {
                        cluster.fleet().resume(name, cluster.now());
                    }
                });
    }

    /// A reservation is named in argument 4, so that jobs can ask for it.
    private void window(Step step) {
        boolean maintenance = step.word(0).equals("maintain");
        CronRule rule = CronRule.utc("*/30 * * * *");
        long startAt = rule.nextAfter(cluster.now());
        var spec =
                new ReservationSpec(
                        maintenance ? "window-" + step.seconds() : step.word(4),
                        maintenance,
                        startAt,
                        12 * Check.MINUTE,
                        Optional.of(rule).filter(_ -> step.word(3).equals("recurring")),
                        ReservationSpec.Place.nodes(List.of(step.word(1))),
                        List.of(),
                        List.of(),
                        "");
        client.during(
                step.number(2),
                at -> new Command.CreateReservation(at, spec, startAt, BY),
                at -> new Command.DeleteReservation(at, spec.name(), BY));
    }

    private void policy(Step step) {
        PolicySpec policy =
                client.state().policy().toBuilder()
                        .order(step.word(1))
                        .place(step.word(2))
                        .backfill(step.word(3))
                        .preemption(step.word(4))
                        .defragment(step.word(5))
                        .elastic(Boolean.parseBoolean(step.word(6)))
                        .build();
        if (!policy.equals(client.state().policy())
                && client.send(at -> new Command.SetPolicy(at, policy, BY))
                        instanceof Outcome.Refused refused
                // A simulation's `health: off` is above the level of the first release.
                && !(refused.rejection() instanceof Rejection.FeatureOff)) {
            throw step.invalid("a valid policy (" + refused.rejection().message() + ")");
        }
    }

    private static TokenScope budget(BudgetPeriod period) {
        return new TokenScope(
                TokenScope.Kind.KEY, List.of(new TokenScope.Grant("chat", "")), 0, 0, 100, period);
    }

    private void access(Step step) {
        String user = step.word(1);
        String id = "%08x".formatted(step.seconds());
        var token =
                new AccessToken(
                        id,
                        id.repeat(8),
                        user,
                        AccessRole.SUBMITTER,
                        List.of(),
                        "",
                        cluster.now(),
                        0,
                        step.seconds() % 2 == 0 ? TokenScope.API : budget(BudgetPeriod.TOTAL));
        client.send(at -> new Command.SetSigningKey(at, new SigningKey(id.repeat(8))));
        client.during(
                step.number(2),
                at -> new Command.CreateToken(at, token, BY),
                at -> new Command.RevokeToken(at, id, BY));
        // Refused until the cluster has the feature level.
        String keyId = "f" + id.substring(1);
        AccessToken key =
                AccessTokenBuilder.builder(token)
                        .id(keyId)
                        .scope(budget(BudgetPeriod.TOTAL))
                        .madeBy(id)
                        .build();
        client.send(at -> new Command.CreateToken(at, key, BY));
        var labels = new UsageLabels("chat", "default", user, "chat", user, id);
        var rows = List.of(new UsageRow(labels, new TokenCount(cluster.now(), 1, 7, 3, 0)));
        // The same batch twice, as after a lost reply.
        client.during(
                step.number(2),
                at -> new Command.RecordUsage(at, id, 1, rows),
                at -> new Command.RecordUsage(at, id, 1, rows));
        client.send(at -> new Command.ChangeKey(at, id, budget(BudgetPeriod.DAY), BY));
        client.during(
                step.number(2),
                at ->
                        new IssuerUserCommand.LinkIssuerUser(
                                at,
                                new IssuerUser(
                                        user + "-sso",
                                        "https://issuer.example",
                                        id,
                                        step.seconds() % 3 == 0)),
                at -> new IssuerUserCommand.UnlinkIssuerUser(at, user + "-sso", BY));
    }
}
