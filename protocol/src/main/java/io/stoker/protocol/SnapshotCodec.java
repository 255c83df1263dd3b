package io.stoker.protocol;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.access.SigningKey;
import io.stoker.model.access.User;
import io.stoker.model.access.UserId;
import io.stoker.model.access.UserSecret;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.cost.Rate;
import io.stoker.model.cost.RateImage;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.DeferredDrain;
import io.stoker.model.health.NodeFaults;
import io.stoker.model.health.Reliability;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Timeline;
import io.stoker.model.image.AccessImage;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.ForgottenJobs;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.PendingNotification;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.StateImage.KeyImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.image.UsageImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.Decommission;
import io.stoker.model.node.ForeignUse;
import io.stoker.model.node.NodeLease;
import io.stoker.model.node.NodeLocations;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedResult;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.service.HeldName;
import io.stoker.model.service.LoadHistory;
import io.stoker.model.service.Service;
import io.stoker.model.usage.UsageEntry;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.protocol.cost.CostCodec;
import io.stoker.protocol.health.NodeFaultsCodec;
import io.stoker.protocol.proto.EndRecord;
import io.stoker.protocol.proto.FinishedRecord;
import io.stoker.protocol.proto.HeaderRecord;
import io.stoker.protocol.proto.PieceRecord;
import io.stoker.protocol.proto.ReliabilityRecord;
import io.stoker.protocol.proto.SuspendedNodeRecord;
import io.stoker.protocol.proto.TimelineRecord;
import io.stoker.protocol.proto.UserIdRecord;
import io.stoker.protocol.result.NamedResultCodec;
import io.stoker.protocol.result.ResultCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// State images as bytes, both ways, piece by piece: a large state needs no second copy in memory.
/// The last piece holds a checksum over all others.
public final class SnapshotCodec {

    private static final int FINISHED_PER_PIECE = 4_096;

    private SnapshotCodec() {}

    /// Writes an image. Equal images give equal bytes. Buffering is the caller's.
    public static void write(StateImage image, OutputStream out) throws IOException {
        Writer writer = new Writer(out);
        writer.put(PieceRecord.newBuilder().setHeader(header(image)));
        TaskPrograms programs = new TaskPrograms();
        boolean shortens = ClusterFeature.SIMILAR_JOBS.isOn(image.featureLevel());
        for (JobImage job : image.jobs()) {
            var record = ImageCodec.encode(job, image.featureLevel());
            writer.put(
                    PieceRecord.newBuilder().setJob(shortens ? programs.shorten(record) : record));
        }
        for (NodeImage node : image.nodes()) {
            writer.put(PieceRecord.newBuilder().setNode(ImageCodec.encode(node)));
        }
        for (QueueSpec queue : image.queues()) {
            writer.put(PieceRecord.newBuilder().setQueue(RecordCodec.encode(queue)));
        }
        for (FaultImage fault : image.faults()) {
            writer.put(PieceRecord.newBuilder().setFault(ImageCodec.encode(fault)));
        }
        for (KeyImage key : image.keys()) {
            writer.put(PieceRecord.newBuilder().setKey(ImageCodec.encode(key)));
        }
        List<Long> finished = image.finished();
        for (int from = 0; from < finished.size(); from += FINISHED_PER_PIECE) {
            int to = Math.min(from + FINISHED_PER_PIECE, finished.size());
            writer.put(
                    PieceRecord.newBuilder()
                            .setFinished(
                                    FinishedRecord.newBuilder()
                                            .addAllJobIds(finished.subList(from, to))));
        }
        for (UsageImage usage : image.usage()) {
            writer.put(PieceRecord.newBuilder().setUsage(RecordCodec.encode(usage)));
        }
        for (PowerBudget budget : image.powerBudgets()) {
            writer.put(PieceRecord.newBuilder().setPowerBudget(PowerCodec.encode(budget)));
        }
        for (ReservationImage reservation : image.reservations()) {
            writer.put(
                    PieceRecord.newBuilder().setReservation(ReservationCodec.encode(reservation)));
        }
        for (ScheduleImage schedule : image.schedules()) {
            writer.put(PieceRecord.newBuilder().setSchedule(ScheduleCodec.encode(schedule)));
        }
        for (Resource resource : image.resources()) {
            writer.put(piece(resource));
        }
        for (AccessToken token : image.access().tokens()) {
            writer.put(PieceRecord.newBuilder().setAccessToken(AccessCodec.encode(token)));
        }
        if (image.access().signingKey().isPresent()) {
            SigningKey key = image.access().signingKey().get();
            writer.put(PieceRecord.newBuilder().setSigningKey(AccessCodec.bytes(key.hex())));
        }
        writer.end();
    }

