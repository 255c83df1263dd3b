package io.stoker.server.access;

import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.AccessToken;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.CarriedJobs;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.IssuerUserCommand;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.NodeTestCommand;
import io.stoker.model.command.PodCommand;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.command.RecoveryCommand;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.command.RightSizeCommand;
import io.stoker.model.command.SecretCommand;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.command.UseCommand;
import io.stoker.model.command.UserCommand;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.image.JobImage;
import io.stoker.model.key.TokenScope;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.Service;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Says which wishes are granted to whom. Every command has a rule here, or the compiler complains;
/// what agents and the controller itself report is never taken from a caller.
final class CommandRules {

    private final Views views;

    /// @param views everything, not what the caller sees
    CommandRules(Views views) {
        this.views = views;
    }

    /// Passes when the wish is granted.
    ///
    /// @throws NotAllowedException that says why it is not
    void check(Identity who, Command command) {
        if (who.isGuest()) {
            if (Guests.steers(command)) {
                return;
            }
            Guests.check(who, command);
        }
        switch (command) {
            case Command.SubmitJob c -> submit(who, c.spec());
            case Command.SubmitWorkflow c -> submitAll(who, c);
            case WorkflowCommand c -> workflow(who, c.runId());
            case Command.CancelJob c -> job(who, c.jobId());
            case Command.ForceCancelJob c -> job(who, c.jobId());
            case Command.HoldJob c -> job(who, c.jobId());
            case Command.ReleaseJob c -> job(who, c.jobId());
            case Command.RequeueJob c -> job(who, c.jobId());
            case Command.SetNodeSelector c -> job(who, c.jobId());
            case Command.SetPriority c -> job(who, c.jobId());
            case Command.UpdateJob c -> update(who, c);
            case Command.AmendJob c -> check(who, c.update());
            case Command.ReopenJob c -> job(who, c.jobId());
            case SecretCommand c -> secret(who, c);
            case UserCommand.SetUserDisabled _, UserCommand.DeleteUser _ -> {
                require(who, AccessRole.ADMIN, "disable, enable and delete users");
                wholeCluster(who);
            }
            case Command.ScaleJob c -> job(who, c.jobId());
            case Command.SetDependencies c -> job(who, c.jobId());
            case Command.AskCheckpoint c -> job(who, c.jobId());
            case ResultCommand.AcceptPartial c -> job(who, c.jobId());
            case NamedResultCommand c -> namedResult(who, c);
            case Command.PutSchedule c -> {
                schedule(who, c.schedule().name());
                if (!onlyPauses(c.schedule())) {
                    submitAll(who, c);
                }
            }
            case Command.DeleteSchedule c -> schedule(who, c.name());
            case ServiceCommand c -> service(who, c);
            case PoolCommand.PutPool _, PoolCommand.DeletePool _ -> pool(who);
            case ChangeSettings c -> settings(who, c);
            case ChangeJobs c -> c.parts().forEach(part -> check(who, part));
            case ApplySettings c -> c.parts().forEach(part -> check(who, part));
            case Command.CreateToken c -> token(who, c.token());
            case Command.ChangeKey c -> key(who, c.id());
            case Command.RevokeToken c -> {
                revoke(who, c.id(), c.at());
                if (!c.successor().isEmpty()) {
                    require(who, AccessRole.ADMIN, "take over the keys of a token");
                }
            }
            case IssuerUserCommand.UnlinkIssuerUser _,
                    PriceCommand _,
                    Command.ReportForeignUse _,
                    DecommissionCommand _,
                    Command.SetTopology _,
                    NodeTestCommand.RequestNodeTest _,
                    Command.PutQueue _,
                    Command.DeleteQueue _,
                    Command.DrainNode _,
                    PoolCommand.NumberPoolNodes _,
                    Command.UndrainNode _,
                    Command.RemoveNode _,
                    Command.LoseNode _,
                    Command.ReportFault _,
                    Command.ClearFault _,
                    Command.PutPowerBudget _,
                    Command.DeletePowerBudget _,
                    Command.CreateReservation _,
                    Command.DeleteReservation _,
                    Command.SetPolicy _,
                    Command.SetGenerator _ ->
                    wholeCluster(who);
            case IssuerUserCommand.LinkIssuerUser c -> link(who, c.user().name());
            case Command.StepClock _,
                    Command.FreeMemory _,
                    Command.RemoveNotifications _,
                    UserCommand.SetUserGroups _,
                    RightSizeCommand _,
                    UseCommand _,
                    ResultCommand _,
                    ReportTrial _,
                    PodCommand _,
                    RecoveryCommand _,
                    PoolCommand.UpdatePool _,
                    PoolCommand.ReportPoolCall _,
                    Command.EndPause _,
                    Command.ExpireAttempt _,
                    Command.MissDeadline _,
                    Command.ReviewPromises _,
                    Command.CommitPlan _,
                    Command.ReportWorkerStarted _,
                    Command.ReportWorkerExited _,
                    Command.ReportCheckpoint _,
                    Command.GiveUpCheckpoint _,
                    Command.EndHungAttempt _,
                    Command.ReportStraggler _,
                    Command.RegisterNode _,
                    NodeTestCommand.ReportNodeTest _,
                    Command.SuspectNode _,
                    Command.ClearSuspicion _,
                    Command.SetWitnesses _,
                    Command.AnnounceStop _,
                    Command.LoseWorkers _,
                    Command.AvoidNode _,
                    Command.RunSchedule _,
                    Command.TurnReservation _,
                    Command.SetSigningKey _,
                    Command.RecordUsage _,
                    Command.StartTimeline _,
                    Command.SkipJobNumbers _,
                    Command.RaiseFeatureLevel _ ->
                    throw internal();
        }
        if (!who.role().includes(AccessRole.OPERATOR)) {
            new OperatorDecisions(views).requireKept(command);
        }
    }

