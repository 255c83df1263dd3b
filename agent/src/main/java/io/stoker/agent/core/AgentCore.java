package io.stoker.agent.core;

import io.stoker.agent.core.AgentAction.Level;
import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.model.Cause;
import io.stoker.model.CheckpointReport;
import io.stoker.model.Order;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;

/// Everything an agent decides, as a step function: what happened and when goes in, what to do
/// comes out. It holds no thread, clock, socket or process, so the same agent can run in
/// simulation. Times are milliseconds of any clock that never goes back. One writer: whoever steps
/// it.
public final class AgentCore {

    /// How an agent behaves until its controller says otherwise.
    ///
    /// @param heartbeatMillis time between heartbeats
    /// @param leaseMillis the lease that holds before the first registration, 0 for none
    /// @param firstReconnectMillis pause before the first attempt to reconnect
    /// @param mostReconnectMillis longest such pause
    /// @param resendMillis silence after which a report is sent again
    /// @param answerMillis longest wait for the answer to a registration
    public record Settings(
            long heartbeatMillis,
            long leaseMillis,
            long firstReconnectMillis,
            long mostReconnectMillis,
            long resendMillis,
            long answerMillis) {

        /// Heartbeat 1 s, lease 8 s, reconnect after 0.1 s at first and 2 s at most.
        public static final Settings DEFAULT =
                new Settings(1_000, 8_000, 100, 2_000, 3_000, 10_000);
    }

    private enum Link {
        DOWN,
        ASKED,
        REGISTERED
    }

    private static final int MOST_REMEMBERED_ENDS = 50_000;
    private static final int MOST_REMEMBERED_EPOCHS = 100_000;
    private static final int ATTEMPTS_A_NOTE = 30;
    private static final long REFUSED_PAUSE_MILLIS = 5_000;

    /// Refusals that the next attempt may well not meet.
    private static final List<String> PASSING_REFUSALS =
            List.of("register_again", "not_registered", "closing", "closed");

    private final Settings settings;
    private final Map<WorkerKey, HeldWorker> workers = new TreeMap<>();
    private final Set<WorkerKey> stopping = new LinkedHashSet<>();
    private final Recent<Long, Long> newestEpochs = new Recent<>(MOST_REMEMBERED_EPOCHS);
    private final Recent<WorkerKey, WorkerExit> ends = new Recent<>(MOST_REMEMBERED_ENDS);
    private final Reports reports = new Reports();
    private final Lease lease;
    private List<AgentAction> actions = new ArrayList<>();
    private Link link = Link.DOWN;
    private long connectAt = Long.MAX_VALUE;
    private long askedAt;
    private long heartbeatMillis;
    private long heartbeatAt;
    private long sequence;
    private long nextReport;
    private long nextRegistration;
    private boolean leaseOver;
    private long fruitless;
    private final Controllers controllers;
    private Fence fence;

    /// An agent with one controller, as its predecessor left it.
    ///
    /// @param now the time
    /// @param left what the predecessor left
    public AgentCore(Settings settings, long now, Predecessor left) {
        this(settings, now, left, List.of("controller"));
    }

    /// An agent as its predecessor left it.
    ///
    /// @param now the time
    /// @param left what the predecessor left
    /// @param controllers whom to look for, at least one; the leader tells of others
    public AgentCore(Settings settings, long now, Predecessor left, List<String> controllers) {
        this.settings = settings;
        this.controllers =
                new Controllers(
                        controllers,
                        settings.firstReconnectMillis(),
                        settings.mostReconnectMillis());
        this.fence = new Fence(left.cluster(), left.newestTerm());
        // Workers that were found alive live on the lease of the agent that started them.
        this.lease =
                left.leaseLeftMillis().isEmpty() || left.running().isEmpty()
                        ? new Lease(settings.leaseMillis(), now)
                        : Lease.ending(
                                settings.leaseMillis(),
                                now + left.leaseLeftMillis().getAsLong(),
                                now);
        this.heartbeatMillis = settings.heartbeatMillis();
        this.nextReport = left.nextReport();
        this.nextRegistration = left.nextReport();
        left.newestEpochs().forEach(newestEpochs::put);
        left.ends().forEach(ends::put);
        left.unseen().forEach((report, message) -> reports.add(report, message, now));
        left.running()
                .forEach((key, found) -> {
                    HeldWorker worker =
                            new HeldWorker(
                                    found.checkpointSignal(), false, 0, found.failureMillis());
                    worker.up = true;
                    worker.pid = found.pid();
                    workers.put(key, worker);
                    newestEpochs.put(key.jobId(), key.epoch());
                    report(now, report -> new Message.Started(key, found.pid(), report));
                });
    }

