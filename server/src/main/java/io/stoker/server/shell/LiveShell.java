package io.stoker.server.shell;

import io.stoker.control.Brain;
import io.stoker.control.Effect;
import io.stoker.control.Fleet;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.SteadyClock;
import io.stoker.control.check.Invariants;
import io.stoker.control.loop.PlanningFailure;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Invariant;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.Command;
import io.stoker.model.Order;
import io.stoker.model.StateImage;
import io.stoker.raft.api.JournalException;
import io.stoker.scheduler.explain.PlanNotes;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;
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
public final class LiveShell implements Controller, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LiveShell.class);
    private static final int MOST_MESSAGES_PER_TURN = 4_096;

    /// Longer than a new brain waits for nodes with the usual lease, so that dead ones are still
    /// found.
    private static final long PLANNING_PAUSE_MILLIS = 60_000;

    /// An entry costs the members as much as dozens of commands. Fewer than these wait for the
    /// entry that is under way, and gather company.
    private static final int WORTH_AN_ENTRY = 64;

    private final ShellConfig config;
    private final InstantSource clock;
    private final LinkedBlockingQueue<Message> inbox = new LinkedBlockingQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final CopyOnWriteArrayList<Fleet> fleets = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<LeadListener> leadListeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Throwable> broken = new CompletableFuture<>();
    private final ViewStore views;
    private final LeaderLookout lookout;
    private final Thread thread;
    private volatile boolean stopping;
    private volatile JournalPort journal = new NoJournalYet();
    private volatile NodeLogs logs = NodeLogs.NONE;

    // Owned by the brain's thread from here on.
    private Brain brain;
    private SteadyClock time;
    private long ledUntilAt;
    private final HeapRoom heap = HeapRoom.ofThisProcess();
    private long wakeAt = Long.MAX_VALUE;
    private long nextRequestId = 1;
    private final Map<Long, CompletableFuture<Outcome>> asked = new LinkedHashMap<>();
    private List<Command> proposals = new ArrayList<>();
    private List<Long> proposalIds = new ArrayList<>();
    private final List<Runnable> answers = new ArrayList<>();
    private int entriesInFlight;

    /// Most commands that are tried in one entry: fewer while they are long.
    private int entryCommands;

    // Read by others.
    private volatile long term;
    private volatile long appliedIndex;
    private volatile long appends;
    private volatile long commands;

    private LiveShell(ShellConfig config, InstantSource clock) {
        this.config = config;
        this.clock = clock;
        this.time = steadyClock();
        this.entryCommands = config.mostCommandsPerEntry();
        this.brain = new Brain(config.brain(), new ClusterState());
        this.views = new ViewStore();
        this.views.reset(brain.state(), brain.state().image());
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

    /// Adds nodes that the shell can order about.
    public void attach(Fleet fleet) {
        fleets.add(fleet);
    }

    /// Adds somebody who must know when this controller begins and ends to lead.
    public void tellOfLead(LeadListener listener) {
        leadListeners.add(listener);
    }

    /// Sets who reads logs from nodes.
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
    CompletableFuture<Void> confirmLead() {
        return journal.confirmLead();
    }

    @Override
    public CompletableFuture<Void> upToDate() {
        return journal.confirmLead()
                .thenCompose(_ -> {
                    var shown = new CompletableFuture<Void>();
                    inbox.add(new Message.Run(() -> answers.add(() -> shown.complete(null))));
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
    public void tell(Input input) {
        inbox.add(new Message.ForBrain(input));
    }

    /// {@return completes with the reason when the shell stopped because of a bug or a dead
    /// journal}
    public CompletableFuture<Throwable> broken() {
        return broken;
    }

    /// Runs a short read of the state on the brain's thread.
    void read(Consumer<ClusterState> reader) {
        inbox.add(new Message.Run(() -> reader.accept(brain.state())));
    }

    /// {@return what [Invariants#check] finds, taken on the brain's thread}
    public CompletableFuture<List<String>> checkInvariants() {
        var found = new CompletableFuture<List<String>>();
        inbox.add(new Message.Run(() -> found.complete(Invariants.check(brain.state()))));
        return found;
    }

    @Override
    public CompletableFuture<Outcome> propose(LongFunction<Command> commandAt) {
        var answer = new CompletableFuture<Outcome>();
        if (waiting.incrementAndGet() > config.mostWaitingRequests()) {
            waiting.decrementAndGet();
            answer.completeExceptionally(
                    new OverloadedException(
                            "%d requests wait for the journal; try again in a second"
                                    .formatted(config.mostWaitingRequests())));
            return answer;
        }
        inbox.add(new Message.Ask(commandAt, answer));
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
    public void planNow() {
        tell(new Input.PlanNow());
    }

    @Override
    public CompletableFuture<LogPiece> readLog(
            int nodeId, long jobId, long epoch, int rank, long offset, int mostBytes) {
        return logs.piece(nodeId, jobId, epoch, rank, offset, mostBytes);
    }

    @Override
    public CompletableFuture<WorkerLines> readLines(WorkerLines.Question question) {
        return logs.lines(question);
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
                long now = time.now();
                for (Message message : batch) {
                    handle(now, message);
                    if (message instanceof Message.Lead) {
                        now = time.now();
                    }
                }
                batch.clear();
                if (wakeAt <= now) {
                    wakeAt = Long.MAX_VALUE;
                    wake(now);
                }
                flush();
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
        asked.values().forEach(answer -> answer.completeExceptionally(end));
    }

    /// What makes the planner fail would do so on every other controller too. Were they to stop,
    /// all running jobs would end with their leases, and nobody could cancel the job that does it.
    private void wake(long now) {
        try {
            brain.step(now, new Input.Wake(), this::carryOut);
        } catch (PlanningFailure bug) {
            LOG.error(
                    "planning failed, so no job starts for {} s; running jobs go on. Please report it, and hold the newest jobs or undo the newest change of policy",
                    PLANNING_PAUSE_MILLIS / 1_000,
                    bug);
            brain = new Brain(config.brain(), StateRestorer.restore(brain.state().image()));
            brain.step(now, new Input.PausePlanning(now + PLANNING_PAUSE_MILLIS), this::carryOut);
            brain.step(time.now(), new Input.Lead(term, members().several()), this::carryOut);
        }
    }

    private void take(List<Message> batch) throws InterruptedException {
        long wait = wakeAt == Long.MAX_VALUE ? 1_000 : Math.min(1_000, time.millisUntil(wakeAt));
        Message first = wait <= 0 ? inbox.poll() : inbox.poll(wait, TimeUnit.MILLISECONDS);
        if (first != null) {
            batch.add(first);
            inbox.drainTo(batch, MOST_MESSAGES_PER_TURN);
        }
    }

    private void handle(long now, Message message) {
        switch (message) {
            case Message.ForBrain m -> brain.step(now, m.input(), this::carryOut);
            case Message.Lead m -> lead(m);
            case Message.Ask m -> ask(now, m);
            case Message.Entry m -> entry(now, m);
            case Message.Restored m -> {
                brain = new Brain(config.brain(), StateRestorer.restore(m.image()));
                views.reset(brain.state(), m.image());
                appliedIndex = brain.state().appliedIndex();
                m.done().complete(null);
            }
            case Message.ImageWanted m -> m.image().complete(brain.state().image());
            case Message.AppendFailed m -> appendFailed(m);
            case Message.AppendDone() -> entriesInFlight--;
            case Message.Run m -> m.work().run();
        }
    }

    private void lead(Message.Lead m) {
        if (brain.leading()) {
            ledUntilAt = time.now();
        }
        if (m.leads()) {
            // Nothing rests on what a follower's clock showed, which may have been far ahead.
            time = steadyClock();
            time.notBefore(Math.max(ledUntilAt, brain.state().lastAt()));
            var lead = new Input.Lead(m.term(), members().several());
            brain.step(time.now(), lead, this::carryOut);
            LOG.info("this controller leads (term {})", m.term());
        } else if (brain.leading()) {
            brain.step(time.now(), new Input.Follow(), this::carryOut);
            wakeAt = Long.MAX_VALUE;
            takeBack();
            views.rest();
            LOG.info("this controller follows");
        }
        term = m.leads() ? m.term() : 0;
        answers.add(() -> leadListeners.forEach(one -> one.leads(m.leads())));
    }

    /// What never went to the journal was not done, and whoever wished it may ask the new leader.
    /// What did go there is answered when the journal tells what became of it.
    private void takeBack() {
        proposalIds.forEach(this::notLeader);
        proposals = new ArrayList<>();
        proposalIds = new ArrayList<>();
    }

    private void notLeader(long id) {
        CompletableFuture<Outcome> answer = asked.remove(id);
        if (answer != null) {
            waiting.decrementAndGet();
            answers.add(() -> answer.complete(new Outcome.NotLeader()));
        }
    }

    private void ask(long now, Message.Ask m) {
        Command command;
        try {
            command = m.commandAt().apply(now);
            heap.require(now, command);
        } catch (RuntimeException refused) {
            waiting.decrementAndGet();
            m.answer().completeExceptionally(refused);
            return;
        }
        long id = nextRequestId++;
        asked.put(id, m.answer());
        brain.step(now, new Input.Request(id, command), this::carryOut);
    }

    private void entry(long now, Message.Entry m) {
        for (int i = 0; i < m.commands().size(); i++) {
            var committed =
                    new Input.Committed(m.firstIndex() + i, m.commands().get(i), m.requestIds()[i]);
            brain.step(now, committed, this::carryOut);
        }
        appliedIndex = brain.state().appliedIndex();
        answers.add(() -> m.applied().complete(null));
    }

    private void appendFailed(Message.AppendFailed m) {
        entriesInFlight--;
        boolean refused = m.why() instanceof JournalException certain && !certain.maybeCommitted();
        LOG.warn("an entry was not committed: {}", m.why().toString());
        for (long id : m.requestIds()) {
            if (refused) {
                notLeader(id);
                continue;
            }
            CompletableFuture<Outcome> answer = asked.remove(id);
            if (answer != null) {
                waiting.decrementAndGet();
                answer.completeExceptionally(m.why());
            }
        }
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Propose e -> {
                proposals.add(e.command());
                proposalIds.add(e.requestId());
                if (e.command() instanceof Command.CommitPlan plan) {
                    note(plan);
                }
            }
            case Effect.Send e -> send(e.order());
            case Effect.Answer e -> {
                CompletableFuture<Outcome> answer = asked.remove(e.requestId());
                if (answer != null) {
                    waiting.decrementAndGet();
                    answers.add(() -> answer.complete(e.outcome()));
                }
            }
            case Effect.Publish e -> views.publish(e.index(), e.at(), e.event(), brain.state());
            case Effect.WakeAt e -> wakeAt = Math.min(wakeAt, e.at());
            case Effect.Explain e -> views.explain(e.report());
            case Effect.Recorded e -> views.decisions().record(e, brain.state().policy());
        }
    }

    /// The state is still the one that the plan was made from.
    private void note(Command.CommitPlan plan) {
        ClusterState state = brain.state();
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

    // Views first, then answers: who asked sees what the answer tells of.
    private void flush() {
        views.flush(brain.state(), brain.leading());
        if (!answers.isEmpty()) {
            answers.forEach(Runnable::run);
            answers.clear();
        }
        while (proposals.size() >= (entriesInFlight == 0 ? 1 : WORTH_AN_ENTRY)
                && entriesInFlight < config.mostEntriesInFlight()) {
            append();
        }
    }

    private void append() {
        int count = Math.min(proposals.size(), entryCommands);
        while (!append(count)) {
            count /= 2;
            entryCommands = count;
        }
        if (count == entryCommands) {
            entryCommands = Math.min(2 * count, config.mostCommandsPerEntry());
        }
    }

    /// {@return whether so many commands went to the journal; false when they make no entry, being
    /// too long or unreadable. One that makes none alone fails, and nobody else with it}
    private boolean append(int count) {
        List<Command> entry = List.copyOf(proposals.subList(0, count));
        long[] ids = proposalIds.subList(0, count).stream().mapToLong(Long::longValue).toArray();
        CompletableFuture<?> appended;
        try {
            appended = journal.append(entry, ids);
        } catch (IllegalArgumentException noEntry) {
            if (count > 1) {
                return false;
            }
            if (ids[0] == 0) {
                throw noEntry; // It is one of our own.
            }
            appended = CompletableFuture.failedFuture(noEntry);
        }
        proposals = new ArrayList<>(proposals.subList(count, proposals.size()));
        proposalIds = new ArrayList<>(proposalIds.subList(count, proposalIds.size()));
        entriesInFlight++;
        appends++;
        commands += count;
        appended.whenComplete((_, failure) ->
                inbox.add(
                        failure == null
                                ? new Message.AppendDone()
                                : new Message.AppendFailed(ids, failure)));
        return true;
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
