package io.stoker.protocol.result;

import io.stoker.model.command.ResultCommand;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import io.stoker.protocol.proto.DiskRecord;
import io.stoker.protocol.proto.JobResultRecord;
import io.stoker.protocol.proto.PartIdRecord;
import io.stoker.protocol.proto.ResultCommandRecord;
import io.stoker.protocol.proto.ResultPartRecord;
import io.stoker.protocol.proto.RunResultRecord;
import io.stoker.protocol.proto.SealRecord;

/// The bytes of [ResultCommand]s and [JobResult]s.
public final class ResultCodec {

    private ResultCodec() {}

    public static ResultCommandRecord.Builder encode(ResultCommand command) {
        ResultCommandRecord.Builder record = ResultCommandRecord.newBuilder();
        return switch (command) {
            case ResultCommand.ReportFiles c ->
                    record.setJobId(c.jobId())
                            .setReportFiles(
                                    ResultCommandRecord.Files.newBuilder()
                                            .setEpoch(c.epoch())
                                            .setRank(c.rank())
                                            .addAllInherited(
                                                    c.inherited().stream()
                                                            .map(ResultCodec::encode)
                                                            .toList()));
            case ResultCommand.SealParts c ->
                    record.setSealParts(
                            ResultCommandRecord.Seals.newBuilder()
                                    .addAllParts(
                                            c.parts().stream().map(ResultCodec::encode).toList()));
            case ResultCommand.AddPlace c ->
                    record.setJobId(c.jobId()).setAddPlace(change(c.part(), c.place()));
            case ResultCommand.DropPlace c ->
                    record.setJobId(c.jobId())
                            .setDropPlace(change(c.part(), c.place()).setWhy(c.why()));
            case ResultCommand.AcceptPartial c ->
                    record.setJobId(c.jobId()).setAcceptPartial(c.by());
            case ResultCommand.AwaitInput c ->
                    record.setJobId(c.jobId())
                            .setAwaitInput(
                                    ResultCommandRecord.Await.newBuilder()
                                            .setEpoch(c.epoch())
                                            .setWhy(c.why()));
        };
    }

    public static ResultCommand decode(long at, ResultCommandRecord record) {
        long job = record.getJobId();
        return switch (record.getCommandCase()) {
            case REPORT_FILES -> {
                var files = record.getReportFiles();
                yield new ResultCommand.ReportFiles(
                        at,
                        job,
                        files.getEpoch(),
                        files.getRank(),
                        files.getInheritedList().stream().map(ResultCodec::decode).toList());
            }
            case SEAL_PARTS ->
                    new ResultCommand.SealParts(
                            at,
                            record.getSealParts().getPartsList().stream()
                                    .map(ResultCodec::decode)
                                    .toList());
            case ADD_PLACE -> {
                var added = record.getAddPlace();
                yield new ResultCommand.AddPlace(
                        at, job, decode(added.getPart()), decode(added.getPlace()));
            }
            case DROP_PLACE -> {
                var dropped = record.getDropPlace();
                yield new ResultCommand.DropPlace(
                        at,
                        job,
                        decode(dropped.getPart()),
                        decode(dropped.getPlace()),
                        dropped.getWhy());
            }
            case ACCEPT_PARTIAL ->
                    new ResultCommand.AcceptPartial(at, job, record.getAcceptPartial());
            case AWAIT_INPUT ->
                    new ResultCommand.AwaitInput(
                            at,
                            job,
                            record.getAwaitInput().getEpoch(),
                            record.getAwaitInput().getWhy());
            case COMMAND_NOT_SET ->
                    throw new IllegalArgumentException("a result command of an unknown kind");
        };
    }

    private static ResultCommandRecord.PlaceChange.Builder change(Part.Id part, Place place) {
        return ResultCommandRecord.PlaceChange.newBuilder()
                .setPart(encode(part))
                .setPlace(encode(place));
    }

    private static ResultCommandRecord.Sealed encode(ResultCommand.Sealed one) {
        return ResultCommandRecord.Sealed.newBuilder()
                .setJobId(one.jobId())
                .setPart(encode(one.part()))
                .setSeal(encode(one.seal()))
                .build();
    }

    private static ResultCommand.Sealed decode(ResultCommandRecord.Sealed one) {
        return new ResultCommand.Sealed(
                one.getJobId(), decode(one.getPart()), decode(one.getSeal()));
    }

    public static JobResultRecord encode(JobResult result) {
        JobResultRecord.Builder record =
                JobResultRecord.newBuilder()
                        .setJobId(result.jobId())
                        .setArrayId(result.arrayId())
                        .setIndex(result.index())
                        .setUser(result.user())
                        .setSubmittedAt(result.submittedAt())
                        .setUpload(result.upload());
        for (RunResult run : result.runs()) {
            record.addRunsBuilder()
                    .setNumber(run.number())
                    .setFirstAttempt(run.firstAttempt())
                    .setOutcome(RunResultRecord.Outcome.valueOf(run.outcome().name()))
                    .addAllParts(run.parts().stream().map(ResultCodec::encode).toList());
        }
        return record.build();
    }

    public static JobResult decode(JobResultRecord record) {
        return new JobResult(
                record.getJobId(),
                record.getArrayId(),
                record.getIndex(),
                record.getUser(),
                record.getSubmittedAt(),
                record.getUpload(),
                record.getRunsList().stream()
                        .map(run ->
                                new RunResult(
                                        run.getNumber(),
                                        run.getFirstAttempt(),
                                        RunResult.Outcome.valueOf(run.getOutcome().name()),
                                        run.getPartsList().stream()
                                                .map(ResultCodec::decode)
                                                .toList()))
                        .toList());
    }

    private static ResultPartRecord encode(Part part) {
        return ResultPartRecord.newBuilder()
                .setId(encode(part.id()))
                .setRun(part.run())
                .addAllRanks(part.ranks())
                .setSuperseded(part.superseded())
                .setSeal(encode(part.seal()))
                .addAllPlaces(part.places().stream().map(ResultCodec::encode).toList())
                .setGone(part.gone())
                .build();
    }

    private static Part decode(ResultPartRecord part) {
        return new Part(
                decode(part.getId()),
                part.getRun(),
                part.getRanksList(),
                part.getSuperseded(),
                decode(part.getSeal()),
                part.getPlacesList().stream().map(ResultCodec::decode).toList(),
                part.getGone());
    }

    private static PartIdRecord encode(Part.Id id) {
        return PartIdRecord.newBuilder()
                .setAttempt(id.attempt())
                .setOrigin(encode(id.origin()))
                .build();
    }

    private static Part.Id decode(PartIdRecord id) {
        return new Part.Id(id.getAttempt(), decode(id.getOrigin()));
    }

    public static DiskRecord encode(Place place) {
        return DiskRecord.newBuilder().setNodeId(place.nodeId()).setShared(place.shared()).build();
    }

    public static Place decode(DiskRecord place) {
        return new Place(place.getNodeId(), place.getShared());
    }

    public static SealRecord encode(Part.Seal seal) {
        return SealRecord.newBuilder()
                .setDigest(seal.digest())
                .setFiles(seal.files())
                .setBytes(seal.bytes())
                .build();
    }

    public static Part.Seal decode(SealRecord seal) {
        return new Part.Seal(seal.getDigest(), seal.getFiles(), seal.getBytes());
    }
}
