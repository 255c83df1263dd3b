package io.stoker.server.agents;

import io.stoker.model.NodeState;
import io.stoker.server.view.Views;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Lets requests wait for the agents that have not found a new leader yet. Any thread may call.
final class Reconnects {

    /// An agent leaves a frozen leader after 2.5 heartbeats; clients wait 8 s for an answer.
    private static final long TIMEOUT_SECONDS = 7;

    private final Map<Integer, AgentSession> sessions;
    private final Views views;
    private final Map<Integer, CompletableFuture<Boolean>> awaited = new ConcurrentHashMap<>();

    /// Completes when the agents of the present or next term have had their time.
    private volatile CompletableFuture<Boolean> over = new CompletableFuture<>();

    /// @param sessions of the nodes that are connected; a live view
    Reconnects(Map<Integer, AgentSession> sessions, Views views) {
        this.sessions = sessions;
        this.views = views;
    }

    void leads(boolean leads) {
        if (leads) {
            over.completeOnTimeout(true, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } else {
            over.complete(true);
            over = new CompletableFuture<>();
        }
    }

    void opened(int nodeId) {
        if (awaited.remove(nodeId) instanceof CompletableFuture<Boolean> one) {
            one.complete(true);
        }
    }

    /// {@return a node's session, if it is connected} Blocks only shortly after an election.
    @Nullable AgentSession await(int nodeId) {
        CompletableFuture<Boolean> timeout = over;
        if (!timeout.isDone()
                && views.ready()
                && views.node(nodeId).filter(node -> node.state() != NodeState.LOST).isPresent()) {
            var opened = awaited.computeIfAbsent(nodeId, _ -> new CompletableFuture<>());
            if (!sessions.containsKey(nodeId)) {
                CompletableFuture.anyOf(opened, timeout).join();
            }
        }
        return sessions.get(nodeId);
    }
}
