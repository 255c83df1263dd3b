package io.stoker.model;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How reasons name amounts, times and rules.
final class ReasonWords {

    private ReasonWords() {}

    static String limit(
            int jobs, int maxJobs, long gpuMilli, long wantedGpuMilli, long maxGpuMilli) {
        return maxJobs > 0 && jobs >= maxJobs
                ? "has %d jobs at work and may have %d".formatted(jobs, maxJobs)
                : "holds %s GPUs and may hold %s; this job wants %s"
                        .formatted(gpus(gpuMilli), gpus(maxGpuMilli), gpus(wantedGpuMilli));
    }

    static String shortened(DependencyRules rules) {
        int shown = Math.min(rules.conditions().size(), 5);
        String text = new DependencyRules(rules.any(), rules.conditions().subList(0, shown)).text();
        int more = rules.conditions().size() - shown;
        return more == 0 ? text : "%s and %d more".formatted(text, more);
    }

    static String gpus(long milli) {
        return milli % 1_000 == 0
                ? Long.toString(milli / 1_000)
                : String.format(java.util.Locale.ROOT, "%.3f", milli / 1_000.0);
    }

    static String count(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    static String hours(long gpuMillis) {
        return String.format(java.util.Locale.ROOT, "%.2f", gpuMillis / 3_600_000.0);
    }

    static String jobs(List<Long> ids) {
        String some = ids.stream().limit(5).map(String::valueOf).collect(Collectors.joining(", "));
        return (ids.size() == 1 ? "job " : "jobs ")
                + some
                + (ids.size() > 5 ? " and %d more".formatted(ids.size() - 5) : "");
    }

    static String span(long from, long until) {
        return "from %s %s"
                .formatted(
                        java.time.Instant.ofEpochMilli(from),
                        until == Long.MAX_VALUE
                                ? "on"
                                : "to " + java.time.Instant.ofEpochMilli(until));
    }

    static String message(PendingReason.QueueQuota why) {
        return "queue %s holds %s GPUs of its quota of %s%s and may take %s more now; this job wants %s"
                .formatted(
                        why.queue(),
                        gpus(why.gpuMilli()),
                        gpus(why.quotaGpuMilli()),
                        why.borrowGpuMilli() < 0
                                ? ""
                                : ", may borrow up to %s".formatted(gpus(why.borrowGpuMilli())),
                        gpus(why.availableGpuMilli()),
                        gpus(why.wantedGpuMilli()));
    }

    static String message(PendingReason.BudgetExhausted why) {
        return "queue %s has spent %s of its %s GPU-hours and runs jobs for %s more; this job wants %s; the next budget begins at %s"
                .formatted(
                        why.queue(),
                        hours(why.spentGpuMillis()),
                        hours(why.budgetGpuMillis()),
                        hours(why.committedGpuMillis()),
                        hours(why.wantedGpuMillis()),
                        java.time.Instant.ofEpochMilli(why.refillsAt()));
    }

    static String message(PendingReason.UserLimit why) {
        return "user %s in queue %s %s"
                .formatted(
                        why.user(),
                        why.queue(),
                        limit(
                                why.jobs(),
                                why.maxJobs(),
                                why.gpuMilli(),
                                why.wantedGpuMilli(),
                                why.maxGpuMilli()));
    }

    static String message(PendingReason.QueueLimit why) {
        return "queue %s %s"
                .formatted(
                        why.queue(),
                        limit(
                                why.jobs(),
                                why.maxJobs(),
                                why.gpuMilli(),
                                why.wantedGpuMilli(),
                                why.maxGpuMilli()));
    }

    static String message(PendingReason.NoNodes why) {
        String realm = why.realm().name().toLowerCase(java.util.Locale.ROOT);
        String none = "no %s node is available".formatted(realm);
        return why.closedNodes() == 0
                ? none
                : "%s (%d %s lost, not responding, drained or suspended)"
                        .formatted(none, why.closedNodes(), why.closedNodes() == 1 ? "is" : "are");
    }

    static String message(PendingReason.NoCapacityOfType why) {
        return "no available node has GPUs"
                + (why.types().isEmpty() ? "" : " of type " + String.join("|", why.types()))
                + (why.memoryMib() == 0 ? "" : " with %d MiB or more".formatted(why.memoryMib()));
    }

    static String message(PendingReason.Resources why) {
        long free = why.freeGpuMilli();
        boolean obvious = why.fittingWorkers() == 0 && free < why.wantedGpuMilli();
        return "it needs %s, and %s free on the nodes it may use%s"
                .formatted(
                        amount(why.wantedGpuMilli(), "GPU"),
                        free == 0 ? "none are" : gpus(free) + (free == 1_000 ? " is" : " are"),
                        obvious ? "" : fitting(why.fittingWorkers(), why.wantedWorkers()));
    }

    static String message(PendingReason.HostResources why) {
        String needs =
                Stream.of(
                                why.cpuMilli() == 0 ? "" : amount(why.cpuMilli(), "core"),
                                why.memoryMib() == 0 ? "" : why.memoryMib() + " MiB of memory",
                                why.networkMbps() == 0 ? "" : why.networkMbps() + " Mbit/s",
                                why.scratchMib() == 0
                                        ? ""
                                        : why.scratchMib() + " MiB of scratch space",
                                why.named().isEmpty() ? "" : why.named().toString())
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining(", "));
        return "enough GPUs are free, but each worker also needs %s on its node%s"
                .formatted(
                        needs.isEmpty() ? "room" : needs,
                        fitting(why.fittingWorkers(), why.wantedWorkers()));
    }

    private static String amount(long milli, String unit) {
        return gpus(milli) + " " + unit + (milli == 1_000 ? "" : "s");
    }

    private static String fitting(int fitting, int wanted) {
        return fitting == 0
                ? "; no worker would fit now"
                : "; %d of %s would fit now".formatted(fitting, count(wanted, "worker"));
    }

    static String message(PendingReason.NodesResuming why) {
        return why.nodes().isEmpty()
                ? "pool %s has to resume nodes for it, but %s; it tries again at %s"
                        .formatted(
                                why.pool(),
                                why.error(),
                                java.time.Instant.ofEpochMilli(why.retryAt()))
                : "nodes of pool %s are being resumed for it: %s"
                        .formatted(why.pool(), HostList.of(why.nodes()));
    }
}
