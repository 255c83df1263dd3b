package io.stoker.model.queue;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.JobSpecBuilder;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.Role;
import io.stoker.model.StopRules;
import io.stoker.model.access.User;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSelector;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which jobs a queue accepts, and what it fills in. An empty or zero field is not set.
///
/// @param members user names, and group names after `@`
/// @param memoryMibPerGpu for a worker that asks for no memory
/// @param cpuMilliPerGpu for a worker that asks for no cores
/// @param maxWaitingPerUser each task of an array counts
/// @param maxGraceMillis a longer grace period, and a replica's longer drain time, are cut to it
/// @param nodes a [NodeSelector] for all its jobs, also those that wait already
/// @param priority of jobs that name none
@RecordBuilder
public record QueueAdmission(
        List<String> members,
        OptionalInt maxPriority,
        long defaultTimeMillis,
        long maxTimeMillis,
        long memoryMibPerGpu,
        int cpuMilliPerGpu,
        int maxWaitingPerUser,
        long maxGraceMillis,
        String nodes,
        OptionalInt priority) {

    /// Accepts every job as it is.
    public static final QueueAdmission OPEN =
            new QueueAdmission(
                    List.of(), OptionalInt.empty(), 0, 0, 0, 0, 0, 0, "", OptionalInt.empty());

    public static final int MAX_MEMBERS = 1_000;

    public static final int MAX_NODES_LENGTH = 1 << 16;

    /// Ten years.
    public static final long MAX_TIME_MILLIS = 3_650L * 86_400_000;

    private static final long DEFAULT_MAX_GRACE_MILLIS = 300_000;

    public static final long MAX_MEMORY_MIB_PER_GPU = 1L << 30;
    public static final int MAX_CPU_MILLI_PER_GPU = 10_000_000;

    public QueueAdmission {
        members = members.stream().distinct().toList();
        QueueSpec.require("members", members.size(), 0, MAX_MEMBERS);
        members.forEach(member ->
                JobSpec.requireText(
                        "members", userOf(member), member.startsWith("@") ? 128 : User.MAX_NAME));
        QueueSpec.require("maxPriority", maxPriority.orElse(0), -1_000_000, 1_000_000);
        QueueSpec.require(
                "defaultTime", defaultTimeMillis, 0, either(maxTimeMillis, MAX_TIME_MILLIS));
        QueueSpec.require("maxTime", maxTimeMillis, 0, MAX_TIME_MILLIS);
        QueueSpec.require("memoryMibPerGpu", memoryMibPerGpu, 0, MAX_MEMORY_MIB_PER_GPU);
        QueueSpec.require("cpuMilliPerGpu", cpuMilliPerGpu, 0, MAX_CPU_MILLI_PER_GPU);
        QueueSpec.require("maxWaitingPerUser", maxWaitingPerUser, 0, QueueSpec.MAX_JOBS);
        QueueSpec.require("maxGrace", maxGraceMillis, 0, StopRules.LONGEST_MILLIS);
        QueueSpec.require("nodeSelector", nodes.length(), 0, MAX_NODES_LENGTH);
        QueueSpec.require("priority", priority.orElse(0), -1_000_000, 1_000_000);
    }

    /// {@return what is set for a queue} A maximum is the lowest of the queue and those above it.
    /// Another field that it does not set comes from the nearest queue above. `noInherit` ends
    /// both.
    public static QueueAdmission of(String queue, Function<String, @Nullable QueueSpec> queues) {
        return set(queue, queues, FeatureLevel.NEWEST);
    }

    /// {@return the rules as they hold at a feature level} Without a bound on the grace period, a
    /// job could outlast the maximum time by a day.
    public static QueueAdmission of(
            String queue, Function<String, @Nullable QueueSpec> queues, int featureLevel) {
        QueueAdmission rules = set(queue, queues, featureLevel);
        return ClusterFeature.GRACE_LIMITS.isOn(featureLevel) && rules.maxTimeMillis > 0
                ? rules.withBoundedGrace()
                : rules;
    }

    private static QueueAdmission set(
            String queue, Function<String, @Nullable QueueSpec> queues, int featureLevel) {
        if (queue.indexOf('/') < 0) {
            return queues.apply(queue) instanceof QueueSpec top
                    ? top.limits().hardBudget()
                            ? top.admission().withBoundedGrace()
                            : top.admission()
                    : OPEN;
        }
        boolean nested = ClusterFeature.NESTED_LIMITS.isOn(featureLevel);
        QueueAdmission rules = OPEN;
        boolean hardBudget = false;
        for (String name : QueuePath.upward(queue).reversed()) {
            if (queues.apply(name) instanceof QueueSpec spec) {
                rules =
                        spec.admission()
                                .below(
                                        spec.noInherit().isEmpty()
                                                ? rules
                                                : rules.without(spec.noInherit()),
                                        nested);
                hardBudget |= spec.limits().hardBudget() && (nested || name.equals(queue));
            }
        }
        return hardBudget ? rules.withBoundedGrace() : rules;
    }

    private QueueAdmission without(List<InheritedSetting> settings) {
        QueueAdmissionBuilder rest = QueueAdmissionBuilder.builder(this);
        for (InheritedSetting setting : settings) {
            rest =
                    switch (setting) {
                        case MEMBERS -> rest.members(List.of());
                        case NODES -> rest.nodes("");
                        case PRIORITY -> rest.priority(OptionalInt.empty());
                        case MAX_PRIORITY -> rest.maxPriority(OptionalInt.empty());
                        case DEFAULT_TIME -> rest.defaultTimeMillis(0);
                        case MAX_TIME -> rest.maxTimeMillis(0);
                        case MAX_GRACE -> rest.maxGraceMillis(0);
                        case MEMORY_PER_GPU -> rest.memoryMibPerGpu(0);
                        case CPUS_PER_GPU -> rest.cpuMilliPerGpu(0);
                        case MAX_WAITING_PER_USER -> rest.maxWaitingPerUser(0);
                        case TIER, PROTECTED, IDLE_GPUS, POWER -> rest;
                    };
        }
        return rest.build();
    }

    private QueueAdmission below(QueueAdmission above, boolean lowest) {
        if (above.isOpen()) {
            return this;
        }
        LongBinaryOperator maximum = lowest ? QueueAdmission::lower : QueueAdmission::either;
        long maxTime = maximum.applyAsLong(maxTimeMillis, above.maxTimeMillis);
        long defaultTime = either(defaultTimeMillis, above.defaultTimeMillis);
        return new QueueAdmission(
                members.isEmpty() ? above.members : members,
                maxPriority.isEmpty()
                        ? above.maxPriority
                        : lowest
                                ? OptionalInt.of(above.capped(maxPriority.getAsInt()))
                                : maxPriority,
                maxTime > 0 ? Math.min(defaultTime, maxTime) : defaultTime,
                maxTime,
                either(memoryMibPerGpu, above.memoryMibPerGpu),
                (int) either(cpuMilliPerGpu, above.cpuMilliPerGpu),
                (int) maximum.applyAsLong(maxWaitingPerUser, above.maxWaitingPerUser),
                maximum.applyAsLong(maxGraceMillis, above.maxGraceMillis),
                nodes.isEmpty() ? above.nodes : nodes,
                priority.isEmpty() ? above.priority : priority);
    }

    private QueueAdmission withBoundedGrace() {
        return maxGraceMillis > 0
                ? this
                : QueueAdmissionBuilder.builder(this)
                        .maxGraceMillis(DEFAULT_MAX_GRACE_MILLIS)
                        .build();
    }

    /// {@return the rules for a job of this queue that also names a partition and a QOS} Members
    /// and the number of waiting jobs stay this queue's.
    public QueueAdmission beside(QueueAdmission partition, QueueAdmission qos) {
        long maxTime = lower(either(qos.maxTimeMillis, maxTimeMillis), partition.maxTimeMillis);
        long defaultTime =
                either(
                        qos.defaultTimeMillis,
                        either(partition.defaultTimeMillis, defaultTimeMillis));
        OptionalInt base = partition.priority.isPresent() ? partition.priority : priority;
        // A QOS adds what it has above or below the normal priority.
        OptionalInt usual =
                qos.priority.isEmpty()
                        ? base
                        : OptionalInt.of(
                                Math.clamp(
                                        (long) qos.priority.getAsInt()
                                                + base.orElse(JobSpec.NORMAL_PRIORITY)
                                                - JobSpec.NORMAL_PRIORITY,
                                        -JobSpec.MAX_PRIORITY,
                                        JobSpec.MAX_PRIORITY));
        OptionalInt cap =
                Stream.of(qos, partition, this).flatMapToInt(one -> one.maxPriority.stream()).min();
        return new QueueAdmission(
                members,
                cap.stream().map(one -> Math.max(one, qos.priority.orElse(one))).findAny(),
                maxTime > 0 ? Math.min(defaultTime, maxTime) : defaultTime,
                maxTime,
                either(partition.memoryMibPerGpu, either(memoryMibPerGpu, qos.memoryMibPerGpu)),
                (int) either(partition.cpuMilliPerGpu, either(cpuMilliPerGpu, qos.cpuMilliPerGpu)),
                maxWaitingPerUser,
                lower(maxGraceMillis, lower(partition.maxGraceMillis, qos.maxGraceMillis)),
                nodes,
                usual);
    }

    /// {@return the lower of those that are set}
    private static long lower(long first, long second) {
        return first > 0 && second > 0 ? Math.min(first, second) : either(first, second);
    }

    /// {@return the priority of a job that names none}
    public int usualPriority() {
        return capped(priority.orElse(JobSpec.NORMAL_PRIORITY));
    }

    private static long either(long first, long second) {
        return first > 0 ? first : second;
    }

    public boolean isOpen() {
        return this == OPEN || equals(OPEN);
    }

    /// {@return the groups among the members, without `@`}
    public List<String> groups() {
        return members.stream()
                .filter(one -> one.startsWith("@"))
                .map(one -> one.substring(1))
                .toList();
    }

    /// {@return whether the members include a user, one of their groups, or the host of this guest}
    public boolean hasMember(String name, Function<String, User> users) {
        return lists(users.apply(name)) || lists(users.apply(User.hostOf(name)));
    }

    private boolean lists(User user) {
        // An issuer may give a user a name that looks like a group.
        return !user.name().startsWith("@")
                        && userOf(user.name()).equals(user.name())
                        && members.contains(user.name())
                || members.contains(secondary(user.name()))
                || user.groups().stream().anyMatch(group -> members.contains("@" + group));
    }

    /// {@return how the members name a user whose default queue is another}
    public static String secondary(String user) {
        return "(" + user + ")";
    }

    /// {@return a member without those parentheses}
    public static String userOf(String member) {
        return member.startsWith("(") && member.endsWith(")")
                ? member.substring(1, member.length() - 1)
                : member;
    }

    public int capped(int priority) {
        return Math.min(priority, maxPriority.orElse(priority));
    }

    /// {@return the job with what it leaves open filled in} A service must keep running, so its
    /// replicas get no default time, and follow a maximum priority that was lowered later.
    public JobSpec withDefaults(JobSpec job) {
        if (isOpen()) {
            return job;
        }
        JobSpecBuilder filled =
                (maxGraceMillis > 0 ? StopRules.cut(job, maxGraceMillis) : job).toBuilder();
        boolean replica = job.labels().containsKey(ReplicaTemplate.SERVICE);
        if (job.time().limitMillis() == 0) {
            filled.time(
                    job.time()
                            .withLimitMillis(
                                    replica
                                            ? maxTimeMillis
                                            : either(defaultTimeMillis, maxTimeMillis)));
        }
        if (replica) {
            filled.priority(capped(job.priority()));
        }
        // A pod has the memory and cores that its own manifest asks for.
        if (job.workload().standsForPods()) {
            return filled.build();
        }
        return filled.worker(withDefaults(job.worker()))
                .roles(
                        job.roles().stream()
                                .map(role ->
                                        new Role(
                                                role.name(),
                                                role.workers(),
                                                withDefaults(role.worker())))
                                .toList())
                .build();
    }

    private WorkerRequest withDefaults(WorkerRequest worker) {
        long gpuMilli = worker.gpus().totalMilli();
        return worker.withHost(
                (int)
                        either(
                                worker.cpuMilli(),
                                Math.ceilDiv(cpuMilliPerGpu * gpuMilli, GpuRequest.WHOLE_MILLI)),
                either(
                        worker.memoryMib(),
                        Math.ceilDiv(memoryMibPerGpu * gpuMilli, GpuRequest.WHOLE_MILLI)));
    }

    public QueueAdmission withMembers(List<String> names) {
        return QueueAdmissionBuilder.builder(this).members(names).build();
    }
}
