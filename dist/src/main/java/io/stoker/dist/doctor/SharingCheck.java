package io.stoker.dist.doctor;

import io.stoker.api.policy.AdmissionRules;
import io.stoker.api.policy.Queue;
import io.stoker.cli.core.CliFailure;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// Whether the queues of a cluster with several users limit what each can do.
public final class SharingCheck {

    private static final String SUBJECT = "queues";
    private static final int MAX_QUEUES = 10_000;
    private static final int MAX_NAMED = 5;

    private SharingCheck() {}

    /// {@return nothing without a reachable cluster, or when the caller sees only one user}
    public static Optional<Check> of(Supplier<StokerClient> connect) {
        try {
            StokerClient client = connect.get();
            return client.users().list(Query.NONE, 2).values().size() < 2
                    ? Optional.empty()
                    : Optional.of(judge(client.queues().list(Query.NONE, MAX_QUEUES).values()));
        } catch (ClientException | CliFailure noCluster) {
            return Optional.empty();
        }
    }

    private static Check judge(List<Queue> queues) {
        List<String> open =
                queues.stream()
                        .filter(queue -> !missing(queue).isEmpty())
                        .map(queue ->
                                "%s has no %s"
                                        .formatted(
                                                queue.metadata().name(),
                                                String.join(", ", missing(queue))))
                        .toList();
        if (open.isEmpty()) {
            return Check.ok(SUBJECT, "all have admission limits");
        }
        return Check.note(
                SUBJECT,
                "the cluster is shared, and queues lack limits: "
                        + String.join("; ", open.subList(0, Math.min(open.size(), MAX_NAMED)))
                        + (open.size() > MAX_NAMED
                                ? "; and %d more".formatted(open.size() - MAX_NAMED)
                                : ""),
                "stoker queue set NAME --members USER,@GROUP --max-priority normal --max-time 2d");
    }

    /// A queue for everybody needs limits on each job, and one with a quota or budget needs
    /// members. A job without a time limit could outrun a soft budget.
    private static List<String> missing(Queue queue) {
        AdmissionRules rules =
                Objects.requireNonNullElse(queue.status().admission(), AdmissionRules.OPEN);
        Queue.Spec spec = queue.spec();
        var missing = new ArrayList<String>();
        if (rules.members().isEmpty()
                && (spec.quotaGpuMilli() > 0
                        || spec.budgetGpuSeconds() > 0
                        || spec.budgetDollars() > 0)) {
            missing.add("members");
        }
        if (rules.maxPriority() == null) {
            missing.add("maximum priority");
        }
        boolean soft =
                (spec.budgetGpuSeconds() > 0 || spec.budgetDollars() > 0)
                        && !Boolean.TRUE.equals(spec.hardBudget());
        if ((rules.members().isEmpty() || soft) && rules.maxTimeSeconds() == 0) {
            missing.add("maximum time");
        }
        return missing;
    }
}
