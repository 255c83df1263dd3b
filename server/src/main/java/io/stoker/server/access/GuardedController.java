package io.stoker.server.access;

import io.stoker.control.Outcome;
import io.stoker.control.service.GatewayReport;
import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.Command;
import io.stoker.model.edge.Duplex;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.port.Controller;
import io.stoker.server.port.Controller.JournalStats;
import io.stoker.server.port.Controller.LogPiece;
import io.stoker.server.port.LeaderLookout;
import io.stoker.server.port.Members;
import io.stoker.server.port.ResourceLocks;
import io.stoker.server.port.ResourceVersions;
import io.stoker.server.port.SiteAdmission;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.secret.VariableCipher;
import io.stoker.server.view.NotifyRules;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// The controller as the present caller may use it: whoever holds this can show nothing that the
/// caller may not see, and do nothing that he may not do. Safe for any thread on which [Caller]
/// knows who is served.
public final class GuardedController implements Controller {

    private final Controller all;
    private final Caller caller;
    private final Views views;
    private final CommandRules rules;
    private final UserGroups groups;

    public GuardedController(Controller all, Caller caller) {
        this.all = all;
        this.caller = caller;
        this.groups = new UserGroups(all);
        this.views = new GuardedViews(all.views(), caller, groups);
        this.rules = new CommandRules(all.views());
    }

    /// Wishes something, when the caller may.
    ///
    /// @throws NotAllowedException when he may not
    @Override
    public CompletableFuture<Outcome> propose(LongFunction<Command> asked) {
        LongFunction<Command> commandAt = admitted(asked);
        return ChangeScope.propose(all, commandAt.apply(all.now()), () -> allowed(commandAt));
    }

    @Override
    public CompletableFuture<Outcome> dryRun(LongFunction<Command> commandAt) {
        return all.dryRun(allowed(admitted(commandAt)));
    }

    @Override
    public CompletableFuture<List<String>> warnings(Command command) {
        return all.warnings(allowed(_ -> command).apply(command.at()));
    }

    @Override
    public CompletableFuture<JobSpec> withDefaults(JobSpec job) {
        return all.withDefaults(job);
    }

    @Override
    public NotifyRules notifyRules() {
        return all.notifyRules();
    }

    @Override
    public Optional<SiteAdmission> siteAdmission() {
        return all.siteAdmission().map(site -> site.as(caller.identity().user(), views));
    }

    /// Every caller's command passes here, so no route can leave the site's program out. It runs
    /// before the resource is locked, and only for a caller who may give the command.
    private LongFunction<Command> admitted(LongFunction<Command> commandAt) {
        if (all.siteAdmission().isEmpty() || commandAt instanceof SiteAdmission.Checked) {
            return commandAt;
        }
        requireAllowed(commandAt.apply(all.now()));
        return siteAdmission().orElseThrow().updated(commandAt);
    }

    @Override
    public void requireAllowed(Command command) {
        Identity who = caller.identity();
        if (!who.equals(Identity.ANYBODY)) {
            rules.check(who, command);
        }
    }

    private LongFunction<Command> allowed(LongFunction<Command> commandAt) {
        Identity who = caller.identity();
        Command command = commandAt.apply(all.now());
        if (who.equals(Identity.ANYBODY)) {
            groups.refreshFor(command);
            return commandAt;
        }
        rules.check(who, command);
        groups.refreshFor(CommandRules.asked(who, command));
        return at -> CommandRules.asked(who, commandAt.apply(at));
    }

    @Override
    public Optional<VariableCipher> cipher() {
        return all.cipher();
    }

    @Override
    public ResourceVersions versions() {
        return all.versions();
    }

    @Override
    public ResourceLocks locks() {
        return all.locks();
    }

    @Override
    public Views views() {
        return views;
    }

    @Override
    public Members members() {
        return all.members();
    }

    @Override
    public LeaderLookout lookout() {
        return all.lookout();
    }

    @Override
    public CompletableFuture<Void> upToDate() {
        return all.upToDate();
    }

    /// {@return the whole state, from which answers to the caller are worked out; it is not for
    /// him}
    @Override
    public CompletableFuture<StateImage> image() {
        return all.image();
    }

    @Override
    public long now() {
        return all.now();
    }

    @Override
    public void gatewayReported(GatewayReport report) {
        new Permission(AccessRole.OPERATOR, true).require(caller.identity());
        all.gatewayReported(report);
    }

    @Override
    public void planNow() {
        all.planNow();
    }

    @Override
    public CompletableFuture<LogPiece> readLog(
            int nodeId, long jobId, long epoch, int rank, long offset, int mostBytes) {
        requireReader(jobId);
        return all.readLog(nodeId, jobId, epoch, rank, offset, mostBytes);
    }

    @Override
    public CompletableFuture<WorkerLines> readLines(WorkerLines.Question question) {
        requireReader(question.worker().jobId());
        return all.readLines(question);
    }

    /// A tunnel acts as the job's Unix account, so operators and a queue's administrators have none
    /// to the jobs of others.
    @Override
    public CompletableFuture<Duplex> tunnel(TunnelRequest request) {
        requireAccess(request);
        return all.tunnel(request);
    }

    @Override
    public void requireAccess(TunnelRequest request) {
        Identity who = caller.identity();
        Guests.refuse(who, "access to a job's processes and files");
        JobImage job =
                all.views()
                        .anyJob(request.jobId())
                        .filter(one -> who.uses(one.spec().queue()))
                        .orElseThrow(() ->
                                new NotAllowedException(
                                        "job %d is not known here".formatted(request.jobId())));
        if (request.kind().equals(TunnelRequest.DELETE_OUTPUTS)) {
            if (!who.changes(job)) {
                throw new NotAllowedException(
                        "only %s and operators may delete the outputs of job %d"
                                .formatted(job.spec().user(), job.id()));
            }
        } else if (!who.changes(job) || !who.owns(job) && !who.unlimited()) {
            throw new NotAllowedException(
                    "only %s and administrators of the cluster may enter job %d"
                            .formatted(job.spec().user(), job.id()));
        }
    }

    /// Whoever may cancel a job may signal it.
    @Override
    public boolean tell(long jobId, Notice notice) {
        requireAllowed(new Command.CancelJob(all.now(), jobId, caller.identity().user(), "signal"));
        return all.tell(jobId, notice);
    }

    private void requireReader(long jobId) {
        Identity who = caller.identity();
        JobImage job =
                all.views()
                        .anyJob(jobId)
                        .filter(one -> who.uses(one.spec().queue()))
                        .orElseThrow(() ->
                                new NotAllowedException(
                                        "job %d is not known here".formatted(jobId)));
        if (!who.reads(job)) {
            throw new NotAllowedException(
                    "permission denied: only %2$s and operators may read the output of job %1$d"
                            .formatted(jobId, job.spec().user()));
        }
    }

    @Override
    public JournalStats journalStats() {
        return all.journalStats();
    }

    @Override
    public long planRefusals() {
        return all.planRefusals();
    }
}
