package io.stoker.server.agents;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.replica.AgentProtocol;
import io.stoker.control.replica.Lineage;
import io.stoker.model.command.Rejection;
import io.stoker.model.feature.Capability;
import io.stoker.model.health.FaultReport;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.health.WorkerWait;
import io.stoker.model.image.NodeImage;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.RunningWorker;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.Seal;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.WorkerWaitCodec;
import io.stoker.protocol.health.NodeCheckCodec;
import io.stoker.protocol.proto.AcceptWitnesses;
import io.stoker.protocol.proto.Bundle;
import io.stoker.protocol.proto.CheckpointPlaces;
import io.stoker.protocol.proto.CheckpointsKept;
import io.stoker.protocol.proto.EndedJobs;
import io.stoker.protocol.proto.FaultSeen;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.HeartbeatSeen;
import io.stoker.protocol.proto.ImagePulled;
import io.stoker.protocol.proto.JobFolders;
import io.stoker.protocol.proto.PlannedStop;
import io.stoker.protocol.proto.Refused;
import io.stoker.protocol.proto.Register;
import io.stoker.protocol.proto.Registered;
import io.stoker.protocol.proto.ReportSeen;
import io.stoker.protocol.proto.Sealed;
import io.stoker.protocol.proto.StopStrays;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.protocol.proto.WitnessAnswer;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.trust.Peer;
import io.stoker.server.view.CheckpointCopies;
import io.stoker.trust.Holder;
import io.stoker.trust.Refusal;
import io.stoker.trust.Trust;
import io.stoker.trust.UntrustedException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One agent's stream. gRPC calls it from one thread at a time; sending is locked, because orders
/// and answers come from the brain's thread. Heartbeats also come on an aggregator's thread.
final class AgentSession implements StreamObserver<FromAgent> {

    private static final Logger LOG = LoggerFactory.getLogger(AgentSession.class);

    private final AgentsEndpoint endpoint;
    private final LiveShell shell;
    private final AgentProtocol protocol;
    private final NodeNews news;
    private final NodePresence presence;
    private final NodeUse use;
    private final OrderQueue orders;
    private final NodeTestWire tests;
    private final WorkerReports reports;
    private final OutboundStream stream;
    private final long heartbeatMillis;
    private final Optional<Peer> peer = Peer.current();

    private final AtomicLong newestHeartbeat = new AtomicLong();
    private volatile Optional<Seal> seal = Optional.empty();

    private final AccessNews access = new AccessNews();
    private volatile boolean pullsImages;
    private volatile String who = "a node that has not registered";
    private volatile boolean outdated;

    private volatile List<String> toldControllers = List.of();

    AgentSession(
            AgentsEndpoint endpoint,
            LiveShell shell,
            StreamObserver<ToAgent> toAgent,
            long heartbeatMillis) {
        this.endpoint = endpoint;
        this.shell = shell;
        this.protocol = new AgentProtocol(new ShellController(shell), new Outbound());
        this.reports = new WorkerReports(shell, protocol, peer);
        this.presence = new NodePresence(heartbeatMillis);
        this.news = new NodeNews(shell);
        this.use = new NodeUse(shell, heartbeatMillis);
        this.tests = new NodeTestWire(shell);
        this.stream = new OutboundStream(toAgent);
        this.heartbeatMillis = heartbeatMillis;
        this.orders = endpoint.orderQueue(new Outbound());
        if (toAgent instanceof ServerCallStreamObserver<?> call) {
            call.setOnReadyHandler(orders::resume);
        }
    }