    /// Takes one thing that happened.
    ///
    /// @return what to do about it, in order
    public List<AgentAction> step(long now, AgentInput input) {
        actions = new ArrayList<>();
        take(now, input);
        passTime(now);
        return actions;
    }

    private void take(long now, AgentInput input) {
        switch (input) {
            case AgentInput.Begin() -> connectAt = now;
            case AgentInput.Heard heard -> heard(now, heard);
            case AgentInput.Registered registered -> registered(now, registered);
            case AgentInput.Refused refused -> refused(now, refused);
            case AgentInput.Disconnected disconnected -> disconnected(now, disconnected.reason());
            case AgentInput.HeartbeatSeen seen -> {
                lease.answered(seen.sequence(), now);
                // A late answer renews a lease that was over: workers start again, and it may end
                // again.
                leaseOver &= now >= lease.termAt();
                if (!seen.controllers().isEmpty()) {
                    controllers.learn(seen.controllers());
                }
            }
            case AgentInput.ReportSeen seen -> reportSeen(seen.report());
            case AgentInput.StartOrdered ordered -> start(now, ordered.order());
            case AgentInput.StopOrdered ordered -> stop(now, ordered);
            case AgentInput.GangChanged changed -> gangChanged(changed);
            case AgentInput.WorkerUp up -> up(now, up);
            case AgentInput.WorkerDown down -> down(now, down.key(), down.exit());
            case AgentInput.WorkerSaid said -> said(now, said);
            case AgentInput.SaveOrdered ordered -> askToSave(now, ordered);
            case AgentInput.NoticeUnheard unheard -> noticeUnheard(now, unheard.key());
            case AgentInput.GpuFailed failed -> gpuFailed(failed);
            case AgentInput.Tick() -> {}
        }
    }

    private void heard(long now, AgentInput.Heard heard) {
        // What was under way on a stream that this agent has given up counts no more.
        if (link == Link.DOWN) {
            return;
        }
        if (!fence.lets(heard)) {
            note(
                    Level.WARN,
                    "ignored a controller of term %d: one of term %d leads"
                            .formatted(heard.term(), fence.term()));
            if (heard.word() instanceof AgentInput.Registered) {
                leave("it does not lead any more", now + controllers.pauseMillis());
            }
            return;
        }
        Fence before = fence;
        fence = fence.after(heard);
        if (!fence.equals(before)) {
            actions.add(new AgentAction.RememberTerm(fence.cluster(), fence.term()));
        }
        // An answer that waited during a pause must not hide that the lease ran out meanwhile.
        if (now >= leaseEndsAt()) {
            watchLease(now);
        }
        take(now, heard.word());
    }

    private void leave(String why, long comeBackAt) {
        actions.add(new AgentAction.CloseStream(why));
        link = Link.DOWN;
        connectAt = comeBackAt;
    }

    /// {@return when the core wants to be stepped at the latest}
    public long wakeAt() {
        long at = connectAt;
        if (link == Link.REGISTERED) {
            at = Math.min(at, heartbeatAt);
            at =
                    Math.min(
                            at,
                            reports.oldestSentAt()
                                    .map(sent -> sent + settings.resendMillis())
                                    .orElse(at));
        } else if (link == Link.ASKED) {
            at = Math.min(at, askedAt + answerMillis());
        }
        if (!lease.none() && !workers.isEmpty() && !leaseOver) {
            at = Math.min(at, lease.termAt());
        }
        for (WorkerKey key : stopping) {
            at = Math.min(at, worker(key).nextStageAt());
        }
        return at;
    }

    /// {@return when workers must be gone if the controller is not heard again}
    public long leaseEndsAt() {
        return lease.none() ? Long.MAX_VALUE : lease.killAt();
    }

    /// {@return whether other controllers may take over from the one that leads}
    public boolean severalControllers() {
        return controllers.several();
    }

