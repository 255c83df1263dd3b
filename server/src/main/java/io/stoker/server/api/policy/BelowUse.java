package io.stoker.server.api.policy;

import io.stoker.model.QueueSpec;
import io.stoker.spec.document.Fields;

/// Refuses to lower what a queue is allowed below what it uses, unless the caller says that this is
/// meant: its jobs might be stopped for others then, and whoever mistyped a number should hear of
/// it.
///
/// Looks at the views: a job that starts at the same moment is not seen.
final class BelowUse {

    private BelowUse() {}

    /// Notes each field that falls below what is used now.
    ///
    /// @param ownGpuMilli what the queue's jobs hold
    /// @param quotaUsedMilli what they and those of the queues below it hold of its own quota
    /// @param ownJobs its jobs that hold a place
    static void check(
            Fields fields,
            QueueSpec known,
            QueueSpec wanted,
            long ownGpuMilli,
            long quotaUsedMilli,
            int ownJobs) {
        if (fields.truth("belowUse").orElse(false)) {
            return;
        }
        long quota = Math.min(known.quotaGpuMilli(), quotaUsedMilli);
        if (wanted.quotaGpuMilli() < quota) {
            refuse(fields, "quotaGpuMilli", quota, wanted.quotaGpuMilli());
        }
        if (lowered(known.maxGpuMilli(), wanted.maxGpuMilli(), ownGpuMilli)) {
            refuse(fields, "maxGpuMilli", ownGpuMilli, wanted.maxGpuMilli());
        }
        if (lowered(known.maxJobsRunning(), wanted.maxJobsRunning(), ownJobs)) {
            refuse(fields, "maxJobsRunning", ownJobs, wanted.maxJobsRunning());
        }
    }

    /// 0 stands for no limit.
    private static boolean lowered(long known, long wanted, long used) {
        return wanted != 0 && wanted < used && (known == 0 || wanted < known);
    }

    private static void refuse(Fields fields, String name, long used, long wanted) {
        fields.wrong(
                name,
                "expected at least %d, which its jobs use now, found %d; with belowUse (--below-use) it is set anyway: running jobs continue, and no more start"
                        .formatted(used, wanted));
    }
}
