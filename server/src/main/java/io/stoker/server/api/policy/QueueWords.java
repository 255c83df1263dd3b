package io.stoker.server.api.policy;

import io.stoker.model.Event;
import io.stoker.model.QueueSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.reason.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/// What changed in a queue, in words.
final class QueueWords {

    private record Part(String name, Function<QueueSpec, String> words) {}

    private static final List<Part> PARTS =
            List.of(
                    new Part("state", queue -> queue.paused() ? "paused" : "open"),
                    new Part("weight", queue -> Integer.toString(queue.weight())),
                    new Part("quota", queue -> gpus(queue.quotaGpuMilli())),
                    new Part("borrows", queue -> atMost(queue.borrowGpuMilli())),
                    new Part("lends", queue -> atMost(queue.lendGpuMilli())),
                    new Part("limit", queue -> limit(queue.maxGpuMilli())),
                    new Part("max jobs", queue -> limitOfJobs(queue.maxJobsRunning())),
                    new Part("max GPUs per user", queue -> limit(queue.maxGpuMilliPerUser())),
                    new Part("max jobs per user", queue -> limitOfJobs(queue.maxJobsPerUser())),
                    new Part("budget", QueueWords::budget),
                    new Part("dollars", QueueWords::dollars),
                    new Part("budget mode", queue -> queue.limits().hardBudget() ? "hard" : "soft"),
                    new Part("memory", queue -> amount(queue.limits().maxMemoryMib(), "MiB")),
                    new Part("network", queue -> amount(queue.limits().maxNetworkMbps(), "Mbit/s")),
                    new Part("storage", queue -> amount(queue.limits().maxStorageMib(), "MiB")),
                    new Part("members", queue -> queue.admission().members().toString()),
                    new Part(
                            "nodes",
                            queue ->
                                    queue.admission().nodes().isEmpty()
                                            ? "all"
                                            : queue.admission().nodes()),
                    new Part(
                            "priority",
                            queue -> Integer.toString(queue.admission().usualPriority())),
                    new Part(
                            "max priority",
                            queue ->
                                    queue.admission().maxPriority().stream()
                                            .mapToObj(Integer::toString)
                                            .findAny()
                                            .orElse("any")),
                    new Part(
                            "default time",
                            queue -> TimeRules.limitText(queue.admission().defaultTimeMillis())),
                    new Part(
                            "max time",
                            queue -> TimeRules.limitText(queue.admission().maxTimeMillis())),
                    new Part(
                            "max grace",
                            queue ->
                                    queue.admission().maxGraceMillis() == 0
                                            ? "default"
                                            : TimeRules.limitText(
                                                    queue.admission().maxGraceMillis())),
                    new Part(
                            "memory per GPU",
                            queue -> queue.admission().memoryMibPerGpu() + " MiB"),
                    new Part(
                            "cores per GPU",
                            queue -> Double.toString(queue.admission().cpuMilliPerGpu() / 1_000.0)),
                    new Part(
                            "max waiting per user",
                            queue -> limitOfJobs(queue.admission().maxWaitingPerUser())),
                    new Part("order", queue -> own(queue.order())),
                    new Part("place", queue -> own(queue.place())));

    private QueueWords() {}

    /// {@return such as `queue research: weight 1 -> 3, quota none -> 8 GPUs (ada)`}
    static String changed(Event.QueueChanged event) {
        QueueSpec now = event.queue();
        Optional<QueueSpec> before = event.before();
        QueueSpec was = before.orElseGet(() -> new QueueSpec(now.name(), false));
        List<String> changes = new ArrayList<>();
        for (Part part : PARTS) {
            String old = part.words().apply(was);
            String fresh = part.words().apply(now);
            if (!old.equals(fresh)) {
                changes.add(
                        before.isPresent()
                                ? "%s %s -> %s".formatted(part.name(), old, fresh)
                                : part.name() + " " + fresh);
            }
        }
        String what =
                changes.isEmpty()
                        ? before.isPresent() ? "unchanged" : "open, no quota, no limit"
                        : String.join(", ", changes);
        return "queue %s%s: %s (%s)"
                .formatted(now.name(), before.isPresent() ? "" : " is new", what, event.by());
    }

    private static String gpus(long milli) {
        return milli == 0
                ? "none"
                : milli % 1_000 == 0
                        ? Plural.of(milli / 1_000, "GPU")
                        : String.format(Locale.ROOT, "%.3f GPUs", milli / 1_000.0);
    }

    private static String atMost(long milli) {
        return milli == QueueSpec.UNLIMITED ? "any" : gpus(milli);
    }

    private static String budget(QueueSpec queue) {
        return queue.hasBudget()
                ? String.format(
                        Locale.ROOT,
                        "%.2f GPU-hours every %.2f h",
                        queue.budgetGpuMillis() / 3_600_000.0,
                        queue.budgetWindowMillis() / 3_600_000.0)
                : "none";
    }

    private static String dollars(QueueSpec queue) {
        QueueLimits limits = queue.limits();
        return limits.hasBudget()
                ? String.format(
                        Locale.ROOT,
                        "$%.2f every %.2f h",
                        limits.budgetMicroDollars() / 1e6,
                        limits.budgetWindowMillis() / 3_600_000.0)
                : "none";
    }

    private static String amount(long max, String unit) {
        return max == 0 ? "any" : max + " " + unit;
    }

    private static String own(String name) {
        return name.isEmpty() ? "the cluster's" : name;
    }

    private static String limit(long milli) {
        return milli == 0 ? "none" : gpus(milli);
    }

    private static String limitOfJobs(int jobs) {
        return jobs == 0 ? "any" : Integer.toString(jobs);
    }
}
