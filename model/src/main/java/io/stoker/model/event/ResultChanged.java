package io.stoker.model.event;

import io.stoker.model.identity.Subject;
import io.stoker.model.result.JobResult;

/// The record of a job's results has another value.
public record ResultChanged(JobResult result) implements Event {

    @Override
    public Subject subject() {
        return result.subject();
    }
}
