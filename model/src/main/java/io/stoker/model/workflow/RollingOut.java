package io.stoker.model.workflow;

import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.pending.PendingReason;
import java.util.Optional;

/// The job of a step with `kind: Service` stays pending until its rollout has ended.
public record RollingOut(String service) implements PendingReason.Further {
    public static Optional<PendingReason> of(JobSpec job) {
        return ReplicaTemplate.isRollout(job) && job.dependencies().isNone()
                ? Optional.of(
                        new RollingOut(job.labels().getOrDefault(ReplicaTemplate.ROLLOUT, "")))
                : Optional.empty();
    }

    @Override
    public String code() {
        return "RollingOut";
    }

    @Override
    public String message() {
        return "waits for the rollout of service %1$s; `stoker service %1$s` shows it, and whether a canary awaits promotion"
                .formatted(service);
    }
}
