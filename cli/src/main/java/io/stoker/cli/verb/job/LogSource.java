package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.api.table.JobListColumn;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.model.ReplicaTemplate;
import java.util.ArrayList;
import java.util.List;

/// One of several jobs whose logs are printed together.
///
/// @param kind `task` or `job`, the field that names it in JSON
record LogSource(String kind, String id, long attempt, String state) {
    static List<LogSource> tasks(StokerClient client, String array) {
        return client.jobs().tasks(array, Integer.MAX_VALUE).values().stream()
                .map(task -> new LogSource("task", task.name(), task.attempt(), task.state()))
                .toList();
    }

    /// {@return a service's replicas} While none runs, the last one that ended may say why.
    static List<LogSource> replicas(StokerClient client, String service) {
        Query own = Query.NONE.with("labelSelector", ReplicaTemplate.SERVICE + "=" + service);
        List<Job> jobs =
                new ArrayList<>(
                        client.jobs()
                                .list(own.with("state", "active"), Integer.MAX_VALUE)
                                .values());
        if (jobs.stream().noneMatch(job -> job.status().state().equals("RUNNING"))) {
            jobs.addAll(client.jobs().list(own.with("state", "finished"), 1).values());
        }
        return jobs.reversed().stream()
                .map(job ->
                        new LogSource(
                                "job",
                                JobListColumn.id(job),
                                job.status().attempt(),
                                job.status().state()))
                .distinct()
                .toList();
    }

    boolean runs() {
        return List.of("SCHEDULED", "RUNNING").contains(state);
    }
}
