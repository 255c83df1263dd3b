package io.stoker.protocol;

import com.google.protobuf.ByteString;
import io.stoker.model.Admission;
import io.stoker.model.Cause;
import io.stoker.model.ExitCodes;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.RetryRules;
import io.stoker.model.StopRules;
import io.stoker.model.TimeRules;
import io.stoker.model.WaitFor;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.health.FaultKind;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.worker.RunningWorker;
import io.stoker.protocol.proto.Builtin;
import io.stoker.protocol.proto.EncryptedVariable;
import io.stoker.protocol.proto.Exec;
import io.stoker.protocol.proto.Gpu;
import io.stoker.protocol.proto.Node;
import io.stoker.protocol.proto.Pair;
import io.stoker.protocol.proto.Script;
import io.stoker.protocol.search.SearchCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The model's nouns as messages, both ways. Maps become pairs in name order.
public final class WordsCodec {

    private WordsCodec() {}

    /// {@return the job as a message}
    public static io.stoker.protocol.proto.JobSpec encode(JobSpec spec) {
        var message =
                io.stoker.protocol.proto.JobSpec.newBuilder()
                        .setName(spec.name())
                        .setKind(encode(spec.kind()))
                        .setRealm(encode(spec.realm()))
                        .setQueue(spec.queue())
                        .setUser(spec.user())
                        .setPriority(spec.priority())
                        .setWorkers(spec.workers())
                        .setWorker(encode(spec.worker()))
                        .setWorkload(encode(spec.workload()))
                        .setTime(encode(spec.time()))
                        .setRetries(encode(spec.retries()))
                        .setStop(encode(spec.stop()))
                        .setHeld(spec.held());
        for (Map.Entry<String, String> entry : spec.environment().entrySet()) {
            message.addEnvironment(pair(entry));
        }
        for (Map.Entry<String, String> entry : spec.labels().entrySet()) {
            message.addLabels(pair(entry));
        }
        for (Map.Entry<String, String> entry : spec.privateVariables().encrypted().entrySet()) {
            message.addPrivateVariables(
                    EncryptedVariable.newBuilder()
                            .setName(entry.getKey())
                            .setValue(
                                    ByteString.copyFrom(
                                            entry.getValue(), StandardCharsets.ISO_8859_1)));
        }
        spec.workingDirectory().ifPresent(message::setWorkingDirectory);
        spec.externalId().ifPresent(message::setExternalId);
        spec.reservation().ifPresent(message::setReservation);
        spec.search().map(SearchCodec::encode).ifPresent(message::setSearch);
        spec.setupKey().ifPresent(files -> message.getSetupKeyBuilder().addAllFiles(files));
        RulesCodec.encode(spec, message);
        return message.build();
    }

    /// {@return the job in a message}
    public static JobSpec decode(io.stoker.protocol.proto.JobSpec message)
            throws MalformedException {
        return new JobSeries().next(message);
    }

    /// {@return the node as a message}
    public static Node encode(NodeSpec spec) {
        var message =
                Node.newBuilder()
                        .setName(spec.name())
                        .setRealm(encode(spec.realm()))
                        .setAddress(spec.address())
                        .setCpuMilli(spec.cpuMilli())
                        .setMemoryMib(spec.memoryMib())
                        .setBlock(spec.block())
                        .setRack(spec.rack())
                        .setLeaseMillis(spec.leaseMillis())
                        .setNetworkMbps(spec.networkMbps())
                        .setScratchMib(spec.scratchMib())
                        .setNamed(spec.named().toString());
        for (GpuSpec gpu : spec.gpus()) {
            message.addGpus(ResourceCodec.encode(gpu));
        }
        for (Map.Entry<String, String> entry : spec.labels().entrySet()) {
            message.addLabels(pair(entry));
        }
        return message.setRow(spec.row()).addAllIslands(spec.islands()).build();
    }

    /// {@return the node in a message}
    public static NodeSpec decode(Node message) throws MalformedException {
        try {
            List<GpuSpec> gpus = new ArrayList<>(message.getGpusCount());
            for (Gpu gpu : message.getGpusList()) {
                gpus.add(ResourceCodec.decode(gpu));
            }
            return new NodeSpec(
                    message.getName(),
                    decode(message.getRealm()),
                    message.getAddress(),
                    gpus,
                    message.getCpuMilli(),
                    message.getMemoryMib(),
                    message.getBlock(),
                    message.getRack(),
                    message.getLeaseMillis(),
                    map("node.labels", message.getLabelsList()),
                    message.getRow(),
                    message.getIslandsList(),
                    message.getNetworkMbps(),
                    message.getScratchMib(),
                    NamedResources.stored(message.getNamed()));
        } catch (IllegalArgumentException refused) {
            throw refusal("node", refused);
        }
    }

