package io.stoker.cli.verb.files;

import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.client.Jobs;
import java.util.List;

/// `stoker accept-partial`: lets the jobs that wait for a lost part of a result go on without it.
public final class AcceptPartialVerb extends JobResultVerb {
    public AcceptPartialVerb() {
        super(
                "accept-partial",
                "Give up the parts of an ended job's result that are on nodes which are down.",
                List.of("stoker accept-partial 12"));
    }

    @Override
    void change(Jobs jobs, String id) {
        jobs.acceptPartial(id);
    }

    @Override
    List<JobOutcome> changeAll(Jobs jobs, List<String> ids) {
        return jobs.acceptPartialAll(ids);
    }

    @Override
    String done(String id) {
        return "The result of job %s is now what can be read of it.".formatted(id);
    }
}
