package io.stoker.server.agents;

import io.grpc.stub.StreamObserver;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.control.Fleet;
import io.stoker.control.Input;
import io.stoker.control.node.Registration;
import io.stoker.model.JobSpec;
import io.stoker.model.access.JobAccounts;
import io.stoker.model.edge.Duplex;
import io.stoker.model.event.Event;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.node.NodeState;
import io.stoker.model.worker.Order;
import io.stoker.protocol.net.TunnelStream;
import io.stoker.protocol.proto.AgentsGrpc;
import io.stoker.protocol.proto.Bundle;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.GangWord;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.KeptCheckpoint;
import io.stoker.protocol.proto.LogChunk;
import io.stoker.protocol.proto.LogLines;
import io.stoker.protocol.proto.Sealed;
import io.stoker.protocol.proto.SlurmAsk;
import io.stoker.protocol.proto.StepSignal;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.protocol.proto.TunnelBytes;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.pace.RepeatedRequests;
import io.stoker.server.port.Controller;
import io.stoker.server.port.JobSignals;
import io.stoker.server.port.LeadListener;
import io.stoker.server.port.LeaderLookout;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.port.ScriptCommands;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.result.ResultKeeper;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.trust.Peer;
import io.stoker.server.trust.Refusals;
import io.stoker.server.upload.Uploads;
import io.stoker.server.view.CheckpointCopies;
import io.stoker.server.wait.Waiters;
import io.stoker.trust.EncryptionKeys;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The fleet of real agents: one gRPC stream each. What agents say becomes inputs and commands;
/// orders go out on the stream of the node they are for.
public final class AgentsEndpoint extends AgentsGrpc.AgentsImplBase
        implements Fleet, NodeLogs, JobSignals, LeadListener {

    private static final long LOOK_NANOS = 1_000_000_000;
    private static final Pattern PORT = Pattern.compile("\\d{1,5}");

    final OutdatedAgents outdated;
    final JobAccounts accounts;
    private final LiveShell shell;
    private volatile UnaryOperator<JobSpec> secrets = UnaryOperator.identity();
    private final ScriptCommands scripts;
    private final RepeatedRequests<SlurmAsk> openAsks = new RepeatedRequests<>(System::nanoTime);
    private final long heartbeatMillis;
    private final Map<Integer, AgentSession> sessions = new ConcurrentHashMap<>();
    private final LogQuestions logs;
    private final Reconnects reconnects;
    private final NodeLog nodeLog;
    private final Tunnels tunnels;
    private final CheckpointDispatch checkpoints;
    private final GangPacker packer = new GangPacker();

    /// Its thread ends when it is idle, so nothing has to close it.
    private final Executor orderThread =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.MINUTES,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("stoker-orders").factory());

    private final LeaderLookout lookout;
    private final LeadProof proof;
    private final RackGroups racks;
    private final Refusals refusals;
    private volatile Optional<Uploads> uploads = Optional.empty();
    private volatile Optional<ResultKeeper> results = Optional.empty();
    private final LongAdder directHeartbeats = new LongAdder();
    private final LongAdder carriedHeartbeats = new LongAdder();
    private volatile List<String> controllers = List.of();
    private volatile List<String> apis = List.of();
    private volatile Function<JournalMember, String> apiOf = _ -> "";
    private volatile long lookedAt = System.nanoTime() - 2 * LOOK_NANOS;

    /// @param shell whom agents speak to
    /// @param heartbeatMillis how often agents shall speak
    /// @param aggregateFrom so many nodes of one block have an aggregator
    /// @param scripts answers what batch scripts ask
    /// @param refusals hears of who is not let in
    public AgentsEndpoint(
            LiveShell shell,
            long heartbeatMillis,
            int aggregateFrom,
            ScriptCommands scripts,
            Refusals refusals,
            JobAccounts accounts) {
        this.accounts = accounts;
        this.racks = new RackGroups(aggregateFrom, heartbeatMillis);
        this.refusals = refusals;
        this.shell = shell;
        this.outdated = new OutdatedAgents(shell);
        this.scripts = scripts;
        this.heartbeatMillis = heartbeatMillis;
        this.checkpoints = new CheckpointDispatch(shell, sessions);
        this.reconnects = new Reconnects(sessions, shell.views());
        this.logs = new LogQuestions(reconnects, this::suspended);
        this.tunnels = new Tunnels(reconnects);
        this.nodeLog = new NodeLog(shell.views());
        shell.views().subscribe(nodeLog);
        shell.views()
                .subscribe(recorded -> {
                    // A node that is then lost reports no exits.
                    if (recorded.event() instanceof Event.NodeSuspected e) {
                        NodeUse.book(shell, e.nodeId(), shell.views().totals(e.nodeId()));
                    }
                });
        this.lookout = shell.lookout();
        this.proof = new LeadProof(shell::confirmLead);
    }

    /// Agents of a controller that does not lead any more are told where to go.
    @Override
    public void leads(boolean leads) {
        reconnects.leads(leads);
        nodeLog.leads(leads);
        if (!leads) {
            String leader =
                    lookout.now() instanceof LeaderLookout.There(var other) ? other.agents() : "";
            sessions.values().forEach(session -> session.notLeader(leader));
            logs.abort();
            tunnels.abort();
        }
    }

    /// {@return who acknowledges nothing before it is sure that this controller leads}
    LeadProof proof() {
        return proof;
    }

    /// {@return id of the cluster}
    String cluster() {
        return shell.members().status().cluster().toString();
    }

    /// {@return where agents reach each controller, this one first; nothing where there is one,
    /// which they have reached in their own way. Looked up once a second}
    List<String> controllers() {
        long now = System.nanoTime();
        if (now - lookedAt > LOOK_NANOS) {
            lookUp();
            lookedAt = now;
        }
        return controllers;
    }

    /// {@return the URLs at which jobs reach the controllers, this one first}
    List<String> apis() {
        controllers();
        return apis;
    }

    /// @param api gives a controller's URL for jobs; empty if they cannot reach it
    public void advertise(Function<JournalMember, String> api) {
        apiOf = api;
        lookUp();
        sessions.values().forEach(AgentSession::tellAccess);
    }

    private synchronized void lookUp() {
        JournalStatus status = shell.members().status();
        List<JournalMember> members =
                status.members().stream()
                        .map(JournalStatus.Seen::member)
                        .sorted(Comparator.comparing(one -> !one.name().equals(status.self())))
                        .toList();
        apis = members.stream().map(apiOf).filter(url -> !url.isEmpty()).distinct().toList();
        controllers =
                members.size() < 2
                        ? List.of()
                        : members.stream()
                                .map(JournalMember::agents)
                                .filter(address -> !address.isEmpty())
                                .toList();
    }

    @Override
    public StreamObserver<FromAgent> connect(StreamObserver<ToAgent> toAgent) {
        return new AgentSession(this, shell, toAgent, heartbeatMillis);
    }

    @Override
    public StreamObserver<TunnelBytes> tunnel(StreamObserver<TunnelBytes> toAgent) {
        return tunnels.accept(toAgent);
    }

    /// Sets where nodes get the uploads and inputs of their jobs, and who keeps track of results.
    public void serve(Uploads kept, ResultKeeper keeper) {
        uploads = Optional.of(kept);
        results = Optional.of(keeper);
    }

    void listed(int nodeId, List<Long> resultFolders) {
        results.ifPresent(keeper -> keeper.listed(nodeId, resultFolders));
    }

    @Override
    public StreamObserver<TunnelBytes> upload(StreamObserver<TunnelBytes> toAgent) {
        TunnelStream stream = Tunnels.stream(toAgent);
        Optional<String> node = Peer.current().map(peer -> peer.holder().name());
        Thread.startVirtualThread(() ->
                uploads.ifPresentOrElse(
                        kept -> kept.serve(stream.duplex(), node, controllers()),
                        stream.duplex()::close));
        return stream;
    }

    @Override
    public CompletableFuture<Duplex> tunnel(TunnelRequest request) {
        return tunnels.open(request);
    }

    /// A second agent under one name would end the jobs of the first, which still run.
    ///
    /// @throws UntrustedException while the lease of another one lasts that is connected or has
    ///   work
    void requireFree(String name, String incarnation) throws UntrustedException {
        Optional<NodeImage> node =
                shell.views().nodeByName(name).filter(one -> one.state() != NodeState.LOST);
        if (node.isPresent()
                && inUse(node.get())
                && !Registration.read(node.get().incarnation())
                        .sameLife(new Registration(incarnation, 0))) {
            throw new UntrustedException(
                    Refusal.NAME_TAKEN,
                    "nodeName: another agent is registered as %s; stop it, or choose another name with --name. If that agent and its workers are gone, run `stoker mark-lost %s`"
                            .formatted(name, name));
        }
    }

    /// {@return the open stream of a node that is not lost}
    Optional<AgentSession> session(String name) {
        return shell.views()
                .nodeByName(name)
                .filter(node -> node.state() != NodeState.LOST)
                .map(node -> sessions.get(node.id()));
    }

    private boolean inUse(NodeImage node) {
        boolean works =
                node.heldCpuMilli() > 0
                        || node.heldMemoryMib() > 0
                        || node.heldMilli().stream().anyMatch(milli -> milli > 0);
        return sessions.containsKey(node.id()) || (works && node.spec().leaseMillis() > 0);
    }

    void refused(UntrustedException why) {
        refusals.accept(why);
    }

    OrderQueue orderQueue(OrderQueue.Sink sink) {
        return new OrderQueue(sink, orderThread, packer);
    }

    void countDirect() {
        directHeartbeats.increment();
    }

    /// {@return what a node does with heartbeats after this one}
    RackGroups.Duty duty(NodeImage node, Heartbeat heartbeat) {
        // Others will call it: a node names a port of its own address, and nothing else.
        String at = heartbeat.getAggregatesAt();
        int colon = at.lastIndexOf(':');
        boolean own =
                colon > 0
                        && at.substring(0, colon).equals(node.spec().address())
                        && PORT.matcher(at.substring(colon + 1)).matches();
        return heartbeat.hasAggregatesAt()
                ? racks.heard(
                        node.id(),
                        node.spec(),
                        own ? at : "",
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime()))
                : new RackGroups.Direct();
    }

    /// Takes the heartbeats that an aggregator brought.
    ///
    /// @return their answers, to be given once the lead is proved
    Bundle carried(Bundle heartbeats) {
        if (heartbeats.getItemsCount() > RackGroups.MOST_NODES) {
            throw new IllegalArgumentException(
                    "heartbeats: expected at most %d, found %d"
                            .formatted(RackGroups.MOST_NODES, heartbeats.getItemsCount()));
        }
        Bundle.Builder answers = Bundle.newBuilder().setNumber(heartbeats.getNumber());
        for (Sealed one : heartbeats.getItemsList()) {
            AgentSession session = sessions.get(one.getNodeId());
            Optional<Sealed> answer = session == null ? Optional.empty() : session.carried(one);
            answer.ifPresent(_ -> carriedHeartbeats.increment());
            answers.addItems(answer.orElse(Sealed.getDefaultInstance()));
        }
        return answers.build();
    }

    /// {@return numbers of the nodes that are aggregators now}
    public List<Integer> aggregators() {
        return racks.aggregators();
    }

    /// {@return how many heartbeats aggregators have brought that counted}
    public long carriedHeartbeats() {
        return carriedHeartbeats.sum();
    }

    /// Shows how nodes are heard, and who was not let in.
    public void register(PrometheusRegistry registry) {
        refusals.register(registry);
        GaugeWithCallback.builder()
                .name("stoker_aggregators")
                .help("Nodes that carry the heartbeats of their neighbours")
                .callback(callback -> callback.call(aggregators().size()))
                .register(registry);
        CounterWithCallback.builder()
                .name("stoker_heartbeats_total")
                .help("Heartbeats of nodes, by the way they came")
                .labelNames("way")
                .callback(callback -> {
                    callback.call(directHeartbeats.sum(), "direct");
                    callback.call(carriedHeartbeats(), "aggregator");
                })
                .register(registry);
    }

    void opened(int nodeId, AgentSession session) {
        @Nullable AgentSession old = sessions.put(nodeId, session);
        reconnects.opened(nodeId);
        if (old != null && old != session) {
            racks.gone(nodeId);
            old.end("replaced", "the node registered again on another stream");
        }
    }

    void closed(int nodeId, AgentSession session) {
        if (reconnects.close(nodeId, session)) {
            checkpoints.gone(nodeId);
            shell.tell(new Input.WorkersSilent(nodeId, List.of()));
            shell.tell(new Input.WorkersIdle(nodeId, List.of()));
            racks.gone(nodeId);
        }
    }

    /// {@return what nodes show each other to read checkpoints}
    String peerSecret() {
        return checkpoints.secret();
    }

    void kept(CheckpointCopies.Shelf shelf, List<KeptCheckpoint> kept, List<Long> ended) {
        checkpoints.kept(shelf, kept, ended);
    }

    @Override
    public CompletableFuture<Controller.LogPiece> piece(
            int nodeId, long jobId, long epoch, int rank, long offset, int mostBytes) {
        return logs.piece(nodeId, jobId, epoch, rank, offset, mostBytes);
    }

    @Override
    public CompletableFuture<WorkerLines> lines(WorkerLines.Question question) {
        return logs.lines(question);
    }

    void answered(LogChunk piece) {
        logs.answered(piece);
    }

    void answered(LogLines lines) {
        if (lines.getGrownJobId() != 0) {
            shell.views().waiters().wake(Waiters.Change.OUTPUT, lines.getGrownJobId());
        } else {
            logs.answered(lines);
        }
    }

    /// Answers what a batch script on this node asks, on a thread of its own: it may wait for the
    /// journal.
    ///
    /// @param fromNode negative for an agent that has not registered: nobody's script is there
    void asked(int fromNode, AgentSession session, SlurmAsk ask) {
        Optional<JobImage> job = shell.views().job(ask.getJobId());
        boolean there =
                fromNode >= 0
                        && job.stream()
                                .flatMap(one -> one.attempts().stream())
                                .filter(one -> one.epoch() == ask.getEpoch())
                                .anyMatch(one -> nodeOf(one, ask.getRank()) == fromNode);
        if (!there) {
            return;
        }
        Thread.startVirtualThread(() ->
                openAsks.serve(ask, () -> SlurmAsks.answer(scripts, secrets, job.get(), ask))
                        .ifPresent(answer ->
                                session.send(ToAgent.newBuilder().setSlurmAnswer(answer).build())));
    }

    /// Passes on what the agent of one worker tells the agent of another one of the same gang. What
    /// cannot be passed on is dropped: agents repeat themselves.
    void passOn(int fromNode, GangWord word) {
        Optional<AttemptImage> attempt =
                shell.views().job(word.getJobId()).stream()
                        .flatMap(job -> job.attempts().stream())
                        .filter(one -> one.epoch() == word.getEpoch())
                        .findFirst();
        if (fromNode < 0
                || attempt.isEmpty()
                || nodeOf(attempt.get(), word.getFromRank()) != fromNode) {
            return;
        }
        AgentSession session = sessions.get(nodeOf(attempt.get(), word.getToRank()));
        if (session != null) {
            session.send(ToAgent.newBuilder().setGangWord(word).build());
        }
    }

    @Override
    public boolean tell(long jobId, JobSignals.Notice notice) {
        List<AttemptImage> attempts =
                shell.views().job(jobId).map(JobImage::attempts).orElse(List.of());
        if (attempts.isEmpty()) {
            return false;
        }
        AttemptImage attempt = attempts.getLast();
        GangWord.Builder word = GangWord.newBuilder().setJobId(jobId).setEpoch(attempt.epoch());
        switch (notice) {
            case JobSignals.Requeue() -> word.setRequeues(true);
            case JobSignals.Signal(int number, JobSignals.Target target, int step) ->
                    word.setStep(step)
                            .setSignal(
                                    StepSignal.newBuilder()
                                            .setNumber(number)
                                            .setTarget(StepSignal.Target.valueOf(target.name())));
        }
        boolean all = true;
        for (int rank = 0; rank < attempt.workers().size(); rank++) {
            AgentSession session = reconnects.await(nodeOf(attempt, rank));
            if (session == null) {
                all = false;
            } else {
                session.send(ToAgent.newBuilder().setGangWord(word.setToRank(rank)).build());
            }
        }
        return all;
    }

    /// {@return the node that a rank holds a place on, -1 for none}
    private static int nodeOf(AttemptImage attempt, int rank) {
        boolean there = rank >= 0 && rank < attempt.workers().size();
        return there && attempt.workers().get(rank).holding()
                ? attempt.workers().get(rank).allocation().nodeId()
                : -1;
    }

    @Override
    public boolean owns(int nodeId) {
        return sessions.containsKey(nodeId);
    }

    @Override
    public void carryOut(Order order) {
        if (order instanceof Order.StartWorker start) {
            checkpoints.start(start);
            return;
        }
        AgentSession session = sessions.get(order.nodeId());
        if (session != null) {
            session.order(order, List.of());
        }
    }

    @Override
    public void close() {
        checkpoints.close();
        sessions.values()
                .forEach(session -> session.end("closing", "the controller is shutting down"));
    }

    private boolean suspended(int nodeId) {
        return shell.views().knownNode(nodeId).filter(SuspendedNode::is).isPresent();
    }

    /// Lets orders carry users' secrets. Call it before agents connect.
    public void deliverSecrets(EncryptionKeys keys) {
        secrets = new SecretDelivery(shell.viewStore(), keys);
    }

    UnaryOperator<JobSpec> secrets() {
        return secrets;
    }
}