    /// {@return whether the controller knows this node}
    public boolean registered() {
        return link == Link.REGISTERED;
    }

    /// {@return the workers that run or are about to}
    public List<WorkerKey> running() {
        return List.copyOf(workers.keySet());
    }

    /// {@return whether the controller has seen every report}
    public boolean everythingSeen() {
        return reports.isEmpty();
    }

    /// Workers whose end the controller has not seen belong to those that this node still speaks
    /// for: a worker that it did not name would count as lost, and a job that has succeeded would
    /// run again.
    private List<WorkerKey> accountedFor() {
        Set<WorkerKey> keys = new TreeSet<>(workers.keySet());
        keys.addAll(reports.ended());
        return List.copyOf(keys);
    }

    private void registered(long now, AgentInput.Registered registered) {
        link = Link.REGISTERED;
        fruitless = 0;
        controllers.found(registered.controllers());
        heartbeatMillis =
                registered.heartbeatMillis() > 0
                        ? registered.heartbeatMillis()
                        : settings.heartbeatMillis();
        lease.grant(registered.leaseMillis(), askedAt, now);
        leaseOver = false;
        heartbeatAt = now;
        reports.resend(Long.MAX_VALUE, now).forEach(this::say);
        note(Level.INFO, "registered as node " + registered.nodeId());
    }

    private void refused(long now, AgentInput.Refused refused) {
        if (refused.code().equals("not_leader")) {
            boolean atOnce = controllers.led(refused.leader());
            if (link == Link.REGISTERED) {
                note(Level.INFO, "another controller leads from now on; workers go on");
            }
            leave("it does not lead", atOnce ? now : now + controllers.pauseMillis());
            return;
        }
        boolean soon = PASSING_REFUSALS.contains(refused.code());
        long pause = soon ? controllers.pauseMillis() : REFUSED_PAUSE_MILLIS;
        note(
                soon ? Level.WARN : Level.ERROR,
                "the controller refused this node (%s): %s; asking again in %d ms"
                        .formatted(refused.code(), refused.message(), pause));
        leave("refused", now + pause);
    }

    private void disconnected(long now, String reason) {
        if (link == Link.DOWN) {
            return;
        }
        if (link == Link.REGISTERED) {
            note(Level.WARN, "lost the controller (" + reason + "); workers go on, reconnecting");
        } else if (fruitless++ % ATTEMPTS_A_NOTE == 0) {
            note(
                    Level.WARN,
                    "no controller yet (" + reason + "); trying again for as long as it takes");
        }
        link = Link.DOWN;
        connectAt = now + controllers.pauseMillis();
    }

    /// Where another controller may answer, none is waited for that long.
    private long answerMillis() {
        return controllers.several() ? settings.answerMillis() / 4 : settings.answerMillis();
    }

    private void reportSeen(long report) {
        if (reports.seen(report)) {
            actions.add(new AgentAction.RememberSeen(report));
        }
    }

    private void start(long now, Order.StartWorker order) {
        WorkerKey key = new WorkerKey(order.jobId(), order.epoch(), order.allocation().rank());
        // An agent that was frozen reads old orders: its node was given up, and the job runs
        // elsewhere.
        if (!lease.none() && now >= lease.termAt()) {
            note(Level.WARN, "ignored the start of " + key + ": this node's lease is over");
            return;
        }
        long newest = newestEpochs.find(key.jobId()).orElse(Long.MIN_VALUE);
        if (key.epoch() < newest) {
            note(Level.WARN, "ignored the start of " + key + ": epoch " + newest + " is newer");
            return;
        }
        if (key.epoch() > newest) {
            if (newest != Long.MIN_VALUE) {
                endOlderThan(now, key);
            }
            newestEpochs.put(key.jobId(), key.epoch());
        }
        HeldWorker known = workers.get(key);
        if (known != null) {
            if (known.up) {
                report(now, report -> new Message.Started(key, known.pid, report));
            }
            return;
        }
        Optional<WorkerExit> ended = ends.find(key);
        if (ended.isPresent()) {
            reportEnd(now, key, ended.get());
            return;
        }
        workers.put(
                key,
                new HeldWorker(
                        order.spec().stop().checkpointSignal(),
                        order.gang().nodes().size() == 1,
                        order.recovery().saveMillis(),
                        order.recovery().failureMillis()));
        boolean process = !(order.spec().workload() instanceof Workload.Builtin);
        actions.add(new AgentAction.RememberStart(key, process));
        actions.add(new AgentAction.Launch(order));
    }

