package io.stoker.api.result;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("One version of a named result. Its files never change.")
public record ResultVersion(
        int version,
        @Values({"saving", "ready", "failed"}) String state,
        @Timestamp @Nullable String savedAt,
        long files,
        long bytes,
        @Doc("SHA-256 of its manifest") @Nullable String digest,
        @Doc("the nodes that have a copy, and `resultStore`") List<String> copies,
        @Doc("why it lacks a copy") @Nullable String problem,
        long job,
        @Doc("of an array's task, such as `12_7`, while the job's record is kept") @Omitted
                @Nullable String task,
        String jobName,
        @Doc("whose storage it counts for") String queue,
        @Doc("whether it is the job's checkpoint") boolean checkpoint,
        @Doc("of the checkpoint") @Nullable Long step,
        @Doc("the id of the job's code") @Nullable String upload,
        @Nullable String commit,
        @Doc("whether the code differed from that commit") boolean dirty,
        @Doc("the first 100 jobs whose results the job has read") List<Long> inputs,
        @Doc("the versions that the job has read") List<String> namedInputs) {}
