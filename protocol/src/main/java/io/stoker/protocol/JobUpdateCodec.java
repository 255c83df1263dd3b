package io.stoker.protocol;

import io.stoker.model.Command;
import io.stoker.protocol.proto.CommandRecord;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// The bytes of commands that change a submitted job's fields.
final class JobUpdateCodec {

    private JobUpdateCodec() {}

    static CommandRecord.SetNodeSelector.Builder encode(Command.SetNodeSelector c) {
        return CommandRecord.SetNodeSelector.newBuilder()
                .setJobId(c.jobId())
                .setRole(c.role())
                .setSelector(c.selector())
                .setBy(c.by());
    }

    static CommandRecord.UpdateJob.Builder encode(Command.UpdateJob c) {
        var record = CommandRecord.UpdateJob.newBuilder().setJobId(c.jobId()).setBy(c.by());
        c.limitMillis().ifPresent(record::setLimitMillis);
        c.priority().ifPresent(record::setPriority);
        c.queue().ifPresent(record::setQueue);
        return record;
    }

    static Command decode(long at, CommandRecord.SetNodeSelector body) {
        return new Command.SetNodeSelector(
                at, body.getJobId(), body.getRole(), body.getSelector(), body.getBy());
    }

    static Command decode(long at, CommandRecord.UpdateJob body) {
        return new Command.UpdateJob(
                at,
                body.getJobId(),
                body.hasLimitMillis()
                        ? OptionalLong.of(body.getLimitMillis())
                        : OptionalLong.empty(),
                body.hasPriority() ? OptionalInt.of(body.getPriority()) : OptionalInt.empty(),
                body.hasQueue() ? Optional.of(body.getQueue()) : Optional.empty(),
                body.getBy());
    }
}
