package io.stoker.cli.verb;

import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.api.job.Job;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.output.Listing;
import io.stoker.client.Jobs;
import io.stoker.client.RecordJson;
import io.stoker.client.Reply;
import io.stoker.client.wire.ClientException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// What came of a change to many jobs, by the ids that named them.
public final class ChangedJobs {
    private final Map<String, JobOutcome> outcomes = new HashMap<>();
    private final JobReads reads;

    public ChangedJobs(Jobs jobs, List<JobOutcome> all) {
        all.forEach(one -> outcomes.put(one.job(), one));
        reads =
                new JobReads(
                        jobs,
                        all.stream().filter(one -> one.id() != null).map(JobOutcome::job).toList());
    }

    /// @param mayHaveEnded whether a refusal because of the job's state is no failure
    /// @throws ClientException if the job was refused
    public JobOutcome outcome(String id, boolean mayHaveEnded) {
        if (id.isEmpty()) {
            throw CliFailure.usage("expected a name or id, found an empty one");
        }
        JobOutcome outcome = Objects.requireNonNull(outcomes.get(id));
        if (outcome.problem() != null) {
            ClientException refused = ClientException.of(RecordJson.write(outcome.problem()));
            if (!mayHaveEnded || refused.kind() != ClientException.Kind.CONFLICT) {
                throw refused;
            }
        }
        return outcome;
    }

    /// {@return the job after the change, with the change's warnings}
    public Reply<Job> job(JobOutcome outcome) {
        Reply<Job> job = reads.get(outcome.job());
        return new Reply<>(
                job.value(),
                Listing.withSubmission(job.json(), RecordJson.write(outcome)),
                job.status(),
                false);
    }
}