    @Override
    public void onNext(FromAgent message) {
        if (peer.isPresent() && !believed(peer.get())) {
            return;
        }
        try {
            switch (message.getMessageCase()) {
                case REGISTER -> register(message.getRegister());
                case HEARTBEAT -> heartbeat(message.getHeartbeat());
                case HEARTBEATS -> bundle(message.getHeartbeats());
                case STARTED -> reports.started(message.getStarted());
                case EXITED -> reports.exited(message.getExited());
                case CHECKPOINT -> reports.checkpoint(message.getCheckpoint());
                case FAULT -> fault(message.getFault());
                case ACCEPT_WITNESSES -> acceptWitnesses(message.getAcceptWitnesses());
                case WITNESS_ANSWER -> {
                    WitnessAnswer m = message.getWitnessAnswer();
                    protocol.witnessAnswered(m.getSubject(), m.getAskedAt(), m.getLeftMillis());
                }
                case IMAGE_PULLED -> pulled(message.getImagePulled());
                case JOINED -> news.joined(protocol.nodeId(), message.getJoined());
                case NODE_TEST_ENDED -> tests.ended(protocol.nodeId(), message.getNodeTestEnded());
                case PLANNED_STOP -> protocol.plannedStop();
                case LOG -> endpoint.answered(message.getLog());
                case LINES -> endpoint.answered(message.getLines());
                case GANG_WORD -> endpoint.passOn(protocol.nodeId(), message.getGangWord());
                case CHECKPOINTS_KEPT -> kept(message.getCheckpointsKept());
                case JOB_FOLDERS -> folders(message.getJobFolders());
                case WROTE_FILES -> reports.wroteFiles(message.getWroteFiles());
                case SLURM_ASK -> endpoint.asked(protocol.nodeId(), this, message.getSlurmAsk());
                case MESSAGE_NOT_SET ->
                        end("empty_message", "a message of a kind this controller does not know");
            }
        } catch (MalformedException | IllegalArgumentException misuse) {
            LOG.warn("{}: {}", who, misuse.getMessage());
            end("malformed", String.valueOf(misuse.getMessage()));
        }
    }

    private void register(Register message) throws MalformedException {
        NodeLimits.require(message);
        NodeSpec offered = WordsCodec.decode(message.getNode());
        NodeSpec spec =
                endpoint.accounts.mark(
                        Capability.withAgent(offered, message.getFeatureLevel()),
                        message.getOnlyAccount());
        who = "node " + spec.name();
        if (peer.isPresent() && !isFor(peer.get(), spec.name())) {
            end("wrong_name", peer.get().refuseToBe(Holder.node(spec.name())));
            return;
        }
        try {
            Registrations.requireClock(spec.name(), message, shell.now());
            endpoint.requireFree(spec.name(), message.getIncarnation());
            if (!isOriginal(spec.name(), message)) {
                end(NodePresence.UNDECIDED, "another stream of this node is still open");
                return;
            }
        } catch (UntrustedException refused) {
            endpoint.refused(refused);
            end(refused.refusal().word(), String.valueOf(refused.getMessage()));
            return;
        }

        outdated = OutdatedAgents.is(message);
        if (outdated && !endpoint.outdated.admit(spec.name(), message, this::end)) {
            return;
        }
        presence.registers(message, monotonicMillis());
        pullsImages = message.getPullsImages();
        protocol.register(Registrations.decode(spec, message, endpoint));
    }

    /// {@return false while it cannot be told from a copy}
    private boolean isOriginal(String name, Register message) throws UntrustedException {
        NodePresence.Verdict verdict =
                message.getIsCopy()
                        ? NodePresence.Verdict.COPY
                        : endpoint.session(name)
                                .filter(other -> other != this)
                                .map(other -> other.presence.judge(message, monotonicMillis()))
                                .orElse(NodePresence.Verdict.SAME_NODE);
        if (verdict == NodePresence.Verdict.COPY) {
            throw NodePresence.refusal(name);
        }
        return verdict == NodePresence.Verdict.SAME_NODE;
    }

    private static long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /// Sends the agent away.
    ///
    /// @param leader where it is taken, empty when nobody knows
    void notLeader(String leader) {
        protocol.redirect(leader);
    }

