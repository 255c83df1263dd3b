package io.stoker.server.shell;

import io.stoker.control.Effect;
import io.stoker.control.Fleet;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.SteadyClock;
import io.stoker.control.bounds.Invariant;
import io.stoker.control.check.Invariants;
import io.stoker.control.edge.FleetInbox;
import io.stoker.control.loop.PlanningFailure;
import io.stoker.control.replica.ControllerCore;
import io.stoker.control.replica.Reply;
import io.stoker.control.service.GatewayReport;
import io.stoker.control.state.ClusterState;
import io.stoker.model.Command;
import io.stoker.model.Order;
import io.stoker.model.StateImage;
import io.stoker.model.edge.Duplex;
import io.stoker.raft.api.JournalException;
import io.stoker.scheduler.explain.PlanNotes;
import io.stoker.server.history.History;
import io.stoker.server.history.Recorder;
import io.stoker.server.port.Controller;
import io.stoker.server.port.JobSignals;
import io.stoker.server.port.JournalPort;
import io.stoker.server.port.LeadListener;
import io.stoker.server.port.LeaderLookout;
import io.stoker.server.port.Members;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.view.ViewStore;
import io.stoker.server.view.Views;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    private static final Logger LOG = LoggerFactory.getLogger(LiveShell.class);
    private static final int MOST_MESSAGES_PER_TURN = 4_096;

    private final ShellConfig config;
    private final InstantSource clock;
    private final LinkedBlockingQueue<Message> inbox = new LinkedBlockingQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final CopyOnWriteArrayList<Fleet> fleets = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<LeadListener> leadListeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Throwable> broken = new CompletableFuture<>();
    private final ViewStore views;
    private final Optional<History> history;
    private final @Nullable Recorder recorder;
    private final LeaderLookout lookout;
    private final Thread thread;
    private volatile boolean stopping;
    private volatile JournalPort journal = new NoJournalYet();
    private volatile NodeLogs logs = NodeLogs.NONE;
    private volatile LongFunction<Optional<StateImage>> stateBefore = _ -> Optional.empty();

    // Owned by the brain's thread from here on.
    private final ControllerCore core;
    private final HeapRoom heap = HeapRoom.ofThisProcess();
    private final List<Order> orders = new ArrayList<>();

    // Read by others.
    private volatile long term;
    private volatile long appliedIndex;
    private volatile long appends;
    private volatile long commands;

    private LiveShell(ShellConfig config, InstantSource clock) {
        this.config = config;
        this.clock = clock;
        this.core =
                new ControllerCore(
                        config.brain(),
                        config.mostCommandsPerEntry(),
                        config.mostEntriesInFlight(),
                        this::steadyClock,
                        new Host());
        this.views = new ViewStore();
        this.views.reset(core.state(), core.state().image());
        this.history = config.history().map(one -> new History(one, clock::millis, this::read));
        this.recorder = history.map(History::recorder).orElse(null);
        history.ifPresent(one -> views.history(one.reader()));
        this.lookout = new LeaderLookout(views, this::members);
        this.thread = Thread.ofPlatform().name("stoker-brain").daemon(true).unstarted(this::run);
    }

    private SteadyClock steadyClock() {
        return new SteadyClock(
                clock::millis, System::nanoTime, config.brain().suspectAfterMillis());
    }

    /// Starts the brain's thread. Nothing happens before a journal is attached.
    public static LiveShell start(ShellConfig config, InstantSource clock) {
        var shell = new LiveShell(config, clock);
        shell.thread.start();
        return shell;
    }

    /// Gives the shell the journal that it proposes to.
    public void attach(JournalPort newJournal) {
        journal = newJournal;
    }

    /// Sets where the state before a command comes from, should that command throw.
    void recoverWith(LongFunction<Optional<StateImage>> source) {
        stateBefore = source;
    }

    /// Adds nodes that the shell can order about. A fleet that is also [NodeLogs] serves its nodes'
    /// logs.
    public void attach(Fleet fleet) {
        fleets.add(fleet);
    }

    /// Adds somebody who must know when this controller begins and ends to lead.
    public void tellOfLead(LeadListener listener) {
        leadListeners.add(listener);
    }

    /// Sets who reads the logs of nodes whose fleet does not.
    public void attach(NodeLogs reader) {
        logs = reader;
    }

    /// The journal committed an entry; completes when it is applied.
    ///
    /// @param firstIndex index of its first command
    public CompletableFuture<Void> committed(
            long firstIndex, List<Command> entry, long[] requestIds) {
        var applied = new CompletableFuture<Void>();
        inbox.add(new Message.Entry(firstIndex, entry, requestIds, applied));
        return applied;
    }

    /// A snapshot replaces the state; completes when it has.
    public CompletableFuture<Void> restored(StateImage image) {
        var done = new CompletableFuture<Void>();
        inbox.add(new Message.Restored(image, done));
        return done;
    }

    @Override
    public CompletableFuture<StateImage> image() {
        var image = new CompletableFuture<StateImage>();
        inbox.add(new Message.ImageWanted(image));
        return image;
    }

    /// {@return the state for a snapshot, once the history has had time to store its commands}
    CompletableFuture<StateImage> imageForSnapshot() {
        return history.isEmpty()
                ? image()
                : image().thenCompose(image -> history.get().stored(image).thenApply(_ -> image));
    }

    public Optional<History> history() {
        return history;
    }

    /// This controller leads from now on, or no longer.
    ///
    /// @param electedIn the term in which it was elected; a later leader has a higher one
    public void leading(boolean leads, long electedIn) {
        inbox.add(new Message.Lead(leads, electedIn));
    }

    /// {@return the term in which this controller leads, 0 while it does not}
    public long term() {
        return term;
    }

    @Override
    public Members members() {
        return journal.members();
    }

    @Override
    public LeaderLookout lookout() {
        return lookout;
    }

    /// {@return completes when a majority has agreed, after this call, that this controller leads}
    public CompletableFuture<Void> confirmLead() {
        return journal.confirmLead();
    }

    @Override
    public CompletableFuture<Void> upToDate() {
        return journal.confirmLead()
                .thenCompose(_ -> {
                    var shown = new CompletableFuture<Void>();
                    inbox.add(new Message.Run(() -> core.afterTurn(() -> shown.complete(null))));
                    return shown;
                });
    }

    /// The journal is dead: without it nothing can be promised, so the shell stops.
    public void journalFailed(Exception why) {
        LOG.error("stopping: {}", why.getMessage(), why);
        stopping = true;
        broken.complete(why);
        thread.interrupt();
    }

    /// Hands the brain an input that nobody waits for.
    @Override
    public void tell(Input input) {
        inbox.add(new Message.ForBrain(input));
    }

    /// {@return completes with the reason when the shell stopped because of a bug or a dead
    /// journal}
    public CompletableFuture<Throwable> broken() {
        return broken;
    }

    /// Runs a short read of the state on the brain's thread.
    public void read(Consumer<ClusterState> reader) {
        inbox.add(new Message.Run(() -> reader.accept(core.state())));
    }

    /// {@return what [Invariants#check] finds, taken on the brain's thread}
    public CompletableFuture<List<String>> checkInvariants() {
        var found = new CompletableFuture<List<String>>();
        inbox.add(new Message.Run(() -> found.complete(Invariants.check(core.state()))));
        return found;
    }

    @Override
    public CompletableFuture<Outcome> propose(LongFunction<Command> commandAt) {
        return enqueue(commandAt, false);
    }

    @Override
    public CompletableFuture<Outcome> dryRun(LongFunction<Command> commandAt) {
        return enqueue(commandAt, true);
    }

    private CompletableFuture<Outcome> enqueue(LongFunction<Command> commandAt, boolean dryRun) {
        var answer = new CompletableFuture<Outcome>();
        if (waiting.incrementAndGet() > config.mostWaitingRequests()) {
            waiting.decrementAndGet();
            answer.completeExceptionally(
                    new OverloadedException(
                            "%d requests wait for the journal; try again in a second"
                                    .formatted(config.mostWaitingRequests())));
            return answer;
        }
        inbox.add(new Message.Ask(commandAt, dryRun, answer));
        return answer;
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
        return logsOf(nodeId).piece(nodeId, jobId, epoch, rank, offset, mostBytes);
    }

    @Override
    public CompletableFuture<WorkerLines> readLines(WorkerLines.Question question) {
        return logsOf(question.nodeId()).lines(question);
    }

    @Override
    public boolean tell(long jobId, JobSignals.Notice notice) {
        return fleets.stream()
                .anyMatch(fleet -> fleet instanceof JobSignals nodes && nodes.tell(jobId, notice));
    }

    @Override
    public CompletableFuture<Duplex> tunnel(TunnelRequest request) {
        return logsOf(request.nodeId()).tunnel(request);
    }

    private NodeLogs logsOf(int nodeId) {
        for (Fleet fleet : fleets) {
            if (fleet instanceof NodeLogs own && fleet.owns(nodeId)) {
                return own;
            }
        }
        return logs;
    }

    @Override
    public JournalStats journalStats() {
        return new JournalStats(appliedIndex, journal.sizeBytes(), appends, commands);
    }

    private void run() {
        var batch = new ArrayList<Message>();
        try {
            while (!stopping) {
                take(batch);
                long now = core.now();
                for (Message message : batch) {
                    handle(now, message);
                    if (message instanceof Message.Lead) {
                        now = core.now();
                    }
                }
                batch.clear();
                core.wakeIfDue(now);
                views.scaling(now, core::scaling);
                views.health(core.health());
                views.flush(core.state(), core.leading());
                // After the views: a worker's token is refused until they show its attempt.
                orders.forEach(this::send);
                orders.clear();
                if (recorder != null) {
                    recorder.turn(core.state(), core.leading());
                }
                core.flush();
            }
        } catch (InterruptedException stopped) {
            LOG.debug("the brain's thread was asked to stop");
        } catch (Invariant.Violation bug) {
            LOG.error("stopping: an invariant does not hold. {}", bug.getMessage(), bug);
            broken.complete(bug);
        } catch (RuntimeException | Error bug) {
            LOG.error("stopping: {}", bug.toString(), bug);
            broken.complete(bug);
        }
        var end =
                JournalException.unknownOutcome(
                        "no answer came", new JournalException("the controller stopped"));
        core.abandon(end);
    }

    private void take(List<Message> batch) throws InterruptedException {
        long wait = core.idleMillis();
        Message first = wait <= 0 ? inbox.poll() : inbox.poll(wait, TimeUnit.MILLISECONDS);
        if (first != null) {
            batch.add(first);
            inbox.drainTo(batch, MOST_MESSAGES_PER_TURN);
        }
    }

    private void handle(long now, Message message) {
        switch (message) {
            case Message.ForBrain m -> core.tell(now, m.input());
            case Message.Lead m -> lead(m);
            case Message.Ask m -> ask(now, m);
            case Message.Entry m -> entry(now, m);
            case Message.Restored m -> {
                core.restore(m.image());
                views.reset(core.state(), m.image());
                if (recorder != null) {
                    recorder.restored(core.state());
                }
                appliedIndex = core.state().appliedIndex();
                m.done().complete(null);
            }
            case Message.ImageWanted m -> m.image().complete(core.state().image());
            case Message.AppendFailed m -> {
                LOG.warn("an entry was not committed: {}", m.why().toString());
                core.appendFailed(
                        m.requestIds(),
                        m.why(),
                        !(m.why() instanceof JournalException known) || known.maybeCommitted());
            }
            case Message.AppendDone() -> core.appended();
            case Message.Run m -> m.work().run();
        }
    }

    private void lead(Message.Lead m) {
        if (m.leads()) {
            core.lead(m.term());
            LOG.info("this controller leads (term {})", m.term());
        } else if (core.leading()) {
            core.follow();
            views.rest();
            LOG.info("this controller follows");
        }
        term = m.leads() ? m.term() : 0;
        core.afterTurn(() -> leadListeners.forEach(one -> one.leads(m.leads())));
    }

    private void ask(long now, Message.Ask m) {
        Reply reply =
                (outcome, failure) -> {
                    waiting.decrementAndGet();
                    if (outcome != null) {
                        m.answer().complete(outcome);
                    } else {
                        m.answer().completeExceptionally(failure);
                    }
                };
        Command command;
        try {
            command = m.commandAt().apply(now);
            heap.require(now, command);
            if (m.dryRun()) {
                reply.accept(core.dryRun(command), null);
                return;
            }
        } catch (RuntimeException refused) {
            reply.accept(null, refused);
            return;
        }
        core.request(now, command, reply);
    }

    private void entry(long now, Message.Entry m) {
        for (int i = 0; i < m.commands().size(); i++) {
            var committed =
                    new Input.Committed(m.firstIndex() + i, m.commands().get(i), m.requestIds()[i]);
            try {
                if (recorder != null) {
                    recorder.begin(core.state());
                }
                core.tell(now, committed);
                if (recorder != null) {
                    recorder.end(core.state());
                }
            } catch (Invariant.CommandFailure bug) {
                skip(now, committed, bug);
            }
        }
        appliedIndex = core.state().appliedIndex();
        core.afterTurn(() -> m.applied().complete(null));
    }

    /// Stopping would not help: every controller would stop here, and again at each start.
    private void skip(long now, Input.Committed failed, Invariant.CommandFailure bug) {
        LOG.error(
                "command {} ({}) failed and is skipped; please report it",
                failed.index(),
                failed.command().getClass().getSimpleName(),
                bug);
        StateImage before = stateBefore.apply(failed.index()).orElseThrow(() -> bug);
        core.skip(now, failed, before, bug);
        if (recorder != null) {
            recorder.begin(core.state());
            recorder.end(core.state());
        }
    }

    private final class Host implements ControllerCore.Host {
        @Override
        public void append(List<Command> entry, long[] ids) {
            journal.append(entry, ids)
                    .whenComplete((_, failure) ->
                            inbox.add(
                                    failure == null
                                            ? new Message.AppendDone()
                                            : new Message.AppendFailed(ids, failure)));
            appends++;
            commands += entry.size();
        }

        @Override
        public void effect(Effect effect) {
            switch (effect) {
                case Effect.Propose e -> {
                    if (e.command() instanceof Command.CommitPlan plan) {
                        note(plan);
                    }
                }
                case Effect.Send e -> orders.add(e.order());
                case Effect.Publish e -> {
                    views.publish(e.index(), e.at(), e.event(), core.state());
                    if (recorder != null) {
                        recorder.published(e.event(), core.state());
                    }
                }
                case Effect.Explain e -> views.explain(e.report());
                case Effect.Recorded e -> views.decisions().record(e, core.state().policy());
                case Effect.Answer _, Effect.WakeAt _ -> {}
            }
        }

        @Override
        public boolean hasPeers() {
            return members().several();
        }

        @Override
        public void planningFailed(PlanningFailure bug) {
            LOG.error(
                    "planning failed, so no job starts for {} s; running jobs go on. Please report it, and hold the newest jobs or undo the newest change of policy",
                    ControllerCore.PLANNING_PAUSE_MILLIS / 1_000,
                    bug);
        }
    }

    /// The state is still the one that the plan was made from.
    private void note(Command.CommitPlan plan) {
        ClusterState state = core.state();
        PlanNotes notes = PlanNotes.of(state.scheduling(), state.policy(), plan.plan(), plan.at());
        views.decisions().proposed(plan.plan(), notes);
    }

    private void send(Order order) {
        for (Fleet fleet : fleets) {
            if (fleet.owns(order.nodeId())) {
                fleet.carryOut(order);
                return;
            }
        }
        LOG.debug("node {} is not connected; its order waits until it is", order.nodeId());
    }

    @Override
    public void close() {
        stopping = true;
        thread.interrupt();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
        fleets.forEach(Fleet::close);
        history.ifPresent(History::close);
    }

    /// Stands in until the journal is open: nothing can be appended yet.
    private static final class NoJournalYet implements JournalPort {
        @Override
        public CompletableFuture<?> append(List<Command> entry, long[] requestIds) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the journal is not open yet"));
        }

        @Override
        public long sizeBytes() {
            return 0;
        }

        @Override
        public void close() {}
    }
}
