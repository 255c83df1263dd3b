package io.stoker.api.stream;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc(
        "The tasks of an array, or the replicas of a service, that had an event or new output since `cursor`.")
public record LogChanges(
        String apiVersion,
        String kind,
        List<ChangedJob> items,
        String cursor,
        @Doc("whether changes are unknown, as at first: list all jobs, and read their lines")
                boolean reset,
        @Doc("whether the array has ended, or the service is deleted") boolean ended) {

    public record ChangedJob(
            @Doc("a task's name, such as `12_7`, or a replica's job number") String name,
            int attempt,
            String state) {}
}