    /// {@return the allocation as a message}
    public static io.stoker.protocol.proto.Allocation encode(Allocation allocation) {
        return io.stoker.protocol.proto.Allocation.newBuilder()
                .setRank(allocation.rank())
                .setNodeId(allocation.nodeId())
                .setGpuMask(allocation.gpuMask())
                .setMilliEach(allocation.milliEach())
                .setCpuMilli(allocation.cpuMilli())
                .setMemoryMib(allocation.memoryMib())
                .setNetworkMbps(allocation.networkMbps())
                .setScratchMib(allocation.scratchMib())
                .setNamed(allocation.named().toString())
                .setMigSlices(allocation.migSlices())
                .setPowerWatts(allocation.powerWatts())
                .build();
    }

    /// {@return the allocation in a message}
    public static Allocation decode(io.stoker.protocol.proto.Allocation message) {
        return new Allocation(
                message.getRank(),
                message.getNodeId(),
                message.getGpuMask(),
                message.getMilliEach(),
                message.getCpuMilli(),
                message.getMemoryMib(),
                message.getNetworkMbps(),
                message.getScratchMib(),
                message.getMigSlices(),
                message.getPowerWatts(),
                NamedResources.stored(message.getNamed()));
    }

    /// {@return the worker as a message}
    public static io.stoker.protocol.proto.RunningWorker encode(RunningWorker worker) {
        return io.stoker.protocol.proto.RunningWorker.newBuilder()
                .setJobId(worker.jobId())
                .setEpoch(worker.epoch())
                .setRank(worker.rank())
                .build();
    }

    /// {@return the worker in a message}
    public static RunningWorker decode(io.stoker.protocol.proto.RunningWorker message) {
        return new RunningWorker(message.getJobId(), message.getEpoch(), message.getRank());
    }

    /// {@return the cause of that name, as agents report it}
    public static Cause cause(String name) throws MalformedException {
        for (Cause cause : Cause.values()) {
            if (cause.name().equals(name)) {
                return cause;
            }
        }
        throw unknown("cause", "'" + name + "'");
    }

    /// {@return the kind of fault of that name, as agents report it}
    public static FaultKind faultKind(String name) throws MalformedException {
        for (FaultKind kind : FaultKind.values()) {
            if (kind.name().equals(name)) {
                return kind;
            }
        }
        throw unknown("fault.kind", "'" + name + "'");
    }

    static void require(boolean present, String where) throws MalformedException {
        if (!present) {
            throw new MalformedException(where, "expected a value, found none");
        }
    }

    static MalformedException refusal(String where, IllegalArgumentException refused) {
        return new MalformedException(where, String.valueOf(refused.getMessage()), refused);
    }

    static MalformedException unknown(String where, Object value) {
        return new MalformedException(
                where, "expected a value that this version knows, found " + value);
    }

    static io.stoker.protocol.proto.WorkerRequest encode(WorkerRequest request) {
        return ResourceCodec.encode(request);
    }

    static WorkerRequest decode(io.stoker.protocol.proto.WorkerRequest message)
            throws MalformedException {
        return ResourceCodec.decode(message);
    }

    static io.stoker.protocol.proto.Workload encode(Workload workload) {
        var message = io.stoker.protocol.proto.Workload.newBuilder();
        switch (workload) {
            case Workload.Exec(List<String> argv) ->
                    message.setExec(Exec.newBuilder().addAllArgv(argv));
            case Workload.Script(String text, List<String> arguments) ->
                    message.setScript(Script.newBuilder().setText(text).addAllArguments(arguments));
            case Workload.Builtin(String executor, SortedMap<String, String> parameters) -> {
                var builtin = Builtin.newBuilder().setExecutor(executor);
                for (Map.Entry<String, String> entry : parameters.entrySet()) {
                    builtin.addParameters(pair(entry));
                }
                message.setBuiltin(builtin);
            }
        }
        return message.build();
    }

    static Workload decode(io.stoker.protocol.proto.Workload message) throws MalformedException {
        return switch (message.getKindCase()) {
            case EXEC -> new Workload.Exec(message.getExec().getArgvList());
            case SCRIPT ->
                    new Workload.Script(
                            message.getScript().getText(), message.getScript().getArgumentsList());
            case BUILTIN ->
                    new Workload.Builtin(
                            message.getBuiltin().getExecutor(),
                            map(
                                    "job.workload.parameters",
                                    message.getBuiltin().getParametersList()));
            case KIND_NOT_SET -> throw unknown("job.workload", "none");
        };
    }

    private static io.stoker.protocol.proto.TimeRules encode(TimeRules rules) {
        return io.stoker.protocol.proto.TimeRules.newBuilder()
                .setLimitMillis(rules.limitMillis())
                .setDeadlineAt(rules.deadlineAt())
                .setBeginAt(rules.beginAt())
                .setExpectedMillis(rules.expectedMillis())
                .setWaitFor(
                        switch (rules.waitFor()) {
                            case NONE -> io.stoker.protocol.proto.WaitFor.WAIT_FOR_NONE;
                            case CHEAP -> io.stoker.protocol.proto.WaitFor.WAIT_FOR_CHEAP;
                            case CLEAN -> io.stoker.protocol.proto.WaitFor.WAIT_FOR_CLEAN;
                        })
                .setAdmission(
                        switch (rules.admission()) {
                            case NONE -> io.stoker.protocol.proto.Admission.ADMISSION_UNSET;
                            case BEST_EFFORT ->
                                    io.stoker.protocol.proto.Admission.ADMISSION_BEST_EFFORT;
                            case PREFERRED ->
                                    io.stoker.protocol.proto.Admission.ADMISSION_PREFERRED;
                            case GUARANTEED ->
                                    io.stoker.protocol.proto.Admission.ADMISSION_GUARANTEED;
                        })
                .build();
    }

