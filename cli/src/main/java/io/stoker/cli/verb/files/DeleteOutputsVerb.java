package io.stoker.cli.verb.files;

import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.client.Jobs;
import java.util.List;

/// `stoker delete-outputs`: frees the disk space of ended jobs' outputs.
public final class DeleteOutputsVerb extends JobResultVerb {
    public DeleteOutputsVerb() {
        super(
                "delete-outputs",
                "Delete the outputs of ended jobs from their nodes.",
                List.of("stoker delete-outputs 12", "stoker delete-outputs 12 13_7"));
    }

    @Override
    void change(Jobs jobs, String id) {
        jobs.deleteOutputs(id);
    }

    @Override
    List<JobOutcome> changeAll(Jobs jobs, List<String> ids) {
        return jobs.deleteOutputsAll(ids);
    }

    @Override
    String done(String id) {
        return "Deleted the outputs of job %s.".formatted(id);
    }
}
