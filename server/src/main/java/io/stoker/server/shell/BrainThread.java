package io.stoker.server.shell;

import io.stoker.control.Effect;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.SteadyClock;
import io.stoker.control.bounds.Invariant;
import io.stoker.control.loop.PlanningFailure;
import io.stoker.control.replica.ControllerCore;
import io.stoker.control.replica.Reply;
import io.stoker.control.state.ClusterState;
import io.stoker.model.command.Command;
import io.stoker.model.edge.ClockSteps;
import io.stoker.model.event.Event;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.StateImage;
import io.stoker.raft.api.JournalException;
import io.stoker.scheduler.CyclePause;
import io.stoker.scheduler.explain.PlanNotes;
import io.stoker.server.change.ChangedResource;
import io.stoker.server.history.Recorder;
import io.stoker.server.pace.ServedRequest;
import io.stoker.server.port.Controller;
import io.stoker.server.port.JournalPort;
import io.stoker.server.port.LeadListener;
import io.stoker.server.port.ResourceVersions;
import io.stoker.server.view.ViewStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one thread that steps the brain. Each turn takes a batch of messages, updates the views, and
/// only then lets anything out: events, orders and replies.
///
/// Other threads only post to the inbox and read [ViewStore], so the state has one writer and needs
/// no lock. The thread never waits for the disk or the network: it hands commands to the journal,
/// which posts them back once they are committed. On a large cluster, callers' requests go before
/// planning ([PlanningPace]), nodes' reports ([ReportBatches]) and a gang's orders ([OrderSlices]),
/// and heartbeats are handled together ([Inbox]).
///
/// A command that throws is skipped: the thread waits for the state before it, and goes on from
/// there. Any other failure completes `broken`, fails the open requests and ends the thread,
/// because a state that may be half changed must not be served.
final class BrainThread {
    private static final Logger LOG = LoggerFactory.getLogger(BrainThread.class);
    private static final long COLLECT_HEARTBEATS_NANOS = 20_000_000;
    private static final long RECOVERY_CHECK_MILLIS = 100;
    private static final long REPORT_POLL_NANOS = 2_000_000;
    private static final int NODES_PREPARED_PER_TURN = 64;

    // Shared with LiveShell, on any thread.
    final ViewStore views;
    final ResourceVersions versions = new ResourceVersions();
    final List<LeadListener> leadListeners = new CopyOnWriteArrayList<>();
    final CompletableFuture<Throwable> broken = new CompletableFuture<>();
    final BrainTimes times = new BrainTimes();
    final PlanRefusals refusals = new PlanRefusals();
    volatile JournalPort journal = new NoJournalYet();
    volatile LongFunction<Optional<StateImage>> stateBefore = _ -> Optional.empty();

    private final ShellConfig config;
    private final Inbox inbox = new Inbox();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Thread thread;

    /// Those of [#waiting] that came over HTTP.
    private final AtomicInteger callers = new AtomicInteger();

    private volatile boolean stopping;
    private volatile long term;
    private volatile long appliedIndex;
    private volatile long appends;
    private volatile long commands;

    /// The journal's newest word on leadership, which may still wait in the inbox.
    private volatile boolean elected;

    // Used by this thread alone.
    private final ControllerCore core;
    private final PlanningPace pace = new PlanningPace();
    private final ReportBatches reports = new ReportBatches(System.nanoTime());
    private final OrderSlices orders;
    private final Fleets fleets;
    private long deferredNanos;
    private final @Nullable Recorder recorder;
    private final HeapRoom heap = HeapRoom.ofThisProcess();

    /// The resource of the command that is being applied.
    private Optional<Subject> changing = Optional.empty();