    private void pulled(ImagePulled m) {
        NodeLimits.require(m);
        shell.tell(new Input.ImagePulled(protocol.nodeId(), m.getImage(), m.getFailed()));
    }

    private void acceptWitnesses(AcceptWitnesses m) {
        NodeLimits.require(m, protocol.nodeId());
        protocol.acceptWitnesses(m.getReplaces(), m.getContact(), m.getWitnessesList());
    }

    /// Encodes what the protocol has decided.
    private final class Outbound implements AgentProtocol.Agent, OrderQueue.Sink {
        @Override
        public boolean isReady() {
            return stream.isReady();
        }

        @Override
        public void write(ToAgent message) {
            stream.send(message, message.getTerm());
        }

        @Override
        public boolean registered(
                int id, NodeSpec spec, Lineage.Verdict own, Lineage.Verdict outputs) {
            if (own.diverged()) {
                LOG.warn(
                        "node {} comes from another cluster or a newer journal; it moves its files"
                                + " of jobs from {} on into the folder set-aside",
                        spec.name(),
                        own.fork().jobId());
            }
            ByteString key = Seal.newKey();
            seal = Optional.of(new Seal(id, key));
            toldControllers = endpoint.controllers();
            send(
                    ToAgent.newBuilder()
                            .setRegistered(
                                    Registered.newBuilder()
                                            .setNodeId(id)
                                            .setLeaseMillis(spec.leaseMillis())
                                            .setHeartbeatMillis(heartbeatMillis)
                                            .setPeerSecret(endpoint.peerSecret())
                                            .setCluster(endpoint.cluster())
                                            .setSealKey(key)
                                            .setJobUser(endpoint.accounts.jobUser())
                                            .setOwner(endpoint.accounts.owner())
                                            .setFiles(Registrations.encode(own))
                                            .setOutputs(Registrations.encode(outputs))
                                            .setFeatureLevel(FeatureLevel.NEWEST)
                                            .addAllControllers(toldControllers))
                            .build());
            tellAccess();
            endpoint.opened(id, AgentSession.this);
            shell.tell(new Input.PullsImages(id, pullsImages));
            if (stream.hasEnded()) {
                forget(); // Its agent went while it was being registered.
                return false;
            }
            shell.viewStore().heard(id, shell.now());
            LOG.info(
                    "node {} registered as number {} with {} GPUs",
                    spec.name(),
                    id,
                    spec.gpus().size());
            return true;
        }

        @Override
        public void stopStrays(List<RunningWorker> strays, boolean newTimeline) {
            var stop = StopStrays.newBuilder().setCluster(endpoint.cluster());
            strays.forEach(one -> stop.addWorkers(WordsCodec.encode(one)));
            ToAgent message =
                    ToAgent.newBuilder().setStopStrays(stop.setNewTimeline(newTimeline)).build();
            if (newTimeline) {
                endpoint.proof().then(() -> send(message));
            } else {
                send(message);
            }
        }

        @Override
        public void reportSeen(long number, Outcome outcome) {
            if (outcome instanceof Outcome.Refused(Rejection.StaleEpoch stale)) {
                endpoint.refused(
                        new UntrustedException(
                                Refusal.OLD_EPOCH,
                                "a report of node %d: %s"
                                        .formatted(protocol.nodeId(), stale.message())));
            }
            send(
                    ToAgent.newBuilder()
                            .setReportSeen(ReportSeen.newBuilder().setReport(number))
                            .build());
        }

        @Override
        public void plannedStopSeen() {
            send(ToAgent.newBuilder().setPlannedStopSeen(PlannedStop.getDefaultInstance()).build());
        }

        @Override
        public void refuse(String code, String message, String leader) {
            AgentSession.this.refuse(
                    Refused.newBuilder().setCode(code).setMessage(message).setLeader(leader));
        }
    }

