package io.stoker.server.api.node;

import io.stoker.api.node.GpuHolder;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Who holds what on which node, gathered in one pass over the jobs.
public final class Places {

    private final Map<Integer, List<Place>> byNode = new HashMap<>();

    /// One worker's hold.
    record Place(JobImage job, WorkerImage worker) {}

    private Places() {}

    public static Places of(Views views) {
        Places places = new Places();
        for (JobImage job : views.jobs()) {
            places.add(job);
        }
        return places;
    }

    private void add(JobImage job) {
        if (job.attempts().isEmpty()) {
            return;
        }
        AttemptImage newest = job.attempts().getLast();
        for (WorkerImage worker : newest.workers()) {
            if (worker.holding()) {
                byNode.computeIfAbsent(worker.allocation().nodeId(), ignored -> new ArrayList<>())
                        .add(new Place(job, worker));
            }
        }
    }

    /// {@return what is held on a node}
    List<Place> on(int nodeId) {
        return byNode.getOrDefault(nodeId, List.of());
    }

    /// {@return the users who hold GPUs, those with the most first}
    List<GpuHolder> holders() {
        Map<String, Long> milli = new HashMap<>();
        Map<String, Set<Long>> jobs = new HashMap<>();
        for (Place place : byNode.values().stream().flatMap(List::stream).toList()) {
            Allocation held = place.worker().allocation();
            if (held.gpuMask() != 0) {
                String user = place.job().spec().user();
                milli.merge(
                        user, (long) Long.bitCount(held.gpuMask()) * held.milliEach(), Long::sum);
                jobs.computeIfAbsent(user, _ -> new HashSet<>()).add(place.job().id());
            }
        }
        return jobs.entrySet().stream()
                .map(one ->
                        new GpuHolder(
                                one.getKey(),
                                milli.getOrDefault(one.getKey(), 0L),
                                one.getValue().size()))
                .sorted(
                        Comparator.comparingLong(GpuHolder::gpuMilli)
                                .reversed()
                                .thenComparing(GpuHolder::user))
                .toList();
    }

    /// {@return the jobs that hold something on a node, each once}
    public List<Long> jobsOn(int nodeId) {
        return on(nodeId).stream().map(place -> place.job().id()).distinct().toList();
    }

    /// {@return the names of the tasks among those jobs, by job number}
    Map<String, String> tasksOn(int nodeId) {
        Map<String, String> names = new TreeMap<>();
        for (Place place : on(nodeId)) {
            JobImage job = place.job();
            job.spec().task().ifPresent(task -> names.put(Long.toString(job.id()), task.text()));
        }
        return names;
    }
}
