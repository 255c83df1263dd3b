package io.stoker.agent;

import io.stoker.agent.core.AgentAction;
import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WitnessState;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.core.WorkerLimits;
import io.stoker.agent.process.LeaseGuard;
import io.stoker.agent.witness.WitnessSocket;
import io.stoker.agent.witness.WitnessStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out what the core decides about the lease: the witnesses' socket and file, and the
/// [LeaseGuard]. Nothing is promised to others before the files that back the promise are written.
final class LeaseShell implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseShell.class);

    private final Path data;
    private final WitnessStore store;
    private final WitnessSocket socket;
    private volatile WitnessState state;
    private boolean stateUnsaved;
    private boolean saveFailed;
    private boolean guardOutdated;
    private boolean oldLeaseIsForgotten;
    private volatile LeaseGuard.Deadlines deadlines = new LeaseGuard.Deadlines(0, Map.of());
    private volatile Optional<LeaseGuard> guard = Optional.empty();

    LeaseShell(Path data, String address, Consumer<AgentInput> inputs) throws IOException {
        this.data = data;
        this.store = new WitnessStore(data.resolve("witnesses"), LeaseGuard.bootId());
        WitnessState stored = store.load(LeaseGuard.now());
        this.socket = WitnessSocket.open(address, stored.contact(), inputs);
        this.state = stored.withContact(socket.contact());
    }

    WitnessState state() {
        return state;
    }

    /// {@return when workers must be gone}
    long endsAt() {
        return deadlines.leaseEndsAt();
    }

    synchronized void guard(ScheduledExecutorService timer, Supplier<List<String>> prefix) {
        if (guard.isEmpty()) {
            guard = Optional.of(LeaseGuard.begin(data, () -> deadlines, timer, prefix.get()));
        }
    }

    /// This agent has a lease of its own now, and nobody guards it. Until then its workers live on
    /// that of the agent before it, which must be known also to the one after this.
    synchronized void forgetOldLease() {
        if (guard.isEmpty() && !oldLeaseIsForgotten) {
            LeaseGuard.forget(data);
            oldLeaseIsForgotten = true;
        }
    }

    void remember(WitnessState newest) {
        state = newest;
        stateUnsaved = true;
    }

    /// Writes what has changed. A lease that became shorter cannot wait for the guard's timer.
    void write(long leaseEndsAt, Map<WorkerKey, WorkerLimits> limits) {
        guardOutdated |= leaseEndsAt < deadlines.leaseEndsAt();
        deadlines = new LeaseGuard.Deadlines(leaseEndsAt, limits);
        if (guardOutdated) {
            guardOutdated = !guard.map(LeaseGuard::renew).orElse(true);
        }
        if (stateUnsaved) {
            try {
                store.save(state);
                stateUnsaved = false;
                saveFailed = false;
            } catch (IOException full) {
                if (!saveFailed) {
                    LOG.error(
                            "cannot write {}: {}; free some space", store.file(), full.toString());
                }
                saveFailed = true;
            }
        }
    }

    /// {@return whether the files on disk allow this message}
    boolean maySay(Message message) {
        return message instanceof Message.AcceptWitnesses
                ? !stateUnsaved && !guardOutdated
                : !(guardOutdated && message instanceof Message.Heartbeat);
    }

    void ask(AgentAction.AskWitness ask) {
        if (!(guardOutdated && ask.request().release())) {
            socket.ask(state.nodeId(), ask.witness(), ask.request());
        }
    }

    void grant(AgentAction.GrantLease grant) {
        if (!stateUnsaved) {
            socket.grant(grant.nodeId(), grant.grant());
        }
    }

    /// Leaves the guard with the newest deadlines, or ends it when no worker is left.
    void handOver(boolean workersLeft) {
        guard.ifPresent(workersLeft ? LeaseGuard::renew : LeaseGuard::end);
    }

    @Override
    public void close() {
        socket.close();
    }
}
