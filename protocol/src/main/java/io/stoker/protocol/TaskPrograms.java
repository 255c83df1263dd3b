package io.stoker.protocol;

import io.stoker.protocol.proto.JobRecord;
import io.stoker.protocol.proto.JobSpec;

/// The tasks of an array share one script in memory, and a snapshot must not hold it once for each:
/// a task leaves out what the job before it runs too. Sees the jobs of one snapshot in their order.
final class TaskPrograms {

    private JobSpec before = JobSpec.getDefaultInstance();

    /// {@return the next job as it is written}
    JobRecord shorten(JobRecord job) {
        JobSpec spec = job.getSpec();
        boolean same =
                spec.hasTask()
                        && spec.getWorkload().equals(before.getWorkload())
                        && spec.getEnvironmentList().equals(before.getEnvironmentList())
                        && spec.getLabelsList().equals(before.getLabelsList());
        before = spec;
        if (!same) {
            return job;
        }
        JobSpec.Builder rest = spec.toBuilder().clearWorkload().clearEnvironment().clearLabels();
        return job.toBuilder().setSpec(rest).setSameProgram(true).build();
    }

    /// {@return the next job that was read, whole}
    JobRecord complete(JobRecord job) {
        if (!job.getSameProgram()) {
            before = job.getSpec();
            return job;
        }
        JobSpec.Builder whole =
                job.getSpec().toBuilder()
                        .setWorkload(before.getWorkload())
                        .addAllEnvironment(before.getEnvironmentList())
                        .addAllLabels(before.getLabelsList());
        return job.toBuilder().setSpec(whole).build();
    }
}
