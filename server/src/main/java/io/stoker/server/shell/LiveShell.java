package io.stoker.server.shell;

import io.stoker.control.Fleet;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.check.Invariants;
import io.stoker.control.decide.JobAdmission;
import io.stoker.control.edge.FleetInbox;
import io.stoker.control.service.GatewayReport;
import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.edge.Duplex;
import io.stoker.model.image.StateImage;
import io.stoker.server.history.History;
import io.stoker.server.pool.SavedLogs;
import io.stoker.server.port.Controller;
import io.stoker.server.port.Controller.JournalStats;
import io.stoker.server.port.Controller.LogPiece;
import io.stoker.server.port.JobSignals;
import io.stoker.server.port.JournalPort;
import io.stoker.server.port.LeadListener;
import io.stoker.server.port.LeaderLookout;
import io.stoker.server.port.Members;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.port.ResourceLocks;
import io.stoker.server.port.ResourceVersions;
import io.stoker.server.port.SiteAdmission;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.result.store.ObjectStore;
import io.stoker.server.secret.LostKeyHolds;
import io.stoker.server.secret.VariableCipher;
import io.stoker.server.view.NotifyRules;
import io.stoker.server.view.ViewStore;
import io.stoker.server.view.Views;
import io.stoker.trust.EncryptionKeys;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/// Runs the brain on the wall clock: one thread takes messages, steps the brain, and carries out
/// its effects. It is the only writer of the state and of the views.
///
/// ```
/// HTTP, agents, journal, fleets --Message--> inbox --> [brain] --> journal, fleets, answers, views
/// ```
///
/// Messages are taken in batches. All commands of a batch go into one journal entry (group commit),
/// and answers go out after the views show what they tell of.
///
/// A controller that does not lead does the same with what the leader wrote: its views live, its
/// loops rest, and it answers wishes with [Outcome.NotLeader].
public final class LiveShell implements Controller, FleetInbox, AutoCloseable {

    private final InstantSource clock;
    private final Fleets fleets = new Fleets();
    private final BrainThread brain;
    private final ResourceLocks locks = new ResourceLocks();
    private boolean attached;

    /// An election during the opening of the journal. It waits, because a leader appends at once.
    private Optional<Message.Lead> earlyLead = Optional.empty();

    private final ViewStore views;
    private final Optional<History> history;
    private final LeaderLookout lookout;
    private volatile Optional<ObjectStore> resultStore = Optional.empty();
    private volatile NotifyRules notifyRules = NotifyRules.NONE;
    private volatile Optional<SiteAdmission> siteAdmission = Optional.empty();
    private volatile Optional<VariableCipher> cipher = Optional.empty();

    private LiveShell(ShellConfig config, InstantSource clock, LongSupplier nanos) {
        this.clock = clock;
        this.history = config.history().map(one -> new History(one, clock::millis, this::read));
        this.brain =
                new BrainThread(
                        config, clock, nanos, fleets, history.map(History::recorder).orElse(null));
        this.views = brain.views;
        history.ifPresent(one -> views.history(one.reader()));
        this.lookout = new LeaderLookout(views, this::members);
    }

    /// Starts the brain's thread. Nothing happens before a journal is attached.
    public static LiveShell start(ShellConfig config, InstantSource clock) {
        return start(config, clock, System::nanoTime);
    }

    /// @param nanos a monotonic clock; what `clock` gains on it is a step
    public static LiveShell start(ShellConfig config, InstantSource clock, LongSupplier nanos) {
        var shell = new LiveShell(config, clock, nanos);
        shell.brain.start();
        return shell;
    }

    /// Gives the shell the journal that it proposes to.
    public synchronized void attach(JournalPort newJournal) {
        brain.journal = newJournal;
        attached = true;
        earlyLead.ifPresent(brain::post);
        earlyLead = Optional.empty();
    }

    /// Sets where the state before a command comes from, should that command throw.
    void recoverWith(LongFunction<Optional<StateImage>> source) {
        brain.stateBefore = source;
    }

    /// Adds nodes that the shell can order about. A fleet that is also [NodeLogs] serves its nodes'
    /// logs.
    public void attach(Fleet fleet) {
        fleets.add(fleet);
    }

    /// Adds somebody who must know when this controller begins and ends to lead.
    public void tellOfLead(LeadListener listener) {
        brain.leadListeners.add(listener);
    }

    /// Sets who reads the logs of nodes whose fleet does not.
    public void attach(NodeLogs reader) {
        fleets.defaultLogs(reader);
    }

    /// Sets who saves the logs of nodes that leave.
    public void saveLogsWith(SavedLogs saved) {
        fleets.saveLogsWith(saved);
    }

    /// The journal committed an entry; completes when it is applied.
    ///
    /// @param firstIndex index of its first command
    public CompletableFuture<Void> committed(
            long firstIndex, List<Command> entry, long[] requestIds) {
        var applied = new CompletableFuture<Void>();
        brain.post(new Message.Entry(firstIndex, entry, requestIds, applied));
        return applied;
    }

    /// A snapshot replaces the state; completes when it has.
    public CompletableFuture<Void> restored(StateImage image) {
        var done = new CompletableFuture<Void>();
        brain.post(new Message.Restored(image, done));
        return done;
    }

    @Override
    public CompletableFuture<StateImage> image() {
        var image = new CompletableFuture<StateImage>();
        brain.post(new Message.ImageWanted(image));
        return image;
    }

    /// {@return the state for a snapshot, once the history has had time to store its commands}
    CompletableFuture<StateImage> imageForSnapshot() {
        return history.isEmpty()
                ? image()
                : image().thenCompose(image -> history.get().stored(image).thenApply(_ -> image));
    }

