package io.stoker.server.agents;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.access.UserId;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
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
import io.stoker.server.view.Views;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Orders as agents read them, but for the lists of a gang, which [OrderQueue] adds.
final class OrderWire {

    private OrderWire() {}

    /// @param resume the parts of the checkpoint that a worker which is started goes on from
    static ToAgent.Builder encode(
            Order order,
            List<CheckpointPlaces> resume,
            Views views,
            UnaryOperator<JobSpec> secrets) {
        ToAgent.Builder out = ToAgent.newBuilder();
        switch (order) {
            case Order.StartWorker o -> out.setStart(start(o, views, secrets).addAllResume(resume));
            case Order.WarmSpare o when o.wanted() ->
                    out.setWarmSpare(start(o.start(), views, secrets));
            case Order.WarmSpare o ->
                    out.setEndSpare(
                            start(
                                    o.start(),
                                    o.start().spec().withPrivateVariables(PrivateVariables.NONE)));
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
                                    .setMasterAddress(o.gang().masterAddress())
                                    .setMasterPort(o.gang().masterPort())
                                    .setMembership(membership(o.gang().membership())));
            case Order.AskToSave o ->
                    out.setAskToSave(
                            AskToSave.newBuilder()
                                    .setJobId(o.jobId())
                                    .setEpoch(o.epoch())
                                    .setRank(o.rank())
                                    .setWhy(
                                            CheckpointCodec.encode(
                                                    o.why() == SaveReason.PRECAUTION
                                                            ? SaveReason.REQUEST
                                                            : o.why()))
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
        return out;
    }

    private static StartWorker.Builder start(
            Order.StartWorker o, Views views, UnaryOperator<JobSpec> secrets) {
        AccessBook access = views.access();
        JobSpec job =
                AccessBook.withEngineKey(
                        o.withSpec(secrets.apply(o.spec())),
                        access.signingKey(),
                        views.featureLevel());
        if (views.resource(IssuerUser.KIND, job.user(), IssuerUser.class)
                .filter(IssuerUser::unconfirmed)
                .isPresent()) {
            var labels = new TreeMap<>(job.labels());
            labels.put(IssuerUser.UNCONFIRMED, "true");
            job = job.withLabels(labels);
        }
        StartWorker.Builder start =
                start(o, views.policy().privateShm() ? withPrivateShm(job) : job);
        access.jobToken(o.jobId(), o.epoch()).ifPresent(start::setApiToken);
        views.resource(UserId.KIND, job.user(), UserId.class)
                .ifPresent(one -> start.setUserId(one.id()));
        views.node(o.nodeId())
                .ifPresent(node ->
                        start.getLocationBuilder()
                                .setBlock(node.spec().block())
                                .setRack(node.spec().rack()));
        return start;
    }

    private static JobSpec withPrivateShm(JobSpec job) {
        var variables = new TreeMap<>(job.environment());
        variables.putIfAbsent(PolicySpec.PRIVATE_SHM_VARIABLE, "true");
        return job.withEnvironment(variables);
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
                .setMasterAddress(o.gang().masterAddress())
                .setMasterPort(o.gang().masterPort())
                .setMembership(membership(o.gang().membership()))
                .setRecovery(
                        Recovery.newBuilder()
                                .setPath(o.recovery().path())
                                .setNode(o.recovery().node())
                                .setStep(o.recovery().step())
                                .setSaveMillis(o.recovery().saveMillis())
                                .setFailureMillis(o.recovery().failureMillis())
                                .setSubmittedAt(o.recovery().submittedAt())
                                .setDiscardedEpoch(o.recovery().discardedEpoch())
                                .setRun(o.recovery().result().run())
                                .setHasEarlierFiles(o.recovery().result().hasEarlierFiles())
                                .addAllEmptyInputs(o.recovery().result().emptyInputs()));
    }

    private static GangMembership.Builder membership(Membership m) {
        return GangMembership.newBuilder()
                .addAllAddresses(m.addresses().stream().map(OrderWire::address).toList())
                .setGeneration(m.generation())
                .setWidth(m.width())
                .setMinWorkers(m.minWorkers())
                .setGroup(m.group())
                .setFinishing(m.finishing());
    }

    private static GangMembership.Address address(Membership.Address one) {
        return GangMembership.Address.newBuilder()
                .setRole(one.role())
                .setName(one.name())
                .setRank(one.rank())
                .setHost(one.host())
                .setPort(one.port())
                .build();
    }
}