    /// The node's lease hangs on the answer: only a leader that has not been replaced may give it.
    private void heartbeat(Heartbeat message) {
        newestHeartbeat.accumulateAndGet(message.getSequence(), Math::max);
        endpoint.countDirect();
        hear(message).ifPresent(seen -> endpoint.proof().then(() -> send(withControllers(seen))));
    }

    /// Takes a heartbeat of this node that an aggregator brought. Each counts once: who repeats an
    /// old one keeps no dead node alive.
    ///
    /// @return the answer, to be given once the lead is proved; empty when it does not count
    Optional<Sealed> carried(Sealed sealed) {
        if (seal.isEmpty() || (peer.isPresent() && !believed(peer.get()))) {
            return Optional.empty();
        }
        Optional<Heartbeat> said = seal.get().open(Seal.From.NODE, sealed, Heartbeat.parser());
        if (said.isEmpty()) {
            endpoint.refused(
                    new UntrustedException(
                            Refusal.BAD_SEAL,
                            "an aggregator brought a heartbeat of node %d without its present seal"
                                    .formatted(protocol.nodeId())));
            return Optional.empty();
        }
        long sequence = said.get().getSequence();
        if (newestHeartbeat.getAndAccumulate(sequence, Math::max) >= sequence) {
            return Optional.empty();
        }
        // It may be lost on the way, so only an answer on the stream counts as having told of them.
        List<String> controllers = endpoint.controllers();
        List<String> changed = controllers.equals(toldControllers) ? List.of() : controllers;
        try {
            return hear(said.get())
                    .map(seen ->
                            ToAgent.newBuilder().setHeartbeatSeen(seen.addAllControllers(changed)))
                    .map(answer ->
                            seal.get()
                                    .close(Seal.From.LEADER, answer.setTerm(shell.term()).build()));
        } catch (IllegalArgumentException misuse) {
            end("malformed", String.valueOf(misuse.getMessage()));
            return Optional.empty();
        }
    }

    private void bundle(Bundle heartbeats) {
        if (protocol.nodeId() != AgentProtocol.NOT_REGISTERED) {
            ToAgent answer =
                    ToAgent.newBuilder().setHeartbeatsSeen(endpoint.carried(heartbeats)).build();
            endpoint.proof().then(() -> send(answer));
        }
    }

    private Optional<HeartbeatSeen.Builder> hear(Heartbeat message) {
        Optional<NodeImage> node = protocol.heartbeat();
        if (node.isEmpty()) {
            return Optional.empty();
        }
        if (outdated && !node.get().drained()) {
            end("register_again", OutdatedAgents.REMEDY);
            return Optional.empty();
        }
        int id = node.get().id();
        presence.heard(monotonicMillis());
        tellAccess();
        shell.viewStore().heard(id, shell.now());
        news.hear(id, message);
        List<WorkerWait> waits =
                message.hasSlow() ? WorkerWaitCodec.decode(message.getSlow()) : List.of();
        shell.viewStore().waits().report(node.get(), waits);
        if (message.hasSlow()) {
            protocol.waiting(waits);
        }
        if (message.hasVerdict()) {
            NodeCheck check =
                    NodeCheckCodec.decode(message.getVerdict(), node.get().spec().gpus().size());
            shell.viewStore().drains().checked(id, check);
            protocol.checked(shell.now(), check);
        }
        HeartbeatSeen.Builder seen = HeartbeatSeen.newBuilder().setSequence(message.getSequence());
        tests.describe(node.get(), seen);
        use.hear(id, message, seen);
        return Optional.of(
                switch (endpoint.duty(node.get(), message)) {
                    case RackGroups.Direct() -> seen;
                    case RackGroups.Aggregate() -> seen.setAggregate(true);
                    case RackGroups.Through(String aggregator) -> seen.setAggregator(aggregator);
                });
    }

