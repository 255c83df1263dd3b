package io.stoker.cli.verb;

import io.stoker.api.job.Job;
import io.stoker.client.Items;
import io.stoker.client.Jobs;
import io.stoker.client.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads jobs one after the other, many with each request.
public final class JobReads {
    private final Jobs jobs;
    private final List<String> ids;
    private final Map<String, Reply<Job>> read = new HashMap<>();

    /// @param ids in the order in which they will be asked for
    public JobReads(Jobs jobs, List<String> ids) {
        this.jobs = jobs;
        this.ids = ids.stream().filter(id -> id.matches("\\d{1,18}(_\\d{1,9})?")).toList();
    }

    /// {@return the job as it was at this call or an earlier one}
    public Reply<Job> get(String id) {
        if (!read.containsKey(id) && from(id).size() > 1) {
            keep(jobs.getAll(from(id)));
        }
        // Its own route says why a job is missing.
        return read.get(id) instanceof Reply<Job> job ? job : jobs.get(id);
    }

    /// Does as [Jobs#await], and keeps the next jobs that have ended meanwhile.
    public Reply<Job> await(String id, String goal, long millis) {
        if (read.get(id) instanceof Reply<Job> job && JobStates.ended(job.value())) {
            return job;
        }
        if (from(id).size() > 1) {
            keep(jobs.awaitAll(from(id), goal, millis));
        } else {
            read.put(id, jobs.await(id, goal, millis));
        }
        return get(id);
    }

    /// {@return the ids of one request that begins with this one}
    private List<String> from(String id) {
        int first = ids.indexOf(id);
        return first < 0
                ? List.of()
                : ids.subList(first, Math.min(ids.size(), first + Jobs.MAX_READ_JOBS));
    }

    private void keep(Items<Job> page) {
        read.clear();
        for (int i = 0; i < page.values().size(); i++) {
            Job job = page.values().get(i);
            var reply = new Reply<>(job, page.json().at("items").items().get(i), 200, false);
            read.put(Long.toString(job.metadata().id()), reply);
            if (job.metadata().task() instanceof Job.ArrayTask task) {
                read.put(task.name(), reply);
            }
        }
    }
}
