package io.stoker.model.queue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A setting that a queue without its own value takes from the nearest queue above. A queue that
/// lists it in `noInherit` takes none, and passes none on. A maximum also binds a queue that sets a
/// higher one.
public enum InheritedSetting {
    MEMBERS("admission.members", q -> !q.admission().members().isEmpty()),
    NODES("admission.nodeSelector", q -> !q.admission().nodes().isEmpty()),
    PRIORITY("admission.priority", q -> q.admission().priority().isPresent()),
    MAX_PRIORITY("admission.maxPriority", q -> q.admission().maxPriority().isPresent()),
    DEFAULT_TIME("admission.defaultTimeSeconds", q -> q.admission().defaultTimeMillis() > 0),
    MAX_TIME("admission.maxTimeSeconds", q -> q.admission().maxTimeMillis() > 0),
    MAX_GRACE("admission.maxGraceSeconds", q -> q.admission().maxGraceMillis() > 0),
    MEMORY_PER_GPU("admission.memoryMibPerGpu", q -> q.admission().memoryMibPerGpu() > 0),
    CPUS_PER_GPU("admission.cpuMilliPerGpu", q -> q.admission().cpuMilliPerGpu() > 0),
    MAX_WAITING_PER_USER("admission.maxWaitingPerUser", q -> q.admission().maxWaitingPerUser() > 0),
    TIER("tier", q -> q.tier() > 0),
    PROTECTED("protected", q -> q.protectsJobs()),
    /// The action comes from the same queue as the time.
    IDLE_GPUS("idleGpusSeconds", q -> q.idleGpusMillis() > 0),
    POWER("powerWatts", q -> q.powerWatts() > 0);

    private static final String NONE = "none";

    private final String key;
    private final Predicate<QueueSpec> isSet;

    InheritedSetting(String key, Predicate<QueueSpec> isSet) {
        this.key = key;
        this.isSet = isSet;
    }

    /// {@return the key of its row in the queues' table}
    public String key() {
        return key;
    }

    /// {@return the name of its option, without the dashes}
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// {@return the nearest queue that sets it: this one, or one above it}
    public Optional<QueueSpec> source(String queue, Function<String, @Nullable QueueSpec> queues) {
        List<QueueSpec> all = sources(queue, queues);
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getFirst());
    }

    /// {@return the queue whose value applies: for a maximum, the one with the lowest}
    public Optional<QueueSpec> binding(String queue, Function<String, @Nullable QueueSpec> queues) {
        ToLongFunction<QueueAdmission> maximum =
                switch (this) {
                    case MAX_PRIORITY -> rules -> rules.maxPriority().orElseThrow();
                    case MAX_TIME -> QueueAdmission::maxTimeMillis;
                    case MAX_GRACE -> QueueAdmission::maxGraceMillis;
                    case MAX_WAITING_PER_USER -> QueueAdmission::maxWaitingPerUser;
                    default -> _ -> 0;
                };
        return sources(queue, queues).stream()
                .min(Comparator.comparingLong(one -> maximum.applyAsLong(one.admission())));
    }

    /// {@return all queues that set it for this one, the nearest first}
    public List<QueueSpec> sources(String queue, Function<String, @Nullable QueueSpec> queues) {
        var found = new ArrayList<QueueSpec>();
        for (String name = queue; !name.isEmpty(); name = QueuePath.parent(name)) {
            if (queues.apply(name) instanceof QueueSpec spec) {
                if (isSet.test(spec)) {
                    found.add(spec);
                }
                if (spec.noInherit().contains(this)) {
                    break;
                }
            }
        }
        return found;
    }

    /// {@return such as `max-time,idle-gpus`, or `none`}
    public static String text(List<InheritedSetting> settings) {
        return settings.isEmpty()
                ? NONE
                : settings.stream().map(InheritedSetting::word).collect(Collectors.joining(","));
    }

    /// @throws IllegalArgumentException that lists the names
    public static List<InheritedSetting> parse(String text) {
        return text.equals(NONE)
                ? List.of()
                : Stream.of(text.split(",", -1)).map(word -> named(word.strip())).toList();
    }

    private static InheritedSetting named(String word) {
        for (InheritedSetting setting : values()) {
            if (setting.word().equals(word)) {
                return setting;
            }
        }
        throw new IllegalArgumentException(
                "noInherit: expected none, or names among %s; found %s"
                        .formatted(
                                text(List.of(values())), word.isEmpty() ? "an empty name" : word));
    }
}
