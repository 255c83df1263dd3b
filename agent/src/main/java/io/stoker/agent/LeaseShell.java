package io.stoker.agent;

import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.core.AgentAction;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.Predecessor;
import io.stoker.agent.core.WitnessState;
import io.stoker.agent.os.TaskQueue;
import io.stoker.agent.process.GuardTable;
import io.stoker.agent.process.LeaseGuard;
import io.stoker.agent.witness.WitnessSocket;
import io.stoker.agent.witness.WitnessStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out what the core decides about the lease: the witnesses' socket and file, and the
/// [LeaseGuard]. Nothing is promised to others before the files that back the promise are written.
/// No method that the agent's loop calls blocks.
final class LeaseShell implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseShell.class);

    private final Path data;
    private final Cgroups cgroups;
    private final GuardTable table;
    private final WitnessStore store;
    private final WitnessSocket socket;
    private final TaskQueue saves = new TaskQueue("stoker-witness-store");
    private volatile WitnessState state;
    private volatile WitnessState saved;
    private boolean saveFailed;
    private boolean oldLeaseIsForgotten;
    private volatile Optional<LeaseGuard> guard = Optional.empty();

    LeaseShell(Path data, String address, Cgroups cgroups, Consumer<AgentInput> inputs)
            throws IOException {
        this.data = data;
        this.cgroups = cgroups;
        this.table = new GuardTable(data.resolve("workers"));
        this.store = new WitnessStore(data.resolve("witnesses"), LeaseGuard.bootId());
        WitnessState stored = store.load(LeaseGuard.now());
        this.socket = WitnessSocket.open(address, stored.contact(), inputs);
        this.state = stored.withContact(socket.contact());
        this.saved = state;
    }

    WitnessState state() {
        return state;
    }

    GuardTable table() {
        return table;
    }

    /// {@return when workers must be gone}
    long endsAt() {
        return table.leaseEndsAt();
    }

    /// Enters the workers that the previous agent left. Called before the loop starts.
    void adopt(Predecessor left) {
        left.running()
                .forEach((key, found) -> {
                    table.add(key);
                    table.started(key, found.pid());
                });
        left.limits().forEach(table::limit);
    }

    synchronized void guard() {
        if (guard.isEmpty()) {
            guard = Optional.of(new LeaseGuard(data, table, cgroups));
        }
    }

    /// This agent has a lease of its own now, and nobody guards it. Until then its workers live on
    /// that of the agent before it, which must be known also to the one after this.
    void forgetOldLease() {
        if (guard.isEmpty() && !oldLeaseIsForgotten) {
            saves.execute(() -> LeaseGuard.forget(data));
            oldLeaseIsForgotten = true;
        }
    }

    void remember(AgentAction action) {
        switch (action) {
            case AgentAction.RememberStart start when start.process() -> table.add(start.key());
            case AgentAction.RememberLimits one -> table.limit(one.key(), one.limits());
            case AgentAction.RememberExit end -> table.remove(end.key());
            case AgentAction.RememberWitnesses one -> {
                state = one.state();
                saves.execute(this::save);
            }
            default -> {}
        }
    }

    /// Makes a promise once the present state is synced. If the disk fails, the core or the asking
    /// node repeats it.
    void afterSave(Runnable promise) {
        if (saved.equals(state)) {
            promise.run();
        } else {
            saves.executeUnlessBlocked(() -> {
                if (save()) {
                    promise.run();
                }
            });
        }
    }

    private boolean save() {
        WitnessState newest = state;
        try {
            if (!newest.equals(saved)) {
                store.save(newest);
                saved = newest;
            }
            saveFailed = false;
        } catch (IOException full) {
            if (!saveFailed) {
                LOG.error("cannot write {}: {}; free some space", store.file(), full.toString());
            }
            saveFailed = true;
        }
        return !saveFailed;
    }

    void ask(AgentAction.AskWitness ask) {
        socket.ask(state.nodeId(), ask.witness(), ask.request());
    }

    /// A short extension needs no write: the next agent assumes that every node has one.
    void grant(AgentAction.GrantLease grant) {
        Runnable send = () -> socket.grant(grant.nodeId(), grant.grant());
        if (grant.grant().millis() <= saved.shortMillis()) {
            send.run();
        } else {
            afterSave(send);
        }
    }

    /// Leaves the guard with the newest deadlines, or ends it when no worker is left.
    void handOver(boolean workersLeft) {
        guard.ifPresent(one -> one.handOver(workersLeft));
    }

    @Override
    public void close() {
        saves.close();
        socket.close();
    }
}
