package io.stoker.server.access;

import static io.stoker.server.access.SharedCluster.JOB;
import static io.stoker.server.access.SharedCluster.OPERATORS;
import static io.stoker.server.access.SharedCluster.OWNERS;
import static io.stoker.server.access.SharedCluster.schedule;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.control.Outcome;
import io.stoker.model.DependencyRules;
import io.stoker.model.ElasticRules;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.AccessToken;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.ChangeSettings.Kind;
import io.stoker.model.command.Command;
import io.stoker.model.command.JobChanges;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.SecretCommand;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.command.UserCommand;
import io.stoker.model.key.TokenScope;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.ServiceSpec;
import io.stoker.server.port.Controller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class CommandRulesTest {
    @AutoClose private final SharedCluster c = new SharedCluster();

    private void only(String callers, Command... commands) {
        for (Command command : commands) {
            assertThat(c.whoMay(command)).as("%s", command).isEqualTo(callers);
        }
    }

    private static Command submit(JobSpec job) {
        return new Command.SubmitJob(0, job, Optional.empty());
    }

    private static Command.UpdateJob limit(long jobId, long millis) {
        return new Command.UpdateJob(
                0, jobId, OptionalLong.of(millis), OptionalInt.empty(), Optional.empty(), "");
    }

    private static Command move(long at, int priority, String queue) {
        return new Command.UpdateJob(
                at, 1, OptionalLong.empty(), OptionalInt.of(priority), Optional.of(queue), "op");
    }

    private static Command change(Kind kind, String name, String key, String value) {
        return new ChangeSettings(0, kind, name, Map.of(key, value), "");
    }

    private static Command label(String name) {
        return new Command.AmendJob(
                limit(1, 1), new TreeMap<>(Map.of(JobChanges.LABEL + name, "x")));
    }

    private static Command service(long at, JobSpec job) {
        return new ServiceCommand.PutService(
                at,
                ServiceSpec.of(job).withScaling(ScalingRules.fixed(3)),
                "ada",
                Optional.empty());
    }

    private static Command create(
            String user, AccessRole role, long expiresAt, TokenScope scope, String... queues) {
        return new Command.CreateToken(
                1,
                new AccessToken(
                        "0000abcd",
                        "ab".repeat(32),
                        user,
                        role,
                        List.of(queues),
                        "",
                        1,
                        expiresAt,
                        scope),
                "");
    }

    @Test
    void onlyAnAdministratorOfTheClusterActsUnderAnotherName() {
        only("ada ada-job root", submit(JOB), schedule(0, false, ""), service(0, JOB));
        only("bob " + OWNERS, submit(JOB.withUser(Identity.NOBODY)));
        only("ada root", new SecretCommand.DeleteSecret(0, "ada", "hub", ""));
    }

    @Test
    void aJobRecordsWhoSubmittedIt() {
        Function<Controller, JobSpec> submits =
                controller -> {
                    Outcome done =
                            controller.propose(_ -> submit(JOB.withUser(Identity.NOBODY))).join();
                    return c.all.job(((Outcome.Done) done).subject()).orElseThrow().spec();
                };

        assertThat(c.as("bob", submits).user()).isEqualTo("bob");
        assertThat(c.who(one -> submits.apply(one).labels().containsKey(Identity.BOUND)))
                .isEqualTo("ada-job lab-op lab-admin");
        assertThat(c.who(one -> submits.apply(one).labels().containsKey(Identity.SUBMITTED_BY)))
                .isEqualTo("ada-job");
    }

    @Test
    void aJobIsChangedByItsUserAndOperators() {
        only(
                OWNERS,
                new Command.CancelJob(0, 1, "", ""),
                new Command.ReleaseJob(0, 1, ""),
                new Command.SetPriority(0, 1, 900, ""),
                limit(1, 3_600_000),
                label("team"));
        only("ada " + OPERATORS, limit(c.submit(JOB.withTime(new TimeRules(0, 0, 0, 0))), 1));
        only(OPERATORS, limit(1, 3_600_001), limit(1, 0));
        only("ada op root", move(0, 1, "default"));
        only("", limit(99, 1));
    }

    @Test
    void aRefusalNamesTheCallerAndTellsNothingOfOtherQueues() {
        Function<Controller, ?> cancel =
                one -> one.propose(at -> new Command.CancelJob(at, 1, "", ""));

        assertThatThrownBy(() -> c.as("other-op", cancel)).hasMessage("job 1 is not known here");
        assertThatThrownBy(() -> c.as("ada-viewer", cancel))
                .hasMessage("ada is viewer; only submitters change jobs");
    }

    @Test
    void anOwnerUndoesNoHoldPriorityOrQueueOfAnOperator() {
        c.given(at -> new Command.HoldJob(at, 1, "op"));
        c.given(at -> move(at, 6, "default"));
        c.given(at -> move(at, 5, "lab"));

        only(
                OPERATORS,
                new Command.ReleaseJob(0, 1, ""),
                new Command.SetPriority(0, 1, 6, ""),
                move(0, 6, "lab"),
                label(JobQueues.QOS));
        only("op root", move(0, 5, "default"));
        only(OWNERS, move(0, 5, "lab"), label("team"));
    }

    @Test
    void anOwnerUndoesNoNodesOrSizeOfAnOperator() {
        long elastic = c.submit(JOB.withWorkers(4).withElastic(new ElasticRules(1, 4, 1, 0)));
        c.given(at -> new Command.SetNodeSelector(at, 1, "", "a=b", "op"));
        c.given(at -> new Command.ScaleJob(at, elastic, 2, "op"));

        only(
                OPERATORS,
                new Command.SetNodeSelector(0, 1, "", "", ""),
                label(NodeSelector.LABEL),
                new Command.ScaleJob(0, elastic, 3, ""),
                new Command.ScaleJob(0, elastic, 0, ""));
        only("ada " + OPERATORS, new Command.ScaleJob(0, elastic, 2, ""));
        only(OWNERS, label("team"));
    }

    @Test
    void operatorsPauseAScheduleButDoNotChooseWhatItRuns() {
        c.given(at -> schedule(at, false, "ada"));
        only(
                "ada " + OPERATORS,
                schedule(0, true, ""),
                new Command.DeleteSchedule(0, "nightly", ""));
        only("ada root", schedule(0, false, ""));
        only("other-op bob " + OWNERS, new Command.DeleteSchedule(0, "another", ""));

        c.given(at -> schedule(at, true, "op"));
        only(OPERATORS, schedule(0, false, ""));
    }

    @Test
    void operatorsScaleAServiceButDoNotChooseWhatItRuns() {
        c.given(at -> service(at, JOB));
        only("ada " + OPERATORS, service(0, JOB), new ServiceCommand.DeleteService(0, "train", ""));
        only("ada root", service(0, JOB.withWorkers(2)));
        only(
                "op root",
                new ServiceCommand.PutService(0, ServiceSpec.of(JOB), "", Optional.empty(), true));

        c.given(at -> new ServiceCommand.ScaleService(at, "train", 2, 2, "op"));
        only(OPERATORS, service(0, JOB), new ServiceCommand.ScaleService(0, "train", 2, 3, ""));
        only("ada " + OPERATORS, new ServiceCommand.ScaleService(0, "train", 2, 2, ""));
        only(OPERATORS, change(Kind.SERVICE, "train", "max", "3"));
        only("ada " + OPERATORS, change(Kind.SERVICE, "train", "max", "2"));
    }

    @Test
    void aRollbackNeedsTheQueueOfItsRevision() {
        c.given(at -> service(at, JOB.withQueue("default")));
        c.given(at -> service(at, JOB));

        only("ada op root", new ServiceCommand.RollbackService(0, "train", 1, ""));
        only("ada " + OPERATORS, new ServiceCommand.RollbackService(0, "train", 2, ""));
    }

    @Test
    void theClusterIsChangedOnlyByThoseWhoAreBoundToNoQueue() {
        QueueSpec lab = new QueueSpec("lab", true);
        only(OPERATORS, change(Kind.QUEUE, "lab", "paused", "true"));
        only(
                "op root",
                new Command.PutQueue(0, lab.withLimits(1_000, 0), ""),
                change(Kind.QUEUE, "lab", "weight", "2"),
                change(Kind.POLICY, "", "preemption", "off"),
                new Command.UndrainNode(0, 0, ""));
        only(
                "root",
                new PoolCommand.DeletePool(0, "gpu", ""),
                change(Kind.POOL, "gpu", "max", "2"),
                new UserCommand.SetUserDisabled(0, "bob", true, "root"));
        only("", new Command.EndPause(0, 1));
    }

    @Test
    void nobodyGrantsMoreThanTheyHave() {
        long sessionEnd = 1 + Identity.SESSION_MILLIS;
        only("ada root", create("ada", AccessRole.SUBMITTER, sessionEnd, TokenScope.API, "lab"));
        only(
                "lab-admin root",
                create("lab-admin:guest", AccessRole.VIEWER, 0, TokenScope.API, "lab/vision"));
        only(
                "root",
                create("ada", AccessRole.SUBMITTER, sessionEnd + 1, TokenScope.API),
                create("op", AccessRole.OPERATOR, sessionEnd, TokenScope.GATEWAY),
                create("lab-admin:guest", AccessRole.ADMIN, 0, TokenScope.API, "lab"),
                create("lab-admin:guest", AccessRole.VIEWER, 0, TokenScope.API, "labs"));
    }

    @Test
    void usersRevokeTheirOwnTokens() {
        c.given(_ -> create("ada", AccessRole.SUBMITTER, 0, TokenScope.API, "lab"));
        only("ada lab-admin root", new Command.RevokeToken(0, "0000abcd", ""));
    }

    @Test
    void aNamesakeDoesNotRevokeAGatewaysToken() {
        c.given(_ -> create("op", AccessRole.OPERATOR, 0, TokenScope.GATEWAY));
        only("root", new Command.RevokeToken(0, "0000abcd", ""));
    }

    @Test
    void theLastAdministratorsTokenStays() {
        c.given(_ -> create("root", AccessRole.ADMIN, 0, TokenScope.API));
        only("", new Command.RevokeToken(0, "0000abcd", ""));

        c.given(at ->
                new Command.CreateToken(
                        at,
                        new AccessToken(
                                "1111abcd",
                                "cd".repeat(32),
                                "root",
                                AccessRole.ADMIN,
                                List.of(),
                                "",
                                at,
                                0,
                                TokenScope.API),
                        ""));
        only("root", new Command.RevokeToken(0, "0000abcd", ""));
    }

    @Test
    void changingAKeyNeedsTheRightToCreateIt() {
        c.given(_ -> create("ada", AccessRole.SUBMITTER, 0, TokenScope.API));

        only(
                "root",
                new Command.ChangeKey(0, "0000abcd", TokenScope.API, ""),
                change(Kind.KEY, "0000abcd", "models", "chat"));
    }

    @Test
    void anOwnerUndoesNoDependenciesOfAnOperator() {
        var first = new DependencyRules.Condition(DependencyRules.Kind.AFTEROK, c.submit(JOB), 0);
        Command none = new Command.SetDependencies(0, 1, DependencyRules.NONE, "");
        only(OWNERS, none);

        c.given(at ->
                new Command.SetDependencies(
                        at, 1, new DependencyRules(false, List.of(first)), "op"));

        only(OPERATORS, none);
    }

    @Test
    void aSessionEndsNoLaterThanTheTokenThatBeginsIt() {
        var rules = new CommandRules(c.all);
        var ada = new Identity("ada", AccessRole.SUBMITTER, List.of(), "id", 5_000, 0);

        rules.check(ada, create("ada", AccessRole.SUBMITTER, 5_000, TokenScope.API));
        assertThatThrownBy(() ->
                        rules.check(
                                ada, create("ada", AccessRole.SUBMITTER, 5_001, TokenScope.API)))
                .hasMessage("ada is submitter; only admins give access");
    }
}
