package io.stoker.server.agents;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.Membership;
import io.stoker.model.Order;
import io.stoker.model.route.EngineKey;
import io.stoker.protocol.CheckpointCodec;
import io.stoker.protocol.WitnessContact;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.proto.AskToSave;
import io.stoker.protocol.proto.CheckpointPlaces;
import io.stoker.protocol.proto.GangMembership;
import io.stoker.protocol.proto.Recovery;
import io.stoker.protocol.proto.StartWorker;
import io.stoker.protocol.proto.StopWorker;
import io.stoker.protocol.proto.TellGang;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.protocol.proto.Witness;
import io.stoker.server.view.AccessBook;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Orders as agents read them.
final class OrderWire {

    private OrderWire() {}

    /// @param resume the parts of the checkpoint that a worker which is started goes on from
    /// @param access signs the token by which such a worker reaches the API
    static ToAgent encode(
            Order order,
            List<CheckpointPlaces> resume,
            AccessBook access,
            UnaryOperator<JobSpec> secrets) {
        ToAgent.Builder out = ToAgent.newBuilder();
        switch (order) {
            case Order.StartWorker o -> {
                StartWorker.Builder start =
                        start(o, secrets.apply(withEngineKey(o, access))).addAllResume(resume);
                access.jobToken(o.jobId(), o.epoch()).ifPresent(start::setApiToken);
                out.setStart(start);
            }
            case Order.AssignWitnesses o ->
                    out.getAssignWitnessesBuilder()
                            .setVersion(o.version())
                            .setContact(o.contact())
                            .addAllCurrent(witnesses(o.current(), o.nodeId()))
                            .addAllProposed(witnesses(o.proposed(), o.nodeId()));
            case Order.SetStopTime o ->
                    out.getSetStopTimeBuilder()
                            .setJobId(o.jobId())
                            .setEpoch(o.epoch())
                            .setRank(o.rank())
                            .setLeftMillis(o.leftMillis())
                            .setDeadline(o.cause() == Cause.DEADLINE);
            case Order.PullImage o -> out.setPullImage(o.image());
            case Order.QueryWitness o ->
                    out.getQueryWitnessBuilder()
                            .setSubject(o.subject())
                            .setAskedAt(o.askedAt())
                            .setRevoke(o.revoke());
            case Order.TellGang o ->
                    out.setTellGang(
                            TellGang.newBuilder()
                                    .setJobId(o.jobId())
                                    .setEpoch(o.epoch())
                                    .setRank(o.rank())
                                    .addAllGangNodes(o.gang().nodes())
                                    .setMasterAddress(o.gang().masterAddress())
                                    .setMasterPort(o.gang().masterPort())
                                    .addAllGangRanks(o.gang().ranks())
                                    .setMembership(membership(o.gang().membership())));
            case Order.AskToSave o ->
                    out.setAskToSave(
                            AskToSave.newBuilder()
                                    .setJobId(o.jobId())
                                    .setEpoch(o.epoch())
                                    .setRank(o.rank())
                                    .setWhy(CheckpointCodec.encode(o.why()))
                                    .setLeftMillis(o.leftMillis()));
            case Order.StopWorker o ->
                    out.setStop(
                            StopWorker.newBuilder()
                                    .setJobId(o.jobId())
                                    .setEpoch(o.epoch())
                                    .setRank(o.rank())
                                    .setCause(o.cause().name())
                                    .setGraceMillis(o.graceMillis()));
        }
        return out.build();
    }

    private static JobSpec withEngineKey(Order.StartWorker order, AccessBook access) {
        JobSpec job = order.spec();
        return EngineKey.variable(job.labels())
                .map(name -> {
                    var variables = new TreeMap<>(job.environment());
                    variables.remove(JobSpec.SECRET + name);
                    // The node refuses an empty key.
                    variables.put(name, access.engineKey(order.jobId(), order.epoch()).orElse(""));
                    return job.withEnvironment(variables);
                })
                .orElse(job);
    }

    /// A node never sees a witness's own key.
    private static List<Witness> witnesses(List<Order.Witness> witnesses, int nodeId) {
        return witnesses.stream()
                .map(one ->
                        WitnessContact.encode(one).toBuilder()
                                .setContact(
                                        WitnessContact.parse(one.contact())
                                                .map(own -> own.forNode(nodeId).text())
                                                .orElse(""))
                                .build())
                .toList();
    }

    private static StartWorker.Builder start(Order.StartWorker o, JobSpec spec) {
        return StartWorker.newBuilder()
                .setJobId(o.jobId())
                .setAttempt(o.attempt())
                .setEpoch(o.epoch())
                .setAllocation(WordsCodec.encode(o.allocation()))
                .setSpec(WordsCodec.encode(spec))
                .addAllGangNodes(o.gang().nodes())
                .setMasterAddress(o.gang().masterAddress())
                .setMasterPort(o.gang().masterPort())
                .addAllGangRanks(o.gang().ranks())
                .setMembership(membership(o.gang().membership()))
                .setRecovery(
                        Recovery.newBuilder()
                                .setPath(o.recovery().path())
                                .setNode(o.recovery().node())
                                .setStep(o.recovery().step())
                                .setSaveMillis(o.recovery().saveMillis())
                                .setFailureMillis(o.recovery().failureMillis()));
    }

    private static GangMembership.Builder membership(Membership m) {
        GangMembership.Builder out =
                GangMembership.newBuilder()
                        .setGeneration(m.generation())
                        .setWidth(m.width())
                        .setMinWorkers(m.minWorkers())
                        .setGroup(m.group())
                        .setFinishing(m.finishing());
        for (Membership.Peer peer : m.peers()) {
            out.addPeersBuilder()
                    .setMember(peer.member())
                    .setRank(peer.rank())
                    .setAddress(peer.address())
                    .setPort(peer.port())
                    .setReplaces(peer.replaces());
        }
        return out;
    }
}