    /// Controllers that came or went since the agent was told of them last are named too: it must
    /// know whom to ask when this one is gone.
    private ToAgent withControllers(HeartbeatSeen.Builder seen) {
        List<String> controllers = endpoint.controllers();
        if (!controllers.equals(toldControllers)) {
            toldControllers = controllers;
            seen.addAllControllers(controllers);
        }
        return ToAgent.newBuilder().setHeartbeatSeen(seen).build();
    }

    /// {@return whether an agent may speak for a node: that of its certificate. An agent in the
    /// process of a controller shows the controller's, and its node has the same name}
    static boolean isFor(Peer agent, String node) {
        return agent.holder().name().equals(node);
    }

    /// A stream may last longer than its agent's certificate counts.
    private boolean believed(Peer agent) {
        try {
            agent.require(Instant.ofEpochMilli(shell.now()));
        } catch (UntrustedException over) {
            end("not_trusted", String.valueOf(over.getMessage()));
            return false;
        }
        return true;
    }

    /// Tells the agent of changed addresses, authorities and revocations.
    void tellAccess() {
        Optional<Trust> trust = peer.map(agent -> agent.credentials().trust());
        if (access.isNew(trust) && !trust.orElseThrow().issued(peer.orElseThrow().chain())) {
            end("not_trusted", "the authority of this node's certificate was retired");
            return;
        }
        access.tell(trust, endpoint.apis(), this::send);
    }

    private void kept(CheckpointsKept m) {
        Optional<NodeImage> node = shell.views().node(protocol.nodeId());
        if (node.isPresent()) {
            NodeSpec spec = node.get().spec();
            endpoint.kept(
                    new CheckpointCopies.Shelf(
                            protocol.nodeId(),
                            spec.name(),
                            spec.rack(),
                            m.getEndpoint(),
                            m.getTraffic()),
                    m.getKeptList(),
                    m.getEndedIdsList());
        }
    }

    private void folders(JobFolders listed) {
        if (protocol.nodeId() != AgentProtocol.NOT_REGISTERED && shell.views().ready()) {
            if (listed.hasResults()) {
                endpoint.listed(protocol.nodeId(), listed.getResults().getJobIdsList());
            }
            var ended =
                    EndedJobs.newBuilder()
                            .addAllJobs(Unneeded.among(listed.getJobIdsList(), shell.views()));
            send(
                    ToAgent.newBuilder()
                            .setEndedJobs(ended.setNowMillis(System.currentTimeMillis()))
                            .build());
        }
    }

    private void fault(FaultSeen m) throws MalformedException {
        var report =
                new FaultReport(
                        WordsCodec.faultKind(m.getKind()),
                        m.getGpu(),
                        m.getInjected(),
                        NodeLimits.brief(m.getMessage()));
        DrainSource source = NodeCheckCodec.source(m.getSource());
        protocol.fault(m.getReport(), report, source);
    }

    /// @param resume the parts of the checkpoint that a worker which is started goes on from
    void order(Order order, List<CheckpointPlaces> resume) {
        protocol.ordered(order);
        long term = shell.term(); // An order that waits must not get a later leader's.
        orders.add(
                order,
                () ->
                        OrderWire.encode(order, resume, shell.views(), endpoint.secrets())
                                .setTerm(term));
    }

    void send(ToAgent message) {
        stream.send(message, shell.term());
    }

    void end(String code, String message) {
        refuse(Refused.newBuilder().setCode(code).setMessage(message));
    }

    private void refuse(Refused.Builder refused) {
        send(ToAgent.newBuilder().setRefused(refused).build());
        stream.complete(who);
        forget();
    }

    @Override
    public void onError(Throwable failure) {
        LOG.info("{}: its agent's stream broke: {}", who, failure.getMessage());
        stream.broken();
        forget();
    }

    @Override
    public void onCompleted() {
        end("closed", "the agent closed its stream");
    }

    private void forget() {
        if (protocol.nodeId() != AgentProtocol.NOT_REGISTERED) {
            endpoint.closed(protocol.nodeId(), this);
        }
    }
}