    private void endOlderThan(long now, WorkerKey key) {
        for (WorkerKey other : List.copyOf(workers.keySet())) {
            if (other.jobId() == key.jobId() && other.epoch() < key.epoch()) {
                ask(now, other, Cause.NODE, 0);
            }
        }
    }

    private void stop(long now, AgentInput.StopOrdered ordered) {
        WorkerKey key = ordered.key();
        if (workers.containsKey(key)) {
            ask(now, key, ordered.cause(), ordered.graceMillis());
            return;
        }
        WorkerExit exit =
                ends.find(key)
                        .orElseGet(() ->
                                new WorkerExit(
                                        143, ordered.cause(), "it was not running on this node"));
        reportEnd(now, key, exit);
    }

    /// A worker that this node does not have was told to stop, or is yet to be started with the new
    /// gang.
    private void gangChanged(AgentInput.GangChanged changed) {
        if (workers.containsKey(changed.key())) {
            actions.add(new AgentAction.ShowGang(changed.key(), changed.gang()));
        }
    }

    /// Begins to stop a worker, or makes a stop that has begun shorter; never makes it longer.
    private void ask(long now, WorkerKey key, Cause cause, long graceMillis) {
        HeldWorker worker = worker(key);
        if (worker.stopCause.isPresent()) {
            worker.hurry(now, graceMillis);
            return;
        }
        stopping.add(key);
        if (worker.stop(now, cause, graceMillis)) {
            tell(key, Stage.NOTICE, cause, worker.termAt - now);
        }
    }

    /// The first of a gang speaks for all: where it does not listen, nobody saves.
    private void noticeUnheard(long now, WorkerKey key) {
        HeldWorker worker = workers.get(key);
        if (worker == null) {
            return;
        }
        worker.noticeUnheard(now);
        if (key.rank() == 0) {
            remember(
                    now,
                    key,
                    CheckpointReport.without(
                            CheckpointReport.Outcome.UNANSWERED,
                            "no process of it handles the signal that asks it to save"));
        }
    }

    private void askToSave(long now, AgentInput.SaveOrdered ordered) {
        HeldWorker worker = workers.get(ordered.key());
        if (worker != null && worker.mayBeAsked()) {
            worker.asked(now, ordered.leftMillis());
            actions.add(
                    new AgentAction.AskToSave(ordered.key(), ordered.why(), ordered.leftMillis()));
        }
    }

    private void up(long now, AgentInput.WorkerUp up) {
        HeldWorker worker = workers.get(up.key());
        if (worker == null || worker.up) {
            return;
        }
        worker.up = true;
        worker.pid = up.pid();
        report(now, report -> new Message.Started(up.key(), up.pid(), report));
    }

    private void down(long now, WorkerKey key, WorkerExit exit) {
        HeldWorker worker = workers.remove(key);
        if (worker == null) {
            return;
        }
        stopping.remove(key);
        reportEnd(now, key, worker.ended(exit));
    }

    private void reportEnd(long now, WorkerKey key, WorkerExit exit) {
        ends.put(key, exit);
        long number = report(now, report -> new Message.Exited(key, exit, report));
        actions.add(new AgentAction.RememberExit(key, exit, number));
    }

    private void remember(long now, WorkerKey key, CheckpointReport one) {
        long number = report(now, report -> new Message.Checkpoint(key, one, report));
        actions.add(new AgentAction.RememberCheckpoint(key, one, number));
    }

    private void said(long now, AgentInput.WorkerSaid said) {
        Optional<HeldWorker> worker = Optional.ofNullable(workers.get(said.key()));
        long endsAt =
                Math.min(leaseEndsAt(), worker.map(held -> held.lostAt).orElse(Long.MAX_VALUE));
        for (CheckpointReport heard : said.checkpoints()) {
            // By then the job may have run elsewhere. What was only read late is still good.
            if (now - heard.agoMillis() >= endsAt) {
                note(Level.WARN, "ignored a checkpoint of " + said.key() + ": its lease was over");
                continue;
            }
            CheckpointReport one = worker.map(held -> held.heard(now, heard)).orElse(heard);
            remember(now, said.key(), one);
        }
        actions.add(new AgentAction.RememberRead(said.key(), said.readTo()));
        if (!said.checkpoints().isEmpty()) {
            worker.flatMap(HeldWorker::advice)
                    .ifPresent(best -> actions.add(new AgentAction.Advise(said.key(), best)));
        }
    }

