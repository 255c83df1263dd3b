package io.stoker.model.gang;

import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.Workload;
import io.stoker.model.interactive.Interactive;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Answers what follows from the [Role.Program]s of a job. A rank is a `STOKER_RANK`.
public final class RolePrograms {
    /// Stands before `ROLE:NAME` for a variable that only one role gets.
    private static final String PREFIX = "role:";

    private RolePrograms() {}

    /// {@return the index of a rank's role}
    public static int indexOf(JobSpec job, int rank) {
        return indexOf(job.roles(), rank);
    }

    public static int indexOf(List<Role> roles, int rank) {
        int index = 0;
        int end = roles.getFirst().workers();
        while (rank >= end && index + 1 < roles.size()) {
            end += roles.get(++index).workers();
        }
        return index;
    }

    public static int firstRank(JobSpec job, int index) {
        return job.roles().stream().limit(index).mapToInt(Role::workers).sum();
    }

    /// {@return what a rank's role has of its own}
    public static Role.Program of(JobSpec job, int rank) {
        return job.programs().isEmpty()
                ? Role.Program.OF_JOB
                : job.programs().get(indexOf(job, rank));
    }

    public static boolean hasPrimary(JobSpec job) {
        return !job.programs().isEmpty() && job.programs().stream().anyMatch(Role.Program::primary);
    }

    /// {@return whether the job ends only after this rank has}
    public static boolean isAwaited(JobSpec job, int rank) {
        return !hasPrimary(job) || of(job, rank).primary();
    }

    /// {@return how many workers the job waits for}
    public static int awaitedWorkers(JobSpec job) {
        return hasPrimary(job)
                ? IntStream.range(0, job.roles().size())
                        .filter(i -> job.programs().get(i).primary())
                        .map(i -> job.roles().get(i).workers())
                        .sum()
                : job.workers();
    }

    /// {@return the first rank that the job waits for}
    public static int leadRank(JobSpec job) {
        for (int i = 0; i < job.programs().size(); i++) {
            if (job.programs().get(i).primary()) {
                return firstRank(job, i);
            }
        }
        return 0;
    }

    /// {@return whether some role's workers restart while the job goes on}
    public static boolean restartsAlone(JobSpec job) {
        return !job.programs().isEmpty()
                && job.programs().stream().anyMatch(one -> one.group() > 0);
    }

    /// {@return whether some role runs the job's own `run`}
    public static boolean usesRunOfJob(JobSpec job) {
        return job.programs().isEmpty()
                || job.programs().stream().anyMatch(one -> one.run().isEmpty());
    }

    /// {@return a number that the ranks of one `torchrun` share} That spans a role with its own
    /// `run`, or all the other roles.
    public static int spanOf(JobSpec job, int rank) {
        return of(job, rank).run().isPresent() ? indexOf(job, rank) : -1;
    }

    /// {@return how many ranks below `end` are in the span of `rank`}
    public static int inSpanBelow(JobSpec job, int rank, int end) {
        int span = spanOf(job, rank);
        int count = 0;
        int first = 0;
        for (int i = 0; i < job.programs().size(); i++) {
            int workers = job.roles().get(i).workers();
            if (span == (job.programs().get(i).run().isPresent() ? i : -1)) {
                count += Math.clamp(end - first, 0, workers);
            }
            first += workers;
        }
        return count;
    }

    /// {@return the names of a role's ports}
    public static List<String> ports(JobSpec job, int index) {
        List<String> own = job.programs().get(index).ports();
        return own.isEmpty() ? Interactive.of(job.labels()).ports() : own;
    }

    /// {@return a job of only a rank's role, which is what a search for its successor must place}
    public static JobSpec narrowed(JobSpec job, int rank, int workers) {
        if (job.programs().isEmpty()) {
            return job;
        }
        int index = indexOf(job, rank);
        Role role = job.roles().get(index);
        return job.toBuilder()
                .roles(List.of(new Role(role.name(), workers, role.worker())))
                .programs(List.of())
                .workers(workers)
                .build();
    }

    /// {@return the job's programs with a replacement for each `run`}
    public static List<Role.Program> blanked(JobSpec job, Workload blank) {
        return job.programs().isEmpty()
                ? List.of()
                : job.programs().stream().map(one -> one.blankedAs(blank)).toList();
    }

    /// {@return the name under which a job holds a variable of one role}
    public static String variable(String role, String name) {
        return PREFIX + role + ":" + name;
    }

    public static boolean isOfRole(String stored) {
        return stored.startsWith(PREFIX);
    }

    /// {@return the name that the workers see}
    public static String plainName(String stored) {
        return isOfRole(stored) ? stored.substring(stored.lastIndexOf(':') + 1) : stored;
    }

    /// {@return one role's variables under their plain names, in a new map}
    public static SortedMap<String, String> variables(
            SortedMap<String, String> stored, String role) {
        var own = new TreeMap<String, String>();
        String prefix = variable(role, "");
        stored.subMap(prefix, prefix + Character.MAX_VALUE)
                .forEach((name, value) -> own.put(plainName(name), value));
        return own;
    }

    /// {@return the name of a role as part of a variable's name}
    public static String inVariable(String role) {
        return role.toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
