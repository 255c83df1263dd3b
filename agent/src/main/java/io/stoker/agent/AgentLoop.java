package io.stoker.agent;

import io.stoker.agent.core.AgentAction;
import io.stoker.agent.core.AgentCore;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.loop.Stalls;
import io.stoker.agent.loop.WorkerSignals;
import io.stoker.agent.process.LeaseGuard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The thread that steps [AgentCore]. Heartbeats, answers as a witness and the lease depend on it,
/// so it does no blocking I/O, and takes no lock that is held during such I/O.
final class AgentLoop implements AutoCloseable {
    static final long ANY_STREAM = 0;

    private static final Logger LOG = LoggerFactory.getLogger(AgentLoop.class);
    private static final long MAX_WAIT_MILLIS = 500;
    private static final int MAX_BATCH = 1_000;

    /// An input, and the stream it came over.
    record Heard(long stream, AgentInput input) {}

    private final AgentCore core;
    private final BlockingQueue<Heard> inputs;
    private final Sender sender;
    private final LeaseShell lease;
    private final DiskActions disk;
    private final WorkerSignals signals;
    private final Stalls stalls;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("stoker-agent").unstarted(this::run);
    private long dueAt;
    private volatile boolean closing;
    private volatile boolean registered;
    private volatile boolean readyToStop;
    private volatile boolean refusesStarts;

    AgentLoop(
            AgentCore core,
            BlockingQueue<Heard> inputs,
            Sender sender,
            LeaseShell lease,
            DiskActions disk,
            WorkerSignals signals,
            Stalls stalls) {
        this.core = core;
        this.inputs = inputs;
        this.sender = sender;
        this.lease = lease;
        this.disk = disk;
        this.signals = signals;
        this.stalls = stalls;
        lease.table().publish(core.leaseEndsAt(), core.hasWitnesses());
    }

    void start() {
        dueAt = LeaseGuard.now();
        thread.start();
    }

    private void run() {
        while (!closing) {
            try {
                turn(nextBatch());
            } catch (InterruptedException closed) {
                return;
            } catch (RuntimeException | Error violation) {
                // Errors too, because leases depend on this thread until the process has stopped.
                if (violation instanceof OutOfMemoryError) {
                    thread.getUncaughtExceptionHandler().uncaughtException(thread, violation);
                }
                LOG.error("unexpected error in the agent loop; continuing", violation);
            }
        }
    }

    private List<Heard> nextBatch() throws InterruptedException {
        long waitMillis = Math.min(core.wakeAt(), dueAt) - LeaseGuard.now();
        Heard first = inputs.poll(waitMillis, TimeUnit.MILLISECONDS);
        List<Heard> batch = new ArrayList<>();
        batch.add(first == null ? new Heard(ANY_STREAM, new AgentInput.Tick()) : first);
        inputs.drainTo(batch, MAX_BATCH);
        return batch;
    }

    private void turn(List<Heard> batch) {
        List<AgentAction> actions = new ArrayList<>();
        // First, or a kill by the guard would count as the job's failure.
        expire(lease.table().takeExpired(), actions);
        for (Heard one : batch) {
            if (one.stream() == ANY_STREAM || ofThisStream(one, actions)) {
                actions.addAll(core.step(now(), one.input()));
            }
        }
        signals.passOverdueToGuard(now(), stalls.diskStalled());
        // The guard knows a shorter lease before anybody is told that the rest is given back.
        actions.forEach(lease::remember);
        expire(lease.table().publish(core.leaseEndsAt(), core.hasWitnesses()), actions);
        disk.remember(actions);
        actions.forEach(this::carryOut);
        disk.check(now(), stalls);
        registered = core.registered();
        if (core.severalControllers()) {
            if (core.leased()) {
                lease.guard();
            }
        } else if (registered) {
            lease.forgetOldLease();
        }
        readyToStop = core.readyToStop();
        if (core.refusesStarts() && !refusesStarts) {
            disk.afterWrites(() -> refusesStarts = true);
        }
    }

    /// Reads the clock, and tells the core of a pause before the core sees its effects.
    private long now() {
        long now = LeaseGuard.now();
        if (stalls.measure(now, dueAt)) {
            core.paused(now, stalls.pauseMillis());
        }
        dueAt = now + MAX_WAIT_MILLIS;
        return now;
    }

    private void expire(List<WorkerKey> keys, List<AgentAction> actions) {
        if (!keys.isEmpty()) {
            actions.addAll(core.step(now(), new AgentInput.LeaseEnforced(keys)));
        }
    }

    /// The last messages of an old stream do not count once a new one is asked for.
    private boolean ofThisStream(Heard one, List<AgentAction> actions) {
        return one.stream() == sender.link().stream()
                && actions.stream().noneMatch(AgentAction.OpenStream.class::isInstance);
    }

    private void carryOut(AgentAction action) {
        switch (action) {
            case AgentAction.OpenStream open -> sender.link().open(open.controller());
            case AgentAction.CloseStream close -> sender.link().close(close.reason());
            case AgentAction.Say say -> sender.send(say.message());
            case AgentAction.AskWitness ask -> lease.ask(ask);
            case AgentAction.GrantLease grant -> lease.grant(grant);
            case AgentAction.Launch launch -> disk.launch(launch.order());
            case AgentAction.AbortStart(var key, var exit) -> disk.abort(key, exit, stalls);
            case AgentAction.ShowGang show -> disk.showGang(show);
            case AgentAction.Tell tell -> signals.tell(tell);
            case AgentAction.AskToSave ask -> signals.askToSave(ask);
            case AgentAction.Advise advise -> signals.advise(advise);
            case AgentAction.Note note ->
                    LOG.atLevel(Level.valueOf(note.level().name())).log(note.text());
            case AgentAction.Remember _ -> {}
        }
    }

    boolean registered() {
        return registered && !closing;
    }

    boolean readyToStop() {
        return readyToStop;
    }

    boolean refusesStarts() {
        return refusesStarts || closing;
    }

    boolean closed() {
        return closing;
    }

    @Override
    public void close() {
        closing = true;
        inputs.add(new Heard(ANY_STREAM, new AgentInput.Tick()));
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }
}