    private void gpuFailed(AgentInput.GpuFailed failed) {
        note(Level.ERROR, "GPU " + failed.gpu() + ": " + failed.message());
        if (link == Link.REGISTERED) {
            say(new Message.GpuFault(failed.gpu(), failed.message()));
        }
    }

    private void passTime(long now) {
        if (link == Link.DOWN && now >= connectAt) {
            connectAt = Long.MAX_VALUE;
            link = Link.ASKED;
            askedAt = now;
            actions.add(new AgentAction.OpenStream(controllers.next()));
            say(new Message.Hello(accountedFor(), nextRegistration++));
        }
        if (link == Link.ASKED && now >= askedAt + answerMillis()) {
            actions.add(new AgentAction.CloseStream("no answer to the registration"));
            disconnected(now, "no answer to the registration");
        }
        if (link == Link.REGISTERED) {
            converse(now);
        }
        watchLease(now);
        for (WorkerKey key : List.copyOf(stopping)) {
            pressOn(now, key);
        }
    }

    private void converse(long now) {
        long silentMillis = now - lease.heardAt();
        // Where another may lead, two heartbeats without an answer are enough to look for it.
        long patienceMillis =
                controllers.several()
                        ? 5 * heartbeatMillis / 2
                        : Math.max(lease.millis() / 2, 3 * heartbeatMillis);
        if (!lease.none() && silentMillis > patienceMillis) {
            actions.add(new AgentAction.CloseStream("no answer to heartbeats"));
            disconnected(now, "no answer to heartbeats for " + silentMillis + " ms");
            return;
        }
        if (now >= heartbeatAt) {
            heartbeatAt = now + heartbeatMillis;
            sequence++;
            lease.sent(sequence, now);
            say(new Message.Heartbeat(sequence));
        }
        reports.resend(now - settings.resendMillis(), now).forEach(this::say);
    }

    private void watchLease(long now) {
        if (lease.none() || leaseOver || workers.isEmpty() || now < lease.termAt()) {
            return;
        }
        leaseOver = true;
        note(
                Level.ERROR,
                "no controller for %d ms: stopping %d workers before the lease of %d ms is over"
                        .formatted(now - lease.renewedAt(), workers.size(), lease.millis()));
        for (WorkerKey key : running()) {
            worker(key).lostAt = Math.min(worker(key).lostAt, lease.killAt());
            ask(now, key, Cause.NODE, Math.max(0, lease.killAt() - now));
        }
    }

    private void pressOn(long now, WorkerKey key) {
        HeldWorker worker = worker(key);
        if (!worker.up || worker.killed) {
            return;
        }
        Cause cause = worker.stopCause.orElse(Cause.CANCELLED);
        if (!worker.termed && now >= worker.termAt) {
            worker.termed = true;
            tell(key, Stage.TERM, cause, worker.killAt - now);
        }
        if (now >= worker.killAt) {
            worker.killed = true;
            tell(key, Stage.KILL, cause, 0);
        }
    }

    private HeldWorker worker(WorkerKey key) {
        HeldWorker worker = workers.get(key);
        if (worker == null) {
            throw new IllegalStateException("expected a worker of this node, found " + key);
        }
        return worker;
    }

    private long report(long now, LongFunction<Message> numbered) {
        long number = nextReport++;
        Message message = numbered.apply(number);
        reports.add(number, message, now);
        if (link == Link.REGISTERED) {
            say(message);
        }
        return number;
    }

    private void say(Message message) {
        actions.add(new AgentAction.Say(message));
    }

    private void tell(WorkerKey key, Stage stage, Cause cause, long leftMillis) {
        actions.add(new AgentAction.Tell(key, stage, cause, leftMillis));
    }

    private void note(Level level, String text) {
        actions.add(new AgentAction.Note(level, text));
    }
}
