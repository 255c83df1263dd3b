package io.stoker.server.view;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What the workers of each job used. Soft state, bounded: after a restart of the controller the
/// sums begin anew, but for processor time, which nodes count themselves; the job that was measured
/// longest ago is forgotten first. Safe for use by several threads.
final class UseHistory {

    private static final int MOST_JOBS = 5_000;
    private static final int MOST_WORKERS = 4_096;

    /// A longer silence says nothing about the time in between.
    private static final long LONGEST_STEP_MILLIS = 30_000;

    private record Member(long epoch, int rank) {}

    private record Measured(long at, WorkerUse use) {}

    private final LinkedHashMap<Long, Map<Member, Measured>> jobs = new LinkedHashMap<>();

    synchronized void hear(WorkerUse.Look look) {
        Map<Member, Measured> job =
                Optional.ofNullable(jobs.remove(look.jobId())).orElseGet(LinkedHashMap::new);
        jobs.putLast(look.jobId(), job);
        Member member = new Member(look.epoch(), look.rank());
        Measured before = job.get(member);
        if (before != null) {
            long since = Math.clamp(look.at() - before.at(), 0, LONGEST_STEP_MILLIS);
            job.put(member, new Measured(look.at(), before.use().with(look, since)));
        } else if (job.size() < MOST_WORKERS) {
            job.put(member, new Measured(look.at(), WorkerUse.first(look)));
        }
        if (jobs.size() > MOST_JOBS) {
            jobs.pollFirstEntry();
        }
    }

    /// {@return the workers of a job that were measured, those of earlier attempts too}
    synchronized List<WorkerUse> of(long jobId) {
        return jobs.getOrDefault(jobId, Map.of()).values().stream().map(Measured::use).toList();
    }
}