    /// {@return the wish as it is proposed: a job that names nobody belongs to who submits it, and
    /// one that a worker submits says so, as does one of somebody who is bound to queues}
    static Command asked(Identity who, Command command) {
        return CarriedJobs.with(
                command, CarriedJobs.of(command).stream().map(job -> owned(who, job)).toList());
    }

    private static JobSpec owned(Identity who, JobSpec spec) {
        JobSpec own =
                spec.user().equals(Identity.NOBODY) && !who.user().isEmpty()
                        ? spec.withUser(who.user())
                        : spec;
        // Who is bound gets here with another's job only by pausing its schedule.
        if (who.jobId() == 0 && (who.everywhere() || !own.user().equals(who.user()))) {
            return own;
        }
        var labels = new TreeMap<>(own.labels());
        if (who.jobId() != 0) {
            labels.put(Identity.SUBMITTED_BY, Long.toString(who.jobId()));
        }
        if (!who.everywhere()) {
            labels.put(Identity.BOUND, "true");
        }
        return own.withLabels(labels);
    }

    private void submit(Identity who, JobSpec spec) {
        require(who, AccessRole.SUBMITTER, "submit jobs");
        requireQueue(who, spec.queue());
        boolean own = spec.user().equals(Identity.NOBODY) || spec.user().equals(who.user());
        if (!own && !who.unlimited() && !(who.isGuest() && Guests.owns(spec))) {
            throw new NotAllowedException(
                    "user: %s cannot submit as another user, found %s; leave it out"
                            .formatted(name(who), spec.user()));
        }
    }

    private void submitAll(Identity who, Command command) {
        List<JobSpec> jobs = CarriedJobs.of(command);
        for (int place = 0; place < jobs.size(); place++) {
            submit(who, jobs.get(place));
            CarriedJobs.serviceAt(command, place).ifPresent(one -> service(who, one.name()));
        }
    }

    /// A run is kept only while one of its jobs is.
    private void workflow(Identity who, long id) {
        views
                .resource(WorkflowRun.KIND, id, WorkflowRun.class)
                .orElseThrow(() ->
                        new NotAllowedException(
                                "workflow %s is not known here".formatted(WorkflowRun.text(id))))
                .steps()
                .stream()
                .filter(step -> views.job(step.jobId()).isPresent())
                .forEach(step -> job(who, step.jobId()));
    }

