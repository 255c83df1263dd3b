package io.stoker.api.stream;

import io.stoker.api.job.Job;
import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("Jobs that changed, in the form of lists.")
public record JobChanges(
        List<Job> changed,
        List<Long> removed,
        @Doc("true when over 500 changed: list again") boolean more) {}
