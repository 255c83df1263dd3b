package io.stoker.server.shell;

import io.stoker.control.bounds.JobBytes;
import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.model.access.User;
import io.stoker.model.command.CarriedJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.service.Service;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Who may still add jobs while the heap is full: users who hold little, from a reserve. The sizes
/// are estimates, and only unfinished work counts.
final class HeapShares {

    /// Room for the largest job file, also in a small heap.
    private static final long MIN_SHARE_BYTES = 2 << 20;

    private final long shareBytes;
    private final long reserveBytes;
    private final Map<String, Long> heldBytes = new HashMap<>();
    private long totalBytes;
    private long maxTotalBytes = Long.MAX_VALUE;

    HeapShares(long heapBytes) {
        shareBytes = Math.max(MIN_SHARE_BYTES, heapBytes / 256);
        reserveBytes = heapBytes / 16;
    }

    /// {@return the jobs and templates that a command adds; a service counts with all its replicas}
    static List<JobSpec> added(Command command, ClusterState state) {
        return switch (command) {
            case ServiceCommand.PutService c ->
                    Collections.nCopies(
                            1 + moreReplicas(state, c.name(), c.spec().scaling().max()),
                            c.spec().template().job());
            case ServiceCommand.ScaleService c
                    when state.services().get(c.name()) instanceof Service service ->
                    Collections.nCopies(
                            moreReplicas(state, c.name(), c.max()),
                            service.spec().template().job());
            case Command.SubmitWorkflow c ->
                    c.workflow().steps().stream()
                            .flatMap(step ->
                                    Collections.nCopies(
                                            1
                                                    + step.service()
                                                            .map(one ->
                                                                    moreReplicas(
                                                                            state,
                                                                            one.name(),
                                                                            one.scaling().max()))
                                                            .orElse(0),
                                            step.job())
                                            .stream())
                            .toList();
            default -> CarriedJobs.of(command);
        };
    }

    /// {@return what a job takes once it runs}
    static long bytes(JobSpec job) {
        return JobBytes.of(job) + (long) JobBytes.WORKER * job.workers();
    }

    private static int moreReplicas(ClusterState state, String name, int max) {
        return Math.max(
                0,
                max
                        - (state.services().get(name) instanceof Service service
                                ? service.spec().scaling().max()
                                : 0));
    }

    void count(ClusterState state) {
        heldBytes.clear();
        totalBytes = 0;
        state.jobs()
                .forEach(job -> {
                    if (!job.state().terminal()) {
                        add(job.spec().user(), bytes(job.spec()));
                    }
                });
        Stream.concat(
                        state.schedules().values().stream()
                                .flatMap(one -> one.spec().jobs().stream()),
                        state.services().values().stream()
                                .flatMap(one -> one.revisions().stream())
                                .map(one -> one.template().job()))
                .forEach(job -> add(job.user(), JobBytes.of(job)));
        if (maxTotalBytes == Long.MAX_VALUE) {
            maxTotalBytes = totalBytes + reserveBytes;
        }
    }

    /// {@return whether the jobs fit into their user's share and the reserve}
    ///
    /// @param dryRun whether they are not counted
    boolean admit(List<JobSpec> jobs, boolean dryRun) {
        String user = jobs.getFirst().user();
        long bytes = jobs.stream().mapToLong(HeapShares::bytes).sum();
        boolean fits =
                heldBytes.getOrDefault(User.hostOf(user), 0L) + bytes <= shareBytes
                        && totalBytes + bytes <= maxTotalBytes;
        if (fits && !dryRun) {
            add(user, bytes);
        }
        return fits;
    }

    private void add(String user, long bytes) {
        heldBytes.merge(User.hostOf(user), bytes, Long::sum);
        totalBytes += bytes;
    }
}