    private JobImage job(Identity who, long id) {
        require(who, AccessRole.SUBMITTER, "change jobs");
        JobImage job =
                views.job(id)
                        .filter(one -> who.uses(one.spec().queue()))
                        .orElseThrow(() ->
                                new NotAllowedException("job %d is not known here".formatted(id)));
        if (!who.changes(job)) {
            throw new NotAllowedException(
                    "job %d belongs to %s; %s may change only their own jobs"
                            .formatted(id, job.spec().user(), name(who)));
        }
        return job;
    }

    private static void requireQueue(Identity who, String queue) {
        if (!who.uses(queue)) {
            throw new NotAllowedException(
                    "queue: %s may use %s, found %s"
                            .formatted(name(who), String.join(", ", who.queues()), queue));
        }
    }

    private void update(Identity who, Command.UpdateJob c) {
        job(who, c.jobId());
        c.queue().ifPresent(queue -> requireQueue(who, queue));
        if (c.limitMillis().isPresent() && new OperatorDecisions(views).raisesLimit(c)) {
            require(who, AccessRole.OPERATOR, "raise a time limit");
        }
    }

    /// Saving and sharing open files, so operators may only delete. A job may save its own.
    private void namedResult(Identity who, NamedResultCommand command) {
        require(who, AccessRole.SUBMITTER, "change results");
        Guests.refuse(who, "a named result");
        boolean owns = command.name().owner().equals(who.user());
        boolean allowed =
                switch (command) {
                    case NamedResultCommand.SaveResult c ->
                            owns
                                    && views.anyJob(c.from().jobId())
                                            .filter(who::changes)
                                            .filter(who::owns)
                                            .isPresent();
                    case NamedResultCommand.ShareResult _ -> owns && who.jobId() == 0;
                    case NamedResultCommand.DeleteResult _ ->
                            owns && who.jobId() == 0
                                    || who.everywhere() && who.role().includes(AccessRole.OPERATOR);
                    case NamedResultCommand.AddCopy _,
                            NamedResultCommand.DropCopy _,
                            NamedResultCommand.ReportCopyProblem _ ->
                            throw internal();
                };
        if (!allowed && !who.unlimited()) {
            throw new NotAllowedException(
                    "only %s may change the result %s, and a job may only save its own files"
                            .formatted(command.name().owner(), command.name().id()));
        }
    }

    /// A cluster administrator submits under any name, so may also set that name's secrets.
    private static void secret(Identity who, SecretCommand c) {
        require(who, AccessRole.SUBMITTER, "change secrets");
        boolean own = c.owner().equals(who.user()) && who.jobId() == 0;
        if (!own && !who.unlimited()) {
            throw new NotAllowedException(
                    "only %s may change this secret, and not from inside a job"
                            .formatted(c.owner()));
        }
    }

    private void schedule(Identity who, String name) {
        require(who, AccessRole.SUBMITTER, "change schedules");
        Optional<ScheduleImage> known =
                views.schedules().stream().filter(one -> one.spec().name().equals(name)).findAny();
        if (known.isEmpty()) {
            return;
        }
        JobSpec job = known.get().spec().job();
        boolean own = job.user().equals(who.user()) && who.jobId() == 0;
        if (!who.uses(job.queue()) || !own && !who.role().includes(AccessRole.OPERATOR)) {
            throw new NotAllowedException(
                    "schedule %s belongs to another user; choose another name".formatted(name));
        }
    }

    private static NotAllowedException internal() {
        return new NotAllowedException("this command is internal to the cluster");
    }

    private void service(Identity who, ServiceCommand command) {
        switch (command) {
            case ServiceCommand.PutService c -> put(who, c);
            case ServiceCommand.RollbackService c -> rollback(who, c);
            case ServiceCommand.ScaleService _,
                    ServiceCommand.DeleteService _,
                    ServiceCommand.RestartService _,
                    ServiceCommand.SetCanary _ ->
                    service(who, command.name());
            case ServiceCommand.SetDesiredReplicas _,
                    ServiceCommand.RecordLoad _,
                    ServiceCommand.UpdateReplicas _ ->
                    throw internal();
        }
    }