    BrainThread(
            ShellConfig config,
            InstantSource clock,
            LongSupplier nanos,
            Fleets fleets,
            @Nullable Recorder recorder) {
        this.config = config;
        this.fleets = fleets;
        this.orders = new OrderSlices(fleets::send);
        this.recorder = recorder;
        long suspectMillis = config.brain().suspectAfterMillis();
        this.core =
                new ControllerCore(
                        config.brain(),
                        config.mostCommandsPerEntry(),
                        config.mostEntriesInFlight(),
                        () -> new SteadyClock(clock::millis, nanos, suspectMillis),
                        new Host());
        this.views = new ViewStore(core.state());
        this.thread = Thread.ofPlatform().name("stoker-brain").daemon(true).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    void stop() {
        stopping = true;
        thread.interrupt();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }

    void fail(Exception why) {
        LOG.error("stopping: {}", why.getMessage(), why);
        stopping = true;
        broken.complete(why);
        thread.interrupt();
    }

    void post(Message message) {
        if (message instanceof Message.Lead lead) {
            elected = lead.leads();
        }
        inbox.post(message);
    }

    void read(Consumer<ClusterState> reader) {
        post(new Message.Run(() -> reader.accept(core.state())));
    }

    /// {@return what a function makes of the state; its failure does not stop the thread}
    <T> CompletableFuture<T> compute(Function<ClusterState, T> function) {
        return CompletableFuture.supplyAsync(
                () -> function.apply(core.state()), work -> post(new Message.Run(work)));
    }

    void afterTurn(Runnable work) {
        post(new Message.Run(() -> core.afterTurn(work)));
    }

    long term() {
        return term;
    }

    Controller.JournalStats journalStats() {
        return new Controller.JournalStats(appliedIndex, journal.sizeBytes(), appends, commands);
    }

    CompletableFuture<Outcome> enqueue(LongFunction<Command> commandAt, boolean dryRun) {
        var answer = new CompletableFuture<Outcome>();
        if (waiting.incrementAndGet() > config.mostWaitingRequests()) {
            waiting.decrementAndGet();
            answer.completeExceptionally(
                    new Controller.OverloadedException(
                            "%d requests wait for the journal; try again in a second"
                                    .formatted(config.mostWaitingRequests())));
            return answer;
        }
        post(
                new Message.Ask(
                        ServedRequest.current()
                                .map(request -> ofCaller(request, commandAt, answer))
                                .orElse(commandAt),
                        dryRun,
                        ServedRequest.current().isPresent(),
                        answer));
        return answer;
    }

    private LongFunction<Command> ofCaller(
            ServedRequest request,
            LongFunction<Command> commandAt,
            CompletableFuture<Outcome> answer) {
        long postedNanos = System.nanoTime();
        callers.incrementAndGet();
        return at -> {
            long takenNanos = BrainTimes.since(postedNanos, times.queue);
            answer.whenComplete((_, _) -> {
                callers.decrementAndGet();
                BrainTimes.since(takenNanos, times.commit);
            });
            request.requireCaller();
            return commandAt.apply(at);
        };
    }

    private void run() {
        var batch = new ArrayList<Message>();
        try {
            while (!stopping) {
                take(batch);
                long began = System.nanoTime();
                long now = core.now();
                for (Message message : batch) {
                    handle(now, message);
                    if (message instanceof Message.Lead) {
                        now = core.now();
                    }
                }
                batch.clear();
                BrainTimes.sinceIfLong(began, times.apply);
                endTurn(now);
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
        reports.unlimit(System.nanoTime());
        reports.admit(System.nanoTime(), one -> one.answer().completeExceptionally(end));
    }

    private boolean isLarge() {
        return core.state().pendingCount() + core.state().nodesByName().size()
                >= PlanningPace.LARGE;
    }

    private void admitReports(long now) {
        reports.admit(System.nanoTime(), one -> ask(now, one));
    }

    private void admitCallers(long now) {
        inbox.takeCallers().forEach(one -> askOfCaller(now, one));
    }

    private void askOfCaller(long now, Message.Ask ask) {
        if (isLarge()) {
            reports.callerSeen(System.nanoTime());
        }
        ask(now, ask);
    }

    private void endTurn(long now) {
        admitReports(now);
        deferredNanos = 0;
        if (isLarge()) {
            core.state().free().idle().prepare(NODES_PREPARED_PER_TURN);
        }
        if (core.isWakeDue(now) && isLarge()) {
            publish(now);
            deferredNanos = pace.waitNanos(System.nanoTime(), callers.get() > 0);
            if (deferredNanos > 0) {
                return;
            }
        }
        long began = System.nanoTime();
        boolean due = core.isWakeDue(now);
        core.wakeIfDue(now);
        if (due) {
            BrainTimes.sinceIfLong(began, times.plan);
            pace.ran();
            core.beforeLargePlan(now, () -> admitCallers(now));
        }
        publish(now);
    }

    private void publish(long now) {
        long began = System.nanoTime();
        if (heap.startFreeing(now, core.state(), core.leading())) {
            core.request(
                    now,
                    new Command.FreeMemory(now),
                    (outcome, _) -> heap.freed(outcome instanceof Outcome.Done));
        }
        views.scaling(now, core::scaling);
        views.health(core.health());
        views.flush(core.state(), core.leading());

        if (recorder != null) {
            recorder.turn(core.state(), core.leading());
        }
        core.flush();
        orders.endTurn();
        BrainTimes.sinceIfLong(began, times.publish);
    }

    private void take(List<Message> batch) throws InterruptedException {
        long nanos = deferredNanos > 0 ? deferredNanos : 1_000_000 * core.idleMillis();
        if (orders.hasMore() || views.hasMoreToShow()) {
            nanos = 0;
        }
        inbox.take(
                batch,
                reports.isEmpty() ? nanos : Math.min(nanos, REPORT_POLL_NANOS),
                isLarge() ? COLLECT_HEARTBEATS_NANOS : 0);
    }

    private void handle(long now, Message message) throws InterruptedException {
        switch (message) {
            case Message.ForBrain m -> core.tell(now, m.input());
            case Message.Lead m -> {
                reports.unlimit(System.nanoTime());
                admitReports(now);
                lead(m);
            }
            case Message.Ask m when m.ofCaller() -> askOfCaller(now, m);
            case Message.Ask m -> {
                reports.add(m);
                admitReports(now);
            }
            case Message.Entry m -> entry(now, m);
            case Message.Restored m -> {
                core.restore(m.image());
                versions.forgetUpTo(m.image().appliedIndex());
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
        orders.forget();
        if (m.leads()) {
            core.lead(m.term());
            return;
        }
        if (core.leading()) {
            views.rest();
            LOG.info("this controller follows");
        }
        core.follow();
        term = 0;
        core.afterTurn(() -> leadListeners.forEach(one -> one.leads(false)));
    }

    private void ask(long now, Message.Ask m) {
        Reply reply =
                (outcome, failure) -> {
                    waiting.decrementAndGet();
                    if (!m.ofCaller()) {
                        reports.answered();
                    }
                    if (outcome != null) {
                        m.answer().complete(outcome);
                    } else {
                        m.answer().completeExceptionally(failure);
                    }
                };
        Command command;
        try {
            command = m.commandAt().apply(now);
            heap.require(now, command, core.state(), m.dryRun());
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

    private void entry(long now, Message.Entry m) throws InterruptedException {
        for (int i = 0; i < m.commands().size(); i++) {
            var committed =
                    new Input.Committed(m.firstIndex() + i, m.commands().get(i), m.requestIds()[i]);
            try {
                if (recorder != null) {
                    recorder.begin(core.state());
                }
                changing = ChangedResource.of(committed.command(), views);
                core.tell(now, committed);
                if (committed.command() instanceof Command.StepClock step) {
                    LOG.warn(
                            "cluster time follows a clock step of {} s; running attempts do not count it",
                            (step.toAt() - step.at()) / 1_000);
                    views.reset(core.state(), core.state().image());
                }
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
    private void skip(long now, Input.Committed failed, Invariant.CommandFailure bug)
            throws InterruptedException {
        LOG.error(
                "command {} ({}) failed and is skipped; please report it",
                failed.index(),
                failed.command().getClass().getSimpleName(),
                bug);
        StateImage before = awaitStateBefore(failed.index()).orElseThrow(() -> bug);
        core.skip(now, failed, before, bug);
        if (recorder != null) {
            recorder.begin(core.state());
            recorder.end(core.state());
        }
    }

    /// No message can be handled with a half-changed state. But if the disk stalls and another
    /// controller is elected, agents and clients must be sent there.
    private Optional<StateImage> awaitStateBefore(long index) throws InterruptedException {
        var read = new FutureTask<>(() -> stateBefore.apply(index));
        Thread reader = Thread.ofPlatform().name("stoker-recovery").daemon().start(read);
        while (!reader.join(Duration.ofMillis(RECOVERY_CHECK_MILLIS))) {
            if (!elected && term != 0) {
                term = 0;
                views.rest();
                leadListeners.forEach(one -> one.leads(false));
            }
        }
        if (read.state() == Future.State.FAILED) {
            throw new IllegalStateException(read.exceptionNow().getMessage(), read.exceptionNow());
        }
        return read.resultNow();
    }

    private void noteVersion(Effect.Publish e) {
        changing.ifPresent(resource -> versions.changed(resource, e.index()));
        if (changing.isPresent() || ChangedResource.isCreation(e.event())) {
            versions.changed(e.event().subject(), e.index());
        }
    }

    private final class Host implements ControllerCore.Host {
        @Override
        public boolean logsSaved(int nodeId) {
            return fleets.mayRemove(nodeId);
        }

        @Override
        public CyclePause cyclePause() {
            return isLarge()
                    ? steps -> PlanningPace.pauses(steps, callers.get() > 0)
                    : CyclePause.NEVER;
        }

        @Override
        public void leads(long electedIn) {
            LOG.info("this controller leads (term {})", electedIn);
            term = electedIn;
            core.afterTurn(() -> leadListeners.forEach(one -> one.leads(true)));
        }

        @Override
        public long newTimelineId() {
            return UUID.randomUUID().getLeastSignificantBits();
        }

        @Override
        public void append(List<Command> entry, long[] ids) {
            long began = System.nanoTime();
            CompletableFuture<?> appended = journal.append(entry, ids);
            appended.thenRun(() -> BrainTimes.since(began, times.journal));
            appended.whenComplete((_, failure) ->
                    post(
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
                case Effect.Send e -> core.afterTurn(() -> orders.send(e.order()));
                case Effect.Publish e -> {
                    if (e.event() instanceof Event.NodeEvent) {
                        core.afterTurn(orders::sendAll);
                    }
                    noteVersion(e);
                    views.publish(e.index(), e.at(), e.event(), core.state());
                    if (recorder != null) {
                        recorder.published(e.event(), core.state());
                    }
                }
                case Effect.Explain e -> views.explain(e.report());
                case Effect.Recorded e -> {
                    views.decisions().record(e, core.state().policy());
                    if (core.leading()) {
                        refusals.record(e);
                    }
                }
                case Effect.Answer _, Effect.WakeAt _ -> {}
            }
        }

        @Override
        public long clockStepsPast(long at) {
            return ClockSteps.SYSTEM.forwardPast(at);
        }

        @Override
        public boolean hasPeers() {
            return journal.members().several();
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

    /// Stands in until the journal is open: nothing can be appended yet.
    static final class NoJournalYet implements JournalPort {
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