    /// Call it before anything is served that takes jobs.
    public void admitWith(SiteAdmission site) {
        siteAdmission = Optional.of(site);
    }

    @Override
    public Optional<SiteAdmission> siteAdmission() {
        return siteAdmission;
    }

    /// Lets jobs have private variables. Call it before this controller leads.
    public void encryptWith(EncryptionKeys keys) {
        var own = new VariableCipher(keys);
        cipher = Optional.of(own);
        tellOfLead(leads -> {
            if (leads) {
                Thread.startVirtualThread(new LostKeyHolds(views(), own, this::propose));
            }
        });
    }

    @Override
    public Optional<VariableCipher> cipher() {
        return cipher;
    }

    /// {@return the job with the values of its private variables; empty when their key is lost}
    public Optional<JobSpec> decrypted(JobSpec job) {
        return job.privateVariables().isEmpty()
                ? Optional.of(job)
                : cipher.flatMap(own -> own.decrypted(job));
    }

    public Optional<History> history() {
        return history;
    }

    /// This controller leads from now on, or no longer.
    ///
    /// @param electedIn the term in which it was elected; a later leader has a higher one
    public synchronized void leading(boolean leads, long electedIn) {
        var lead = new Message.Lead(leads, electedIn);
        if (attached) {
            brain.post(lead);
        } else {
            earlyLead = Optional.of(lead);
        }
    }

    /// {@return the term in which this controller leads, 0 while it does not}
    public long term() {
        return brain.term();
    }

    @Override
    public Members members() {
        return brain.journal.members();
    }

    @Override
    public LeaderLookout lookout() {
        return lookout;
    }

    /// {@return completes when a majority has agreed, after this call, that this controller leads}
    public CompletableFuture<Void> confirmLead() {
        return brain.journal.confirmLead();
    }

    @Override
    public CompletableFuture<Void> upToDate() {
        return brain.journal
                .confirmLead()
                .thenCompose(_ -> {
                    var shown = new CompletableFuture<Void>();
                    brain.afterTurn(() -> shown.complete(null));
                    return shown;
                });
    }

    /// The journal is dead: without it nothing can be promised, so the shell stops.
    public void journalFailed(Exception why) {
        brain.fail(why);
    }

    /// Hands the brain an input that nobody waits for.
    @Override
    public void tell(Input input) {
        brain.post(new Message.ForBrain(input));
    }

    /// {@return completes with the reason when the shell stopped because of a bug or a dead
    /// journal}
    public CompletableFuture<Throwable> broken() {
        return brain.broken;
    }

    /// Runs a short read of the state on the brain's thread.
    public void read(Consumer<ClusterState> reader) {
        brain.read(reader);
    }

    /// {@return what [Invariants#check] finds, taken on the brain's thread}
    public CompletableFuture<List<String>> checkInvariants() {
        return brain.compute(Invariants::check);
    }

    @Override
    public CompletableFuture<Outcome> propose(LongFunction<Command> commandAt) {
        return brain.enqueue(commandAt, false);
    }

    @Override
    public ResourceVersions versions() {
        return brain.versions;
    }

    @Override
    public ResourceLocks locks() {
        return locks;
    }

    @Override
    public CompletableFuture<Outcome> dryRun(LongFunction<Command> commandAt) {
        return brain.enqueue(commandAt, true);
    }

    @Override
    public CompletableFuture<List<String>> warnings(Command command) {
        return brain.compute(state -> JobAdmission.warnings(state, command));
    }

    @Override
    public CompletableFuture<JobSpec> withDefaults(JobSpec job) {
        return brain.compute(state -> JobAdmission.withDefaults(state, job));
    }

    public void notifyRules(NotifyRules rules) {
        notifyRules = rules;
    }

    public void resultStore(Optional<ObjectStore> store) {
        resultStore = store;
    }

    @Override
    public Optional<ObjectStore> resultStore() {
        return resultStore;
    }

    @Override
    public NotifyRules notifyRules() {
        return notifyRules;
    }

    @Override
    public Views views() {
        return views;
    }

    /// Takes a node's newest telemetry: for people, and for placements that look at it.
    public void telemetry(int nodeId, List<Views.GpuReading> readings) {
        views.telemetry(nodeId, readings);
        views.node(nodeId)
                .ifPresent(node ->
                        tell(new Input.Observed(nodeId, Conditions.of(node.spec(), readings))));
    }

    /// {@return where fleets leave their telemetry}
    public ViewStore viewStore() {
        return views;
    }

    @Override
    public long now() {
        return clock.millis();
    }

    @Override
    public void gatewayReported(GatewayReport report) {
        tell(new Input.GatewayReported(report));
    }

    @Override
    public void planNow() {
        tell(new Input.PlanNow());
    }

    @Override
    public CompletableFuture<LogPiece> readLog(
            int nodeId, long jobId, long epoch, int rank, long offset, int mostBytes) {
        return fleets.piece(nodeId, new WorkerLines.Worker(jobId, epoch, rank), offset, mostBytes);
    }

    @Override
    public CompletableFuture<WorkerLines> readLines(WorkerLines.Question question) {
        return fleets.lines(question);
    }

    @Override
    public boolean tell(long jobId, JobSignals.Notice notice) {
        return fleets.tell(jobId, notice);
    }

    @Override
    public CompletableFuture<Duplex> tunnel(TunnelRequest request) {
        return fleets.logsOf(request.nodeId()).tunnel(request);
    }

    @Override
    public JournalStats journalStats() {
        return brain.journalStats();
    }

    @Override
    public long planRefusals() {
        return brain.refusals.count();
    }

    @Override
    public void close() {
        brain.stop();
        fleets.close();
        history.ifPresent(History::close);
    }

    public BrainTimes times() {
        return brain.times;
    }
}