    private Optional<Service> service(Identity who, String name) {
        require(who, AccessRole.SUBMITTER, "change services");
        Optional<Service> known = views.service(name);
        known.ifPresent(
                one -> requireOwner(who, name, one.spec().template().job().withUser(one.owner())));
        return known;
    }

    /// An operator who keeps the template chooses nothing of what runs in its user's name.
    private void put(Identity who, ServiceCommand.PutService c) {
        boolean same =
                service(who, c.name())
                        .filter(known -> known.spec().template().equals(c.spec().template()))
                        .isPresent();
        if (!same || !who.role().includes(AccessRole.OPERATOR)) {
            submit(who, c.spec().template().job());
        }
        if (c.takesHeldNames()) {
            wholeCluster(who);
        }
    }

    /// An earlier revision may run as another user or in another queue.
    private void rollback(Identity who, ServiceCommand.RollbackService c) {
        service(who, c.name()).stream()
                .flatMap(known -> known.revisions().stream())
                .filter(one -> c.revision() == 0 || one.number() == c.revision())
                .forEach(one -> requireOwner(who, c.name(), one.template().job()));
    }

    private static void requireOwner(Identity who, String service, JobSpec job) {
        boolean own = job.user().equals(who.user()) && who.jobId() == 0;
        if (!who.uses(job.queue()) || !own && !who.role().includes(AccessRole.OPERATOR)) {
            throw new NotAllowedException(
                    "service %s belongs to another user; only its user and operators change it"
                            .formatted(service));
        }
    }

    /// Who pauses a schedule or lets it go on chooses nothing of what runs in its user's name.
    private boolean onlyPauses(ScheduleSpec schedule) {
        return views.schedules().stream()
                .anyMatch(one ->
                        (one.spec().paused() || schedule.paused())
                                && one.spec().withPaused(schedule.paused()).equals(schedule));
    }

    private void settings(Identity who, ChangeSettings c) {
        switch (c.kind()) {
            case QUEUE -> queue(who, c);
            case POLICY, GENERATOR -> wholeCluster(who);
            case POOL -> pool(who);
            case KEY -> key(who, c.name());
            case SERVICE -> service(who, c.name());
        }
    }

    private void key(Identity who, String id) {
        views.access().token(id).ifPresent(key -> token(who, key));
    }

    private static void pool(Identity who) {
        require(who, AccessRole.ADMIN, "change pools, whose commands run on the controller");
        wholeCluster(who);
    }

    /// An operator of one queue pauses it and lets it go on; its share is not his to change.
    private static void queue(Identity who, ChangeSettings c) {
        require(who, AccessRole.OPERATOR, "change queues");
        boolean onlyPause =
                who.uses(c.name()) && !c.create() && c.values().keySet().equals(Set.of("paused"));
        if (!who.everywhere() && !onlyPause) {
            throw new NotAllowedException(
                    "queue %s: %s, who is bound to %s, may pause and resume what is there"
                            .formatted(c.name(), name(who), String.join(", ", who.queues())));
        }
    }

    private static void wholeCluster(Identity who) {
        require(who, AccessRole.OPERATOR, "change the cluster");
        if (!who.everywhere()) {
            throw new NotAllowedException(
                    "%s is bound to %s, and this concerns the whole cluster"
                            .formatted(name(who), String.join(", ", who.queues())));
        }
    }

