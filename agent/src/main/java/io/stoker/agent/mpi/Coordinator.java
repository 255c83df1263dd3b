package io.stoker.agent.mpi;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Knows the state of every rank of a step: completes fences, and decides how the step ends. Tasks
/// that never use MPI are treated as in any other step. Safe to call from any thread.
final class Coordinator {
    /// The peers of a killed rank fail too, and their reports may come first.
    private static final long CAUSE_MILLIS = 300;

    private static final int SIGNALLED = 128;

    private record Fence(BitSet members, BitSet missing, ByteArrayOutputStream data, long since) {}

    private final MpiStep step;
    private final Map<Integer, Consumer<Message>> servers = new TreeMap<>();
    private final Map<Integer, FenceTree.Hop> relays = new ConcurrentHashMap<>();
    private final List<Fence> fences = new ArrayList<>();
    private final List<Message> fetches = new ArrayList<>();
    private final BitSet neverInitialized;
    private final BitSet active = new BitSet();
    private final Map<Integer, Integer> exitCodes = new TreeMap<>();
    private String withoutPmix = "";
    private long now;
    private long waitingSince = Long.MAX_VALUE;
    private boolean started;
    private @Nullable Message end;
    private long endAt;
    private boolean announced;
    private int connected;

    Coordinator(MpiStep step) {
        this.step = step;
        this.neverInitialized = step.allRanks();
    }

    /// The messages of one server.
    interface Source {
        Message receive() throws IOException;
    }

    /// Serves one server until its connection ends.
    void serve(Source link, Consumer<Message> server, String address) throws IOException {
        Message hello = link.receive();
        if (hello.number() < 0 || hello.number() >= step.hosts().size()) {
            throw new IOException("expected a node of the step, found " + hello.number());
        }
        if (hello.rank() > 0) {
            relays.put(hello.number(), new FenceTree.Hop(hello.number(), address, hello.rank()));
        }
        join(hello.number(), hello.text(), server);
        try {
            while (true) {
                receive(hello.number(), link.receive());
            }
        } finally {
            leave(hello.number());
        }
    }

    synchronized void join(int node, String whyNoPmix, Consumer<Message> server) {
        servers.put(node, server);
        connected++;
        if (!whyNoPmix.isEmpty()) {
            withoutPmix = "; %s: %s".formatted(step.hosts().get(node), whyNoPmix);
        }
        fetches.stream().filter(one -> step.nodes().get(one.rank()) == node).forEach(server);
        if (announced && end != null) {
            server.accept(end);
        }
    }

    private synchronized void leave(int node) {
        connected--;
        end(-1, 1, "the MPI server on %s is gone".formatted(step.hosts().get(node)));
    }

    /// {@return whether every server has hung up, as it does when it has learnt of the end}
    synchronized boolean idle() {
        return connected == 0;
    }

    synchronized void receive(int node, Message message) {
        if (!isValid(node, message)) {
            end(
                    -1,
                    1,
                    "the MPI server on %s sent a message %s with a wrong rank or node"
                            .formatted(step.hosts().get(node), message.kind()));
            return;
        }
        int rank = message.rank();
        switch (message.kind()) {
            case INITIALIZED -> {
                neverInitialized.clear(rank);
                active.set(rank);
            }
            case FINALIZED -> active.clear(rank);
            case EXITED -> exited(rank, message.number());
            case ABORTED ->
                    end(
                            rank,
                            Math.max(1, message.number() & 0xff),
                            "%s aborted with code %d%s"
                                    .formatted(
                                            step.describe(rank),
                                            message.number(),
                                            message.text().isBlank()
                                                    ? ""
                                                    : ": " + message.text().strip()));
            case FENCE -> enter(node, message);
            case RELAY -> {
                relays.remove(message.route().getFirst().node());
                message.route().forEach(hop -> send(hop.node(), message.along(List.of())));
            }
            case FETCH ->
                    servers.getOrDefault(step.nodes().get(rank), fetches::add).accept(message);
            case FETCHED -> send(message.number(), message);
            case END -> end(-1, message.number(), message.text());
            case JOIN -> {}
        }
    }

    private boolean isValid(int node, Message message) {
        int rank = message.rank();
        return switch (message.kind()) {
            case INITIALIZED, FINALIZED, EXITED, ABORTED, FETCH -> step.hasRank(rank);
            case FENCE ->
                    message.members().length() <= step.size()
                            && (rank == Message.WHOLE_NODE
                                    || step.hasRank(rank) && step.nodes().get(rank) == node);
            case FETCHED -> servers.containsKey(message.number());
            case RELAY -> canServe(message.route());
            case END, JOIN -> true;
        };
    }