    private static PieceRecord.Builder piece(Resource resource) {
        return switch (resource) {
            case UsageEntry entry -> PieceRecord.newBuilder().setUsageEntry(KeyCodec.encode(entry));
            case User user -> PieceRecord.newBuilder().setUser(UserCodec.encode(user));
            case UserSecret secret -> PieceRecord.newBuilder().setSecret(UserCodec.encode(secret));
            case NodeTestStatus test ->
                    PieceRecord.newBuilder().setNodeTest(NodeTestCodec.encode(test));
            case PendingNotification one ->
                    PieceRecord.newBuilder().setNotification(PendingCodec.encode(one));
            case DeferredDrain one ->
                    PieceRecord.newBuilder().setDeferredDrain(PendingCodec.encode(one));
            case NodeLocations all ->
                    PieceRecord.newBuilder().setTopology(TopologyCodec.encode(all));
            case IssuerUser user ->
                    PieceRecord.newBuilder().setIssuerUser(IssuerUserCodec.encode(user));
            case Decommission one ->
                    PieceRecord.newBuilder().setDecommission(DecommissionCodec.encode(one));
            case SuspendedNode one ->
                    PieceRecord.newBuilder()
                            .setSuspendedNode(
                                    SuspendedNodeRecord.newBuilder()
                                            .setNode(ImageCodec.encode(one.node()))
                                            .setDescribed(one.described()));
            case NodeFaults faults ->
                    PieceRecord.newBuilder().setNodeFaults(NodeFaultsCodec.encode(faults));
            case Timeline one ->
                    PieceRecord.newBuilder()
                            .setTimeline(
                                    TimelineRecord.newBuilder()
                                            .setNumber(one.number())
                                            .setId(one.id())
                                            .setFirstJobId(one.start().jobId())
                                            .setFirstEpoch(one.start().epoch()));
            case ForgottenJobs(long untilAt) ->
                    PieceRecord.newBuilder().setJobsForgottenUntil(untilAt);
            case ForeignUse use -> PieceRecord.newBuilder().setForeignUse(LeaseCodec.encode(use));
            case RateImage(Rate rate) -> PieceRecord.newBuilder().setRate(CostCodec.encode(rate));
            case Pool pool -> PieceRecord.newBuilder().setPool(PoolCodec.encode(pool));
            case Service service ->
                    PieceRecord.newBuilder().setService(ServiceCodec.encode(service));
            case UserId one ->
                    PieceRecord.newBuilder()
                            .setUserId(
                                    UserIdRecord.newBuilder().setUser(one.user()).setId(one.id()));
            case JobResult one -> PieceRecord.newBuilder().setJobResult(ResultCodec.encode(one));
            case NamedResult one ->
                    PieceRecord.newBuilder().setNamedResult(NamedResultCodec.encode(one));
            case WorkflowRun run ->
                    PieceRecord.newBuilder().setWorkflowRun(WorkflowCodec.encode(run));
            case HeldName held -> PieceRecord.newBuilder().setHeldName(ServiceCodec.encode(held));
            case LoadHistory history ->
                    PieceRecord.newBuilder().setLoadHistory(ServiceCodec.encode(history));
            case NodeLease lease -> PieceRecord.newBuilder().setNodeLease(LeaseCodec.encode(lease));
            default ->
                    throw new IllegalArgumentException(
                            "snapshot: no piece is defined for " + resource.getClass().getName());
        };
    }

    private static Timeline timeline(TimelineRecord record) {
        return new Timeline(
                record.getNumber(),
                record.getId(),
                new Timeline.Fork(record.getFirstJobId(), record.getFirstEpoch()));
    }