    /// An administrator gives no more than he has. Everybody may sign in to a dashboard, for a
    /// while, and submitters make keys for themselves.
    private void token(Identity who, AccessToken token) {
        if (!who.role().includes(token.role()) || !who.reaches(token)) {
            throw new NotAllowedException(
                    "%s, who is %s%s, cannot grant more than that"
                            .formatted(
                                    name(who),
                                    who.role().word(),
                                    who.everywhere()
                                            ? ""
                                            : " of " + String.join(", ", who.queues())));
        }
        boolean brief =
                token.expiresAt() != 0
                        && token.expiresAt() <= token.createdAt() + Identity.SESSION_MILLIS
                        && (who.expiresAt() == 0 || token.expiresAt() <= who.expiresAt());
        if (token.scope().isKey()) {
            require(who, AccessRole.SUBMITTER, "make and change keys");
        }
        if (token.scope().kind() == TokenScope.Kind.GATEWAY) {
            require(who, AccessRole.ADMIN, "make tokens for gateways");
        }
        boolean own =
                token.user().equals(who.user())
                        && (brief || token.scope().isKey())
                        && who.jobId() == 0;
        if (!own) {
            require(who, AccessRole.ADMIN, "give access");
            if (!who.everywhere() && token.role() == AccessRole.ADMIN) {
                throw new NotAllowedException(
                        "role: %s, who is bound to queues, makes no administrators"
                                .formatted(name(who)));
            }
            if (!who.everywhere() && !isSelfOrGuest(who, token.user())) {
                throw new NotAllowedException(
                        "user: %1$s, who is bound to queues, makes tokens for %1$s and for guests named %1$s:NAME, found %2$s"
                                .formatted(name(who), token.user()));
            }
        }
    }

    /// A link opens all that the name has, so a token that opens only a part makes none.
    private void link(Identity who, String name) {
        require(who, AccessRole.SUBMITTER, "link names");
        boolean own =
                name.equals(who.user())
                        && who.jobId() == 0
                        && !who.isGuest()
                        && views.access().of(name).stream().allMatch(who::reaches);
        if (!own && !who.unlimited()) {
            throw new NotAllowedException(
                    "name: only a cluster administrator links %1$s, or %1$s with a token for all of their queues"
                            .formatted(name));
        }
    }

    /// A name opens its user's secrets, and nobody here knows which names are in use: those of an
    /// identity provider stand in no list. So guests bear their host's name and a colon, which
    /// neither an identity provider's names nor the owners of secrets can have.
    private static boolean isSelfOrGuest(Identity who, String user) {
        // The guests of a user named k8s would have the names of Kubernetes namespaces.
        String guest = who.user().equals("k8s") ? "" : "(:[A-Za-z0-9._@-]+)?";
        return user.matches(Pattern.quote(who.user()) + guest);
    }

    /// Everybody revokes tokens of his own that may no more than the one he shows; so a lost one of
    /// a viewer locks no administrator out.
    private void revoke(Identity who, String id, long at) {
        Optional<AccessToken> known = views.access().token(id);
        if (known.isEmpty()) {
            return;
        }
        AccessToken token = known.get();
        boolean own =
                token.user().equals(who.user())
                        && who.jobId() == 0
                        && token.scope().kind() != TokenScope.Kind.GATEWAY
                        && who.role().includes(token.role());
        if (!own) {
            require(
                    who,
                    AccessRole.ADMIN,
                    "revoke tokens of other users, or tokens with more permissions");
        }
        if (!who.reaches(token)) {
            throw new NotAllowedException(
                    "token %s reaches beyond %s".formatted(id, String.join(", ", who.queues())));
        }
        // Who is an administrator by his identity provider needs no token to come back.
        if (!who.tokenId().isEmpty() && token.administersCluster(at) && isLast(token, at)) {
            throw new NotAllowedException(
                    "token %s is the last one of an administrator; make another first, or use `stoker token rotate`"
                            .formatted(id));
        }
    }

    private boolean isLast(AccessToken token, long at) {
        return views.administratorTokens(at).allMatch(other -> other.id().equals(token.id()));
    }

    private static void require(Identity who, AccessRole role, String deed) {
        if (!who.role().includes(role)) {
            Guests.refuse(who, "this");
            throw new NotAllowedException(
                    "%s is %s; only %ss %s"
                            .formatted(name(who), who.role().word(), role.word(), deed));
        }
    }

    private static String name(Identity who) {
        return who.user().isEmpty() ? "who asks" : who.user();
    }
}