    private boolean canServe(List<FenceTree.Hop> route) {
        return !route.isEmpty() && route.stream().allMatch(hop -> servers.containsKey(hop.node()));
    }

    private void send(int node, Message message) {
        Objects.requireNonNull(servers.get(node)).accept(message);
    }

    private void exited(int rank, int code) {
        exitCodes.put(rank, code);
        if (active.get(rank)) {
            boolean crashed = code == SIGNALLED + 9 || code == SIGNALLED + 11;
            if (crashed && !announced && end != null && end.rank() != rank) {
                end = null;
            }
            blame(rank, " before MPI_Finalize");
        } else if (code == MpiStep.NO_PMIX_CODE && !withoutPmix.isEmpty()) {
            blame(rank, withoutPmix);
        } else if (code != 0 && step.endsTogether()) {
            blame(rank, "");
        }
    }

    private void blame(int rank, String when) {
        int code = exitCodes.getOrDefault(rank, 0);
        String signal =
                code > SIGNALLED && code < SIGNALLED + 32
                        ? " (signal %d)".formatted(code - SIGNALLED)
                        : "";
        end(
                rank,
                Math.max(1, code),
                "%s exited with code %d%s%s".formatted(step.describe(rank), code, signal, when));
    }

    private void enter(int node, Message message) {
        BitSet members = message.members();
        BitSet entering = new BitSet();
        if (message.rank() == Message.WHOLE_NODE) {
            entering.or(step.ranksOn(node));
        } else {
            entering.set(message.rank());
        }
        Fence fence =
                fences.stream()
                        .filter(one ->
                                one.members().equals(members) && one.missing().intersects(entering))
                        .findFirst()
                        .orElse(null);
        if (fence == null) {
            fence = new Fence(members, (BitSet) members.clone(), new ByteArrayOutputStream(), now);
            fences.add(fence);
        }
        fence.missing().andNot(entering);
        fence.data().writeBytes(message.data());
        if (fence.missing().isEmpty()) {
            fences.remove(fence);
            started = true;
            Message all = Message.fence(Message.WHOLE_NODE, members, fence.data().toByteArray());
            List<FenceTree.Hop> route = new ArrayList<>();
            // Servers of 0.2.0 pass nothing on.
            members.stream()
                    .map(step.nodes()::get)
                    .distinct()
                    .forEach(one ->
                            Optional.ofNullable(relays.get(one))
                                    .ifPresentOrElse(route::add, () -> send(one, all)));
            FenceTree.branches(route)
                    .forEach(branch ->
                            send(
                                    branch.getFirst().node(),
                                    all.along(branch.subList(1, branch.size()))));
        }
    }

    /// @param nowMillis any clock that never goes back
    synchronized void tick(long nowMillis) {
        now = nowMillis;
        if (exitCodes.size() == step.size()) {
            end(-1, 0, "");
        } else if (!active.isEmpty()) {
            // A worker that has not joined waits for GPUs, which is no fault.
            if (servers.size() == step.hosts().size()) {
                waitingSince = Math.min(waitingSince, now);
            }
            await(neverInitialized, 0, "MPI_Init", withoutPmix);
            fences.forEach(fence -> await(fence.missing(), fence.since(), "a fence", ""));
        }
        Message last = end;
        if (last != null && !announced && now >= endAt) {
            announced = true;
            servers.values().forEach(server -> server.accept(last));
        }
    }

    private void await(BitSet missing, long since, String where, String hint) {
        missing.stream()
                .filter(exitCodes::containsKey)
                .findFirst()
                .ifPresent(rank -> blame(rank, " while others wait for it in " + where + hint));
        int seconds = started ? step.fenceSeconds() : step.startSeconds();
        if (!missing.isEmpty() && now - seconds * 1_000L >= Math.max(since, waitingSince)) {
            end(
                    -1,
                    1,
                    "waited %d s in %s for %s; SLURM_PMIX_TIMEOUT sets this limit%s"
                            .formatted(seconds, where, step.describe(missing), hint));
        }
    }

    private void end(int rank, int code, String cause) {
        if (end == null) {
            end = Message.of(Message.Kind.END, rank, code, cause);
            endAt = code == 0 ? now : now + CAUSE_MILLIS;
        }
    }
}