    /// {@return the image in a stream, which is read up to the image's end}
    public static StateImage read(InputStream in) throws IOException, MalformedException {
        Reader reader = new Reader(in);
        Builder builder = new Builder();
        while (true) {
            // A format would be read again for each of 100,000 jobs.
            String where = "snapshot piece " + reader.pieces + " at byte " + reader.offset;
            int crc = (int) reader.crc.getValue();
            PieceRecord piece = reader.next(where);
            if (piece.hasEnd()) {
                EndRecord end = piece.getEnd();
                if (end.getPieces() != reader.pieces - 1 || end.getCrc32C() != crc) {
                    throw new MalformedException(
                            where,
                            "expected %d pieces with checksum %08x, found %d with %08x"
                                    .formatted(
                                            end.getPieces(),
                                            end.getCrc32C(),
                                            reader.pieces - 1,
                                            crc));
                }
                return builder.image(where);
            }
            try {
                builder.add(piece);
            } catch (MalformedException inner) {
                throw inner.within(where);
            } catch (IllegalArgumentException refused) {
                throw WordsCodec.refusal(where, refused);
            }
        }
    }

    /// {@return one job as bytes, as the history stores it}
    public static byte[] encodeJob(JobImage job) {
        return ImageCodec.encode(job, FeatureLevel.NEWEST).toByteArray();
    }

    /// {@return the job in bytes of [#encodeJob]}
    public static JobImage decodeJob(byte[] bytes) throws MalformedException {
        try {
            return ImageCodec.decode(
                    io.stoker.protocol.proto.JobRecord.parseFrom(bytes), new JobSeries());
        } catch (InvalidProtocolBufferException garbage) {
            throw new MalformedException("job", "found " + CommandCodec.reason(garbage), garbage);
        }
    }

    /// {@return one fault as bytes, as the history stores it}
    public static byte[] encodeFault(FaultImage fault) {
        return ImageCodec.encode(fault).toByteArray();
    }

    /// {@return the fault in bytes of [#encodeFault]}
    public static FaultImage decodeFault(byte[] bytes) throws MalformedException {
        try {
            return ImageCodec.decode(io.stoker.protocol.proto.FaultRecord.parseFrom(bytes));
        } catch (InvalidProtocolBufferException garbage) {
            throw new MalformedException("fault", "found " + CommandCodec.reason(garbage), garbage);
        }
    }

