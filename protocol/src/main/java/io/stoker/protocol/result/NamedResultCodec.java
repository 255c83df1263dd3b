package io.stoker.protocol.result;

import io.stoker.model.InputRules;
import io.stoker.model.VersionName;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Place;
import io.stoker.model.result.Provenance;
import io.stoker.model.result.Version;
import io.stoker.protocol.proto.NamedResultCommandRecord;
import io.stoker.protocol.proto.NamedResultRecord;
import io.stoker.protocol.proto.ProvenanceRecord;
import io.stoker.protocol.proto.ResultRules;

/// The bytes of [NamedResultCommand]s and [NamedResult]s.
public final class NamedResultCodec {
    private NamedResultCodec() {}

    public static NamedResultCommandRecord.Builder encode(NamedResultCommand command) {
        VersionName name = command.name();
        NamedResultCommandRecord.Builder record =
                NamedResultCommandRecord.newBuilder()
                        .setOwner(name.owner())
                        .setName(name.name())
                        .setNumber(name.number());
        return switch (command) {
            case NamedResultCommand.SaveResult c -> record.setSave(encode(c.from()));
            case NamedResultCommand.ShareResult c ->
                    record.setShare(
                            NamedResultCommandRecord.Share.newBuilder()
                                    .addAllWith(c.with())
                                    .setShares(c.shares()));
            case NamedResultCommand.DeleteResult _ -> record.setDelete(true);
            case NamedResultCommand.AddCopy c ->
                    record.setAddCopy(copy(c.place()).setSeal(ResultCodec.encode(c.seal())));
            case NamedResultCommand.DropCopy c ->
                    record.setDropCopy(copy(c.place()).setWhy(c.why()));
            case NamedResultCommand.ReportCopyProblem c ->
                    record.setProblem(
                            NamedResultCommandRecord.Problem.newBuilder()
                                    .setWhy(c.why())
                                    .setIsFinal(c.isFinal()));
        };
    }

    private static NamedResultCommandRecord.Copy.Builder copy(Place place) {
        return NamedResultCommandRecord.Copy.newBuilder().setPlace(ResultCodec.encode(place));
    }

    public static NamedResultCommand decode(long at, NamedResultCommandRecord record) {
        var name = new VersionName(record.getOwner(), record.getName(), record.getNumber());
        return switch (record.getCommandCase()) {
            case SAVE -> new NamedResultCommand.SaveResult(at, name, decode(record.getSave()));
            case SHARE ->
                    new NamedResultCommand.ShareResult(
                            at,
                            name,
                            record.getShare().getWithList(),
                            record.getShare().getShares());
            case DELETE -> new NamedResultCommand.DeleteResult(at, name);
            case ADD_COPY ->
                    new NamedResultCommand.AddCopy(
                            at,
                            name,
                            ResultCodec.decode(record.getAddCopy().getSeal()),
                            ResultCodec.decode(record.getAddCopy().getPlace()));
            case DROP_COPY ->
                    new NamedResultCommand.DropCopy(
                            at,
                            name,
                            ResultCodec.decode(record.getDropCopy().getPlace()),
                            record.getDropCopy().getWhy());
            case PROBLEM ->
                    new NamedResultCommand.ReportCopyProblem(
                            at,
                            name,
                            record.getProblem().getWhy(),
                            record.getProblem().getIsFinal());
            case COMMAND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a named result's command of an unknown kind");
        };
    }

    public static NamedResultRecord encode(NamedResult result) {
        NamedResultRecord.Builder record =
                NamedResultRecord.newBuilder()
                        .setOwner(result.owner())
                        .setName(result.name())
                        .addAllSharedWith(result.sharedWith())
                        .setLastNumber(result.lastNumber());
        for (Version one : result.versions()) {
            record.addVersionsBuilder()
                    .setNumber(one.number())
                    .setSavedAt(one.savedAt())
                    .setFrom(encode(one.from()))
                    .setState(NamedResultRecord.State.valueOf(one.state().name()))
                    .setSeal(ResultCodec.encode(one.seal()))
                    .addAllPlaces(one.places().stream().map(ResultCodec::encode).toList())
                    .setProblem(one.problem());
        }
        return record.build();
    }

    public static NamedResult decode(NamedResultRecord record) {
        return new NamedResult(
                record.getOwner(),
                record.getName(),
                record.getSharedWithList(),
                record.getLastNumber(),
                record.getVersionsList().stream()
                        .map(one ->
                                new Version(
                                        one.getNumber(),
                                        one.getSavedAt(),
                                        decode(one.getFrom()),
                                        Version.State.valueOf(one.getState().name()),
                                        ResultCodec.decode(one.getSeal()),
                                        one.getPlacesList().stream()
                                                .map(ResultCodec::decode)
                                                .toList(),
                                        one.getProblem()))
                        .toList());
    }

    private static ProvenanceRecord encode(Provenance from) {
        return ProvenanceRecord.newBuilder()
                .setJobId(from.jobId())
                .setJobName(from.jobName())
                .setQueue(from.queue())
                .setRun(from.run())
                .setEpoch(from.epoch())
                .setStep(from.step())
                .setUpload(from.upload())
                .setCommit(from.commit())
                .setDirty(from.dirty())
                .addAllInputJobs(from.inputJobs())
                .addAllInputVersions(from.inputVersions())
                .build();
    }

    private static Provenance decode(ProvenanceRecord from) {
        return new Provenance(
                from.getJobId(),
                from.getJobName(),
                from.getQueue(),
                from.getRun(),
                from.getEpoch(),
                from.getStep(),
                from.getUpload(),
                from.getCommit(),
                from.getDirty(),
                from.getInputJobsList(),
                from.getInputVersionsList());
    }

    public static ResultRules.NamedInput encode(InputRules.Named input) {
        VersionName name = input.version();
        return ResultRules.NamedInput.newBuilder()
                .setKey(input.key())
                .setOwner(name.owner())
                .setName(name.name())
                .setNumber(name.number())
                .build();
    }

    public static InputRules.Named decode(ResultRules.NamedInput input) {
        return new InputRules.Named(
                input.getKey(),
                new VersionName(input.getOwner(), input.getName(), input.getNumber()));
    }
}