    static TimeRules decode(io.stoker.protocol.proto.TimeRules message) throws MalformedException {
        return new TimeRules(
                message.getLimitMillis(),
                message.getDeadlineAt(),
                message.getBeginAt(),
                message.getExpectedMillis(),
                switch (message.getAdmission()) {
                    case ADMISSION_UNSET -> Admission.NONE;
                    case ADMISSION_BEST_EFFORT -> Admission.BEST_EFFORT;
                    case ADMISSION_PREFERRED -> Admission.PREFERRED;
                    case ADMISSION_GUARANTEED -> Admission.GUARANTEED;
                    case UNRECOGNIZED -> throw unknown("time.admission", message.getAdmission());
                },
                switch (message.getWaitFor()) {
                    case WAIT_FOR_NONE -> WaitFor.NONE;
                    case WAIT_FOR_CHEAP -> WaitFor.CHEAP;
                    case WAIT_FOR_CLEAN -> WaitFor.CLEAN;
                    case UNRECOGNIZED ->
                            throw new MalformedException(
                                    "time.waitFor",
                                    "expected 0 to 2, found " + message.getWaitForValue());
                });
    }

    private static io.stoker.protocol.proto.RetryRules encode(RetryRules rules) {
        return io.stoker.protocol.proto.RetryRules.newBuilder()
                .setMaxRetries(rules.maxRetries())
                .setFirstBackoffMillis(rules.firstBackoffMillis())
                .setMaxBackoffMillis(rules.maxBackoffMillis())
                .addAllRequeueCodes(rules.exitCodes().requeue())
                .addAllHoldCodes(rules.exitCodes().hold())
                .addAllFailCodes(rules.exitCodes().fail())
                .build();
    }

    static RetryRules decode(io.stoker.protocol.proto.RetryRules message) {
        return new RetryRules(
                message.getMaxRetries(),
                message.getFirstBackoffMillis(),
                message.getMaxBackoffMillis(),
                new ExitCodes(
                        message.getRequeueCodesList(),
                        message.getHoldCodesList(),
                        message.getFailCodesList()));
    }

    private static io.stoker.protocol.proto.StopRules encode(StopRules rules) {
        return io.stoker.protocol.proto.StopRules.newBuilder()
                .setCheckpointSignal(rules.checkpointSignal())
                .setGraceMillis(rules.graceMillis())
                .setLeadMillis(rules.leadMillis())
                .build();
    }

    static StopRules decode(io.stoker.protocol.proto.StopRules message) {
        return new StopRules(
                message.getCheckpointSignal(), message.getGraceMillis(), message.getLeadMillis());
    }

    private static io.stoker.protocol.proto.JobKind encode(JobKind kind) {
        return switch (kind) {
            case TRAINING -> io.stoker.protocol.proto.JobKind.JOB_KIND_TRAINING;
            case BATCH -> io.stoker.protocol.proto.JobKind.JOB_KIND_BATCH;
            case SERVICE -> io.stoker.protocol.proto.JobKind.JOB_KIND_SERVICE;
        };
    }

    static JobKind decode(io.stoker.protocol.proto.JobKind kind) throws MalformedException {
        return switch (kind) {
            case JOB_KIND_TRAINING -> JobKind.TRAINING;
            case JOB_KIND_BATCH -> JobKind.BATCH;
            case JOB_KIND_SERVICE -> JobKind.SERVICE;
            case UNRECOGNIZED -> throw unknown("job.kind", kind);
        };
    }

    private static io.stoker.protocol.proto.Realm encode(Realm realm) {
        return switch (realm) {
            case REAL -> io.stoker.protocol.proto.Realm.REALM_REAL;
            case SIMULATED -> io.stoker.protocol.proto.Realm.REALM_SIMULATED;
        };
    }

    static Realm decode(io.stoker.protocol.proto.Realm realm) throws MalformedException {
        return switch (realm) {
            case REALM_REAL -> Realm.REAL;
            case REALM_SIMULATED -> Realm.SIMULATED;
            case UNRECOGNIZED -> throw unknown("realm", realm);
        };
    }

    private static Pair pair(Map.Entry<String, String> entry) {
        return Pair.newBuilder().setName(entry.getKey()).setValue(entry.getValue()).build();
    }

    static SortedMap<String, String> map(String where, List<Pair> pairs) throws MalformedException {
        if (pairs.isEmpty()) {
            return Collections.emptySortedMap();
        }
        SortedMap<String, String> map = new TreeMap<>();
        for (Pair pair : pairs) {
            if (map.put(pair.getName(), pair.getValue()) != null) {
                throw new MalformedException(
                        where, "found the name '" + pair.getName() + "' twice");
            }
        }
        return map;
    }
}
