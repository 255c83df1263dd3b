package io.stoker.protocol;

import io.stoker.model.JobSpec;
import io.stoker.model.JobSpecBuilder;
import io.stoker.model.PrivateVariables;
import io.stoker.protocol.search.SearchCodec;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.TreeMap;

/// Reads jobs that stand one after the other, in a snapshot or a batch. Neighbours are mostly
/// alike: a part that equals that of the job before is not made again but shared, so the garbage
/// collector has less to copy. One thread at a time.
final class JobSeries {

    private static final JobSpec NONE = JobSpec.named("none");

    private io.stoker.protocol.proto.JobSpec before =
            io.stoker.protocol.proto.JobSpec.getDefaultInstance();
    private JobSpec last = NONE;

    /// {@return the job in a message}
    JobSpec next(io.stoker.protocol.proto.JobSpec message) throws MalformedException {
        WordsCodec.require(message.hasWorker(), "job.worker");
        WordsCodec.require(message.hasTime(), "job.time");
        WordsCodec.require(message.hasRetries(), "job.retries");
        WordsCodec.require(message.hasStop(), "job.stop");
        try {
            JobSpecBuilder spec =
                    withSharedParts(message)
                            .kind(WordsCodec.decode(message.getKind()))
                            .realm(WordsCodec.decode(message.getRealm()))
                            .priority(message.getPriority())
                            .workers(message.getWorkers())
                            .held(message.getHeld());
            if (message.hasWorkingDirectory()) {
                spec.workingDirectory(Optional.of(message.getWorkingDirectory()));
            }
            if (message.hasExternalId()) {
                spec.externalId(Optional.of(message.getExternalId()));
            }
            if (message.hasReservation()) {
                spec.reservation(Optional.of(message.getReservation()));
            }
            if (message.hasSearch()) {
                spec.search(Optional.of(SearchCodec.decode(message.getSearch())));
            }
            if (message.hasSetupKey()) {
                spec.setupKey(Optional.of(message.getSetupKey().getFilesList()));
            }
            if (message.getPrivateVariablesCount() > 0) {
                spec.privateVariables(
                        same(message.getPrivateVariablesList(), before.getPrivateVariablesList())
                                ? last.privateVariables()
                                : privateVariables(message));
            }
            RulesCodec.decode(message, spec);
            JobSpec job = spec.build();
            // With roles, its worker is worked out from them and is not the message's.
            if (job.roles().isEmpty()) {
                before = message;
                last = job;
            }
            return job;
        } catch (IllegalArgumentException refused) {
            throw WordsCodec.refusal("job", refused);
        }
    }

    private JobSpecBuilder withSharedParts(io.stoker.protocol.proto.JobSpec message)
            throws MalformedException {
        return JobSpec.builder(message.getName())
                .queue(
                        same(message.getQueue(), before.getQueue())
                                ? last.queue()
                                : message.getQueue())
                .user(same(message.getUser(), before.getUser()) ? last.user() : message.getUser())
                .worker(
                        same(message.getWorker(), before.getWorker())
                                ? last.worker()
                                : WordsCodec.decode(message.getWorker()))
                .workload(
                        same(message.getWorkload(), before.getWorkload())
                                ? last.workload()
                                : WordsCodec.decode(message.getWorkload()))
                .environment(
                        same(message.getEnvironmentList(), before.getEnvironmentList())
                                ? last.environment()
                                : WordsCodec.map("job.environment", message.getEnvironmentList()))
                .time(
                        same(message.getTime(), before.getTime())
                                ? last.time()
                                : WordsCodec.decode(message.getTime()))
                .retries(
                        same(message.getRetries(), before.getRetries())
                                ? last.retries()
                                : WordsCodec.decode(message.getRetries()))
                .stop(
                        same(message.getStop(), before.getStop())
                                ? last.stop()
                                : WordsCodec.decode(message.getStop()))
                .labels(
                        same(message.getLabelsList(), before.getLabelsList())
                                ? last.labels()
                                : WordsCodec.map("job.labels", message.getLabelsList()));
    }

    private static PrivateVariables privateVariables(io.stoker.protocol.proto.JobSpec message) {
        var encrypted = new TreeMap<String, String>();
        message.getPrivateVariablesList()
                .forEach(one ->
                        encrypted.put(
                                one.getName(),
                                one.getValue().toString(StandardCharsets.ISO_8859_1)));
        return new PrivateVariables(encrypted);
    }

    private boolean same(Object part, Object partBefore) {
        return last != NONE && part.equals(partBefore);
    }
}