    /// {@return the image as bytes}
    public static byte[] encode(StateImage image) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(image, bytes);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /// {@return the image in these bytes, which hold nothing else}
    public static StateImage decode(byte[] bytes) throws MalformedException {
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        StateImage image;
        try {
            image = read(in);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        if (in.available() > 0) {
            throw new MalformedException(
                    "snapshot", "expected its end, found %d more bytes".formatted(in.available()));
        }
        return image;
    }

    private static HeaderRecord header(StateImage image) {
        return HeaderRecord.newBuilder()
                .setFormat(image.featureLevel())
                .setAppliedIndex(image.appliedIndex())
                .setLastAt(image.lastAt())
                .setNextJobId(image.nextJobId())
                .setNextEpoch(image.nextEpoch())
                .setNextNodeId(image.nextNodeId())
                .setNextFaultId(image.nextFaultId())
                .setPolicy(RecordCodec.encode(image.policy()))
                .setGenerator(RecordCodec.encode(image.generator()))
                .setForgotten(ImageCodec.encode(image.forgotten()))
                .setReliability(
                        ReliabilityRecord.newBuilder()
                                .setNodeMillis(image.reliability().nodeMillis())
                                .setFailures(image.reliability().failures())
                                .setAt(image.reliability().at()))
                .build();
    }

    /// Frames pieces and keeps the checksum.
    private static final class Writer {

        private final OutputStream out;
        private final CRC32C crc = new CRC32C();
        private long pieces;

        Writer(OutputStream out) {
            this.out = out;
        }

        void put(PieceRecord.Builder piece) throws IOException {
            PieceRecord message = piece.build();
            int size = message.getSerializedSize();
            byte[] bytes = new byte[CodedOutputStream.computeUInt32SizeNoTag(size) + size];
            CodedOutputStream coded = CodedOutputStream.newInstance(bytes);
            coded.writeUInt32NoTag(size);
            message.writeTo(coded);
            coded.checkNoSpaceLeft();
            crc.update(bytes);
            out.write(bytes);
            pieces++;
        }

        void end() throws IOException {
            put(
                    PieceRecord.newBuilder()
                            .setEnd(
                                    EndRecord.newBuilder()
                                            .setPieces(pieces)
                                            .setCrc32C((int) crc.getValue())));
        }
    }

    /// Unframes pieces and keeps the checksum.
    private static final class Reader {

        private final InputStream in;
        private final CRC32C crc = new CRC32C();
        private long pieces;
        private long offset;

        Reader(InputStream in) {
            this.in = in;
        }

        PieceRecord next(String where) throws IOException, MalformedException {
            int size = size(where);
            byte[] bytes = in.readNBytes(size);
            if (bytes.length < size) {
                throw new MalformedException(
                        where,
                        "expected %d bytes, found %d before the end".formatted(size, bytes.length));
            }
            crc.update(bytes);
            offset += size;
            pieces++;
            try {
                return PieceRecord.parseFrom(bytes);
            } catch (InvalidProtocolBufferException garbage) {
                throw new MalformedException(
                        where, "found " + CommandCodec.reason(garbage), garbage);
            }
        }

        private int size(String where) throws IOException, MalformedException {
            int size = 0;
            for (int shift = 0; shift < 35; shift += 7) {
                int next = in.read();
                if (next < 0) {
                    throw new MalformedException(
                            where, "expected a piece, found the end", new EOFException());
                }
                crc.update(next);
                offset++;
                size |= (next & 0x7f) << shift;
                if (next < 0x80) {
                    break;
                }
            }
            // Whatever was written must be read. A wrong size costs no more memory than the file
            // has bytes.
            if (size < 0) {
                throw new MalformedException(where, "expected the size of a piece, found " + size);
            }
            return size;
        }
    }

    /// Gathers the pieces of one image.
    private static final class Builder {

        private final List<HeaderRecord> headers = new ArrayList<>(1);
        private final JobSeries series = new JobSeries();
        private final TaskPrograms programs = new TaskPrograms();
        private final List<JobImage> jobs = new ArrayList<>();
        private final List<NodeImage> nodes = new ArrayList<>();
        private final List<QueueSpec> queues = new ArrayList<>();
        private final List<FaultImage> faults = new ArrayList<>();
        private final List<KeyImage> keys = new ArrayList<>();
        private final List<ScheduleImage> schedules = new ArrayList<>();
        private final List<UsageImage> usage = new ArrayList<>();
        private final List<PowerBudget> powerBudgets = new ArrayList<>();
        private final List<ReservationImage> reservations = new ArrayList<>();
        private final List<Resource> resources = new ArrayList<>();
        private final List<AccessToken> tokens = new ArrayList<>();
        private Optional<SigningKey> signingKey = Optional.empty();
        private final List<Long> finished = new ArrayList<>();

        void add(PieceRecord piece) throws MalformedException {
            if (headers.isEmpty() != piece.hasHeader()) {
                throw new MalformedException("header", "expected exactly one, as the first piece");
            }
            switch (piece.getPieceCase()) {
                case HEADER -> headers.add(known(piece.getHeader()));
                case JOB -> jobs.add(ImageCodec.decode(programs.complete(piece.getJob()), series));
                case NODE -> nodes.add(ImageCodec.decode(piece.getNode()));
                case QUEUE -> queues.add(RecordCodec.decode(piece.getQueue()));
                case FAULT -> faults.add(ImageCodec.decode(piece.getFault()));
                case KEY -> keys.add(ImageCodec.decode(piece.getKey()));
                case USAGE -> usage.add(RecordCodec.decode(piece.getUsage()));
                case POWER_BUDGET -> powerBudgets.add(PowerCodec.decode(piece.getPowerBudget()));
                case USAGE_ENTRY -> resources.add(KeyCodec.decode(piece.getUsageEntry()));
                case USER -> resources.add(UserCodec.decode(piece.getUser()));
                case SECRET -> resources.add(UserCodec.decode(piece.getSecret()));
                case NODE_TEST -> resources.add(NodeTestCodec.decode(piece.getNodeTest()));
                case NOTIFICATION -> resources.add(PendingCodec.decode(piece.getNotification()));
                case DEFERRED_DRAIN -> resources.add(PendingCodec.decode(piece.getDeferredDrain()));
                case TOPOLOGY -> resources.add(TopologyCodec.decode(piece.getTopology()));
                case ISSUER_USER -> resources.add(IssuerUserCodec.decode(piece.getIssuerUser()));
                case DECOMMISSION ->
                        resources.add(DecommissionCodec.decode(piece.getDecommission()));
                case SUSPENDED_NODE ->
                        resources.add(
                                new SuspendedNode(
                                        ImageCodec.decode(piece.getSuspendedNode().getNode()),
                                        piece.getSuspendedNode().getDescribed()));
                case TIMELINE -> resources.add(timeline(piece.getTimeline()));
                case JOBS_FORGOTTEN_UNTIL ->
                        resources.add(new ForgottenJobs(piece.getJobsForgottenUntil()));
                case NODE_FAULTS -> resources.add(NodeFaultsCodec.decode(piece.getNodeFaults()));
                case FOREIGN_USE -> resources.add(LeaseCodec.decode(piece.getForeignUse()));
                case RATE -> resources.add(new RateImage(CostCodec.decode(piece.getRate())));
                case POOL -> resources.add(PoolCodec.decode(piece.getPool()));
                case SERVICE -> resources.add(ServiceCodec.decode(piece.getService()));
                case USER_ID ->
                        resources.add(
                                new UserId(piece.getUserId().getUser(), piece.getUserId().getId()));
                case JOB_RESULT -> resources.add(ResultCodec.decode(piece.getJobResult()));
                case WORKFLOW_RUN -> resources.add(WorkflowCodec.decode(piece.getWorkflowRun()));
                case NAMED_RESULT -> resources.add(NamedResultCodec.decode(piece.getNamedResult()));
                case HELD_NAME -> resources.add(ServiceCodec.decode(piece.getHeldName()));
                case LOAD_HISTORY -> resources.add(ServiceCodec.decode(piece.getLoadHistory()));
                case NODE_LEASE -> resources.add(LeaseCodec.decode(piece.getNodeLease()));
                case ACCESS_TOKEN -> tokens.add(AccessCodec.decode(piece.getAccessToken()));
                case SIGNING_KEY ->
                        signingKey =
                                Optional.of(new SigningKey(AccessCodec.hex(piece.getSigningKey())));
                case RESERVATION ->
                        reservations.add(ReservationCodec.decode(piece.getReservation()));
                case SCHEDULE -> schedules.add(ScheduleCodec.decode(piece.getSchedule()));
                case FINISHED -> finished.addAll(piece.getFinished().getJobIdsList());
                case END, PIECE_NOT_SET -> throw WordsCodec.unknown("piece", "none");
            }
        }

        private static HeaderRecord known(HeaderRecord header) throws MalformedException {
            if (header.getFormat() < 1 || header.getFormat() > FeatureLevel.NEWEST) {
                throw MalformedException.newer(
                        "header.format", FeatureLevel.NEWEST, header.getFormat());
            }
            return header;
        }

        StateImage image(String where) throws MalformedException {
            if (headers.isEmpty()) {
                throw new MalformedException(where, "expected a header, found the end");
            }
            HeaderRecord header = headers.getFirst();
            PolicySpec policy;
            GeneratorSpec generator;
            try {
                policy = RecordCodec.decode(header.getPolicy());
                generator = RecordCodec.decode(header.getGenerator());
            } catch (IllegalArgumentException refused) {
                throw WordsCodec.refusal("snapshot header", refused);
            }
            GpuTime forgotten = ImageCodec.decode(header.getForgotten());
            return new StateImage(
                    header.getAppliedIndex(),
                    header.getLastAt(),
                    header.getNextJobId(),
                    header.getNextEpoch(),
                    header.getNextNodeId(),
                    header.getNextFaultId(),
                    jobs,
                    nodes,
                    queues,
                    faults,
                    keys,
                    finished,
                    policy,
                    generator,
                    schedules,
                    usage,
                    powerBudgets,
                    forgotten,
                    reservations,
                    new Reliability(
                            header.getReliability().getNodeMillis(),
                            header.getReliability().getFailures(),
                            header.getReliability().getAt()),
                    new AccessImage(tokens, signingKey),
                    header.getFormat(),
                    resources);
        }
    }

    public static byte[] encodeSpec(JobSpec spec) {
        return WordsCodec.encode(spec).toByteArray();
    }

    public static JobSpec decodeSpec(byte[] bytes) throws MalformedException {
        try {
            return WordsCodec.decode(io.stoker.protocol.proto.JobSpec.parseFrom(bytes));
        } catch (InvalidProtocolBufferException garbage) {
            throw new MalformedException("job", "found " + CommandCodec.reason(garbage), garbage);
        }
    }
}
