package io.stoker.agent.core;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.agent.core.AgentAction.Level;
import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.WitnessRequests.Need;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeLease;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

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
    @RecordBuilder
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

    private static final int MAX_NOTED_FAILURES = 64;
    private static final long REFUSED_PAUSE_MILLIS = 5_000;
    private static final long STRAY_GRACE_MILLIS = 2_000;
    private static final long STRAY_PAUSE_MILLIS = 250;
    private static final long STOP_REPEAT_MILLIS = 250;

    /// Refusals that the next attempt may well not meet.
    private static final List<String> PASSING_REFUSALS =
            List.of("register_again", "list_runs", "not_registered", "closing", "closed");

    private final Settings settings;
    private final Outbox out;
    private final Lease lease;
    private final Witnesses witnesses;
    private final Workers workers;
    private Link link = Link.DOWN;
    private long connectAt = Long.MAX_VALUE;
    private long askedAt;
    private long heartbeatMillis;
    private long heartbeatAt;
    private long sequence;
    private long nextRegistration;
    private long steppedAt;

    /// When the agent began to prepare its stop; [Long#MAX_VALUE] before that.
    private long stoppingSince = Long.MAX_VALUE;

    private boolean stopSeen;
    private boolean refusesStarts;
    private boolean describedAnew;

    /// Failures that were logged since the last registration, each with its controller.
    private final Set<String> noted = new TreeSet<>();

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
        this.out = new Outbox(left.nextReport());
        this.nextRegistration = left.nextReport();
        left.unseen().forEach((report, message) -> out.reports.add(report, message, now));
        this.witnesses = new Witnesses(now, out, lease, left);
        this.workers = new Workers(now, out, lease, witnesses, left);
        this.steppedAt = now;
    }

    /// Takes one thing that happened.
    ///
    /// @return what to do about it, in order
    public List<AgentAction> step(long now, AgentInput input) {
        steppedAt = now;
        // An answer that waited during a pause must not hide that the lease ran out meanwhile.
        if (now >= leaseEndsAt()) {
            workers.watchLease(now);
        }
        take(now, input);
        passTime(now);
        return out.drain();
    }

    /// Notes that the agent did not run for a time, which explains a lease that ran out.
    public void paused(long now, long millis) {
        lease.paused(now, millis);
    }

    private void take(long now, AgentInput input) {
        switch (input) {
            case AgentInput.Begin() -> connectAt = now;
            case AgentInput.Heard heard -> heard(now, heard);
            case AgentInput.Registered registered -> registered(now, registered, true);
            case AgentInput.Refused refused -> refused(now, refused);
            case AgentInput.Disconnected disconnected -> disconnected(now, disconnected.reason());
            case AgentInput.HeartbeatSeen seen -> {
                lease.answered(seen.sequence(), now);
                if (!seen.controllers().isEmpty()) {
                    controllers.learn(seen.controllers());
                }
            }
            case AgentInput.ReportSeen seen -> reportSeen(seen.report());
            case AgentInput.StartOrdered ordered -> {
                // The leader repeats the order to the next agent.
                if (!refusesStarts) {
                    workers.start(now, ordered);
                }
            }
            case AgentInput.StopOrdered ordered -> workers.stop(now, ordered);
            case AgentInput.StopTimeChanged changed -> workers.stopTimeChanged(now, changed);
            case AgentInput.GangChanged changed -> workers.gangChanged(changed);
            case AgentInput.Progress progress -> workers.progress(now, progress);
            case AgentInput.WorkerUp up -> workers.up(now, up);
            case AgentInput.WorkerDown down -> workers.down(now, down.key(), down.exit());
            case AgentInput.WorkerSaid said -> workers.said(now, said);
            case AgentInput.SaveOrdered ordered -> workers.askToSave(now, ordered);
            case AgentInput.NoticeUnheard unheard -> workers.noticeUnheard(now, unheard.key());
            case AgentInput.GpuFailed failed -> gpuFailed(now, failed);
            case AgentInput.StopStrays strays -> stopStrays(now, strays.workers());
            case AgentInput.WitnessesAssigned assigned -> {
                if (!stopping()) {
                    witnesses.assign(now, assigned.order());
                }
            }
            case AgentInput.WitnessQueried queried -> witnesses.query(now, queried.order());
            case AgentInput.FromPeer peer ->
                    witnesses.received(now, peer.nodeId(), peer.message(), stopping());
            case AgentInput.LeaseEnforced enforced ->
                    enforced.workers().forEach(key -> workers.expire(now, key));
            case AgentInput.RefuseStarts() -> refusesStarts = true;
            case AgentInput.PrepareStop() -> {
                refusesStarts = true;
                stoppingSince = Math.min(stoppingSince, now);
                heartbeatAt = now;
            }
            case AgentInput.PlannedStopSeen() -> stopSeen(now);
            case AgentInput.DescriptionChanged() -> describedAnew = true;
            case AgentInput.Tick() -> {}
        }
    }

    private void heard(long now, AgentInput.Heard heard) {
        // What was under way on a stream that this agent has given up counts no more.
        if (link == Link.DOWN) {
            return;
        }
        if (!fence.lets(heard)) {
            out.note(
                    Level.WARN,
                    "ignored a controller of term %d: one of term %d leads"
                            .formatted(heard.term(), fence.term()));
            if (heard.word() instanceof AgentInput.Registered) {
                leave("it is no longer the leader", now + controllers.pauseMillis());
            }
            return;
        }
        Fence before = fence;
        fence = fence.after(heard);
        if (!fence.equals(before)) {
            out.add(new AgentAction.RememberTerm(fence.cluster(), fence.term()));
        }
        if (heard.word() instanceof AgentInput.Registered registered) {
            registered(
                    now,
                    registered,
                    fence.cluster().equals(before.cluster()) && !registered.files().diverged());
        } else {
            take(now, heard.word());
        }
    }

    private void setLink(Link value) {
        link = value;
        out.registered = value == Link.REGISTERED;
    }

    private void leave(String why, long comeBackAt) {
        out.add(new AgentAction.CloseStream(why));
        setLink(Link.DOWN);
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
                            out.reports
                                    .oldestSentAt()
                                    .map(sent -> sent + settings.resendMillis())
                                    .orElse(at));
        } else if (link == Link.ASKED) {
            at = Math.min(at, askedAt + answerMillis());
        }
        if (!workers.isEmpty() && !lease.none() && steppedAt < leaderOverdueAt()) {
            at = Math.min(at, leaderOverdueAt());
        }
        at = Math.min(at, witnesses.wakeAt(need(steppedAt), heartbeatMillis));
        return Math.min(at, workers.wakeAt());
    }

    private long leaderOverdueAt() {
        return witnesses.confirmed() ? lease.renewedAt() + 2 * heartbeatMillis : Long.MAX_VALUE;
    }

    private Need need(long now) {
        if (stopping()) {
            return workers.isEmpty() ? Need.FAREWELL : Need.PLANNED_STOP;
        }
        if (now < leaderOverdueAt()) {
            return out.registered ? Need.RELEASE : Need.NONE;
        }
        return workers.isEmpty() || lease.expired(now) ? Need.NONE : Need.EXTENSION;
    }

    private boolean stopping() {
        return stoppingSince != Long.MAX_VALUE;
    }

    private void stopSeen(long now) {
        if (stopping() && !lease.expired(now)) {
            lease.stopGranted(stoppingSince, NodeLease.PLANNED_STOP_MILLIS);
            stopSeen = true;
        }
    }

    /// {@return whether start orders are ignored because the agent shuts down}
    public boolean refusesStarts() {
        return refusesStarts;
    }

    /// {@return whether everybody who could has answered [AgentInput.PrepareStop]}
    public boolean readyToStop() {
        boolean announced = stopSeen || workers.isEmpty() || !witnesses.confirmed();
        return stopping()
                && witnesses.answered()
                && (!out.registered || (announced && out.reports.isEmpty()));
    }

    /// {@return whether the leader knows this node's witnesses, and so honours [WorkerLimits]}
    public boolean hasWitnesses() {
        return witnesses.confirmed();
    }

    /// {@return when workers must be gone if the controller is not heard again}
    public long leaseEndsAt() {
        return workers.leaseEndsAt();
    }

    /// {@return whether this node was configured with a lease}
    public boolean leased() {
        return settings.leaseMillis() > 0;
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
        return workers.keys();
    }

    /// {@return whether the controller has seen every report}
    public boolean everythingSeen() {
        return out.reports.isEmpty();
    }

    /// Workers whose end the controller has not seen belong to those that this node still speaks
    /// for: a worker that it did not name would count as lost, and a job that has succeeded would
    /// run again.
    private List<WorkerKey> accountedFor() {
        Set<WorkerKey> keys = new TreeSet<>(workers.keys());
        keys.addAll(out.reports.ended());
        return List.copyOf(keys);
    }

    private void registered(long now, AgentInput.Registered registered, boolean sameCluster) {
        setLink(Link.REGISTERED);
        noted.clear();
        workers.forget(registered.files().fork());
        out.add(new AgentAction.RememberFiles(registered.files()));
        controllers.found(registered.controllers());
        heartbeatMillis =
                registered.heartbeatMillis() > 0
                        ? registered.heartbeatMillis()
                        : settings.heartbeatMillis();
        lease.grant(registered.leaseMillis(), askedAt, now);
        if (registered.featureLevel() < FeatureLevel.OLDEST_SERVED) {
            // Leaving would end the lease, and the workers with it.
            out.note(
                    Level.ERROR,
                    "controller: expected Stoker 0.5.0 or later, found an earlier release; upgrade the controllers now");
        }
        if (!stopping()) {
            lease.shorten(now);
        }
        witnesses.registered(now, registered.nodeId(), sameCluster);
        heartbeatAt = now;
        out.reports.resend(Long.MAX_VALUE, now).forEach(out::say);
        out.note(Level.INFO, "registered as node " + registered.nodeId());
    }

    private void refused(long now, AgentInput.Refused refused) {
        if (refused.code().equals("not_leader")) {
            boolean atOnce = controllers.led(refused.leader());
            if (link == Link.REGISTERED) {
                out.note(Level.INFO, "another controller is now the leader; workers keep running");
            }
            leave("it does not lead", atOnce ? now : now + controllers.pauseMillis());
            return;
        }
        boolean soon = PASSING_REFUSALS.contains(refused.code());
        long pause = soon ? controllers.pauseMillis() : REFUSED_PAUSE_MILLIS;
        if (isNew(refused.code())) {
            out.note(
                    soon ? Level.WARN : Level.ERROR,
                    "the controller at %s refused this node (%s): %s; retrying"
                            .formatted(controllers.called(), refused.code(), refused.message()));
        }
        leave("refused", now + pause);
    }

    private void disconnected(long now, String reason) {
        if (link == Link.DOWN) {
            return;
        }
        if (link == Link.REGISTERED) {
            out.note(
                    Level.WARN,
                    "lost the controller at %s (%s); workers keep running, reconnecting"
                            .formatted(controllers.called(), reason));
        } else if (isNew(reason)) {
            out.note(
                    Level.WARN,
                    "no controller yet at %s (%s); retrying"
                            .formatted(controllers.called(), reason));
        }
        setLink(Link.DOWN);
        connectAt = now + controllers.pauseMillis();
    }

    private boolean isNew(String failure) {
        if (noted.size() == MAX_NOTED_FAILURES) {
            noted.clear();
        }
        return noted.add(controllers.called() + " " + failure);
    }

    /// Where another controller may answer, none is waited for that long.
    private long answerMillis() {
        return controllers.several() && !controllers.callsSlowLeader()
                ? settings.answerMillis() / 4
                : settings.answerMillis();
    }

    private void reportSeen(long report) {
        if (out.reports.seen(report)) {
            out.add(new AgentAction.RememberSeen(report));
        }
    }

    private void stopStrays(long now, List<WorkerKey> strays) {
        for (WorkerKey key : strays) {
            if (workers.has(key) && workers.stopStray(now, key, STRAY_GRACE_MILLIS)) {
                out.note(
                        Level.WARN,
                        ("stopping %s before this node registers: the cluster does not count it."
                                        + " The node was lost or renamed, or its GPUs or settings"
                                        + " changed")
                                .formatted(key));
            }
        }
        leave("workers must stop first", now + STRAY_PAUSE_MILLIS);
    }

    private void gpuFailed(long now, AgentInput.GpuFailed failed) {
        out.note(
                Level.ERROR,
                (failed.gpu() < 0 ? "" : "GPU " + failed.gpu() + ": ") + failed.message());
        if (out.reports.mayAddFault(failed.gpu(), failed.message())) {
            long number =
                    out.report(
                            now,
                            next ->
                                    new Message.GpuFault(
                                            failed.gpu(), failed.message(), next, failed.source()));
            out.add(
                    new AgentAction.RememberFault(
                            new Message.GpuFault(
                                    failed.gpu(), failed.message(), number, failed.source())));
        }
    }

    private void passTime(long now) {
        if (describedAnew && link == Link.REGISTERED && !stopping()) {
            controllers.again();
            leave("the hardware or the certificate has changed", now);
        }
        if (link == Link.DOWN && now >= connectAt) {
            describedAnew = false;
            connectAt = Long.MAX_VALUE;
            setLink(Link.ASKED);
            askedAt = now;
            out.add(new AgentAction.OpenStream(controllers.next()));
            List<WorkerKey> all = accountedFor();
            List<WorkerKey> ended = all.stream().filter(key -> !workers.has(key)).toList();
            out.say(new Message.Hello(all, nextRegistration++, ended));
        }
        if (link == Link.ASKED && now >= askedAt + answerMillis()) {
            out.add(new AgentAction.CloseStream("no answer to the registration"));
            controllers.timedOut();
            disconnected(now, "no answer to the registration");
        }
        if (link == Link.REGISTERED) {
            converse(now);
        }
        workers.passTime(now);
        witnesses.passTime(now, need(now), heartbeatMillis);
    }

    private void converse(long now) {
        long silentMillis = now - lease.heardAt();
        // Where another may lead, two heartbeats without an answer are enough to look for it.
        long patienceMillis =
                controllers.several()
                        ? 5 * heartbeatMillis / 2
                        : Math.max(lease.millis() / 2, 3 * heartbeatMillis);
        if (!lease.none() && silentMillis > patienceMillis) {
            out.add(new AgentAction.CloseStream("no answer to heartbeats"));
            disconnected(
                    now,
                    lease.pause(now).orElse("no answer to heartbeats for " + silentMillis + " ms"));
            return;
        }
        if (now >= heartbeatAt && stopping()) {
            // No heartbeats now: the leader takes one as the end of a planned stop.
            heartbeatAt = now + STOP_REPEAT_MILLIS;
            if (!stopSeen && !workers.isEmpty() && witnesses.confirmed()) {
                out.say(new Message.PlannedStop());
            }
        } else if (now >= heartbeatAt) {
            heartbeatAt = now + heartbeatMillis;
            sequence++;
            lease.sent(sequence, now);
            out.say(new Message.Heartbeat(sequence, workers.deadlines.report(now)));
        }
        out.reports.resend(now - settings.resendMillis(), now).forEach(out::say);
    }
}
