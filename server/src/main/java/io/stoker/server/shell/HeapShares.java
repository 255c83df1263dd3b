package io.stoker.server.shell;

import io.stoker.control.state.ClusterState;
import io.stoker.model.CarriedJobs;
import io.stoker.model.Command;
import io.stoker.model.JobSpec;
import io.stoker.model.Service;
import io.stoker.model.ServiceCommand;
import io.stoker.model.User;
import io.stoker.model.Workload;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Who may still add jobs while the heap is full: users who hold little, from a reserve. The sizes
/// are estimates, counted when the heap fills up and after each full collection.
final class HeapShares {

    private static final int JOB_BYTES = 1_024;
    private static final int TEXT_BYTES = 48;

    private final long shareBytes;
    private final long reserveBytes;
    private final Map<String, Long> heldBytes = new HashMap<>();
    private long totalBytes;
    private long maxTotalBytes = Long.MAX_VALUE;

    HeapShares(long heapBytes) {
        shareBytes = heapBytes / 256;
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
            default -> CarriedJobs.of(command);
        };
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
                .forEach(job ->
                        add(
                                job.spec().user(),
                                job.array() == null ? bytes(job.spec()) : JOB_BYTES));
        Stream.concat(
                        state.schedules().values().stream().map(one -> one.spec().job()),
                        state.services().values().stream()
                                .flatMap(one -> one.revisions().stream())
                                .map(one -> one.template().job()))
                .forEach(job -> add(job.user(), bytes(job)));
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

    private static long bytes(JobSpec job) {
        long program =
                switch (job.workload()) {
                    case Workload.Exec exec -> bytes(exec.argv());
                    case Workload.Script script ->
                            script.text().length() + bytes(script.arguments());
                    case Workload.Builtin builtin -> bytes(builtin.parameters());
                };
        long entries =
                job.dependencies().conditions().size() + job.roles().size() + job.inputs().size();
        return JOB_BYTES
                + program
                + bytes(job.environment())
                + bytes(job.labels())
                + TEXT_BYTES * entries;
    }

    private static long bytes(Map<String, String> texts) {
        return texts.isEmpty() ? 0 : bytes(texts.keySet()) + bytes(texts.values());
    }

    private static long bytes(Collection<String> texts) {
        long sum = 0;
        for (String text : texts) {
            sum += TEXT_BYTES + text.length();
        }
        return sum;
    }
}
