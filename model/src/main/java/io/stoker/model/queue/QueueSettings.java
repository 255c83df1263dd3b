package io.stoker.model.queue;

import static io.stoker.model.setting.SettingUnit.BUDGET_MODE;
import static io.stoker.model.setting.SettingUnit.CORES;
import static io.stoker.model.setting.SettingUnit.COUNT;
import static io.stoker.model.setting.SettingUnit.DOLLARS;
import static io.stoker.model.setting.SettingUnit.DURATION;
import static io.stoker.model.setting.SettingUnit.GPUS;
import static io.stoker.model.setting.SettingUnit.GPU_TIME;
import static io.stoker.model.setting.SettingUnit.JOBS;
import static io.stoker.model.setting.SettingUnit.MEMBERS;
import static io.stoker.model.setting.SettingUnit.MEMORY;
import static io.stoker.model.setting.SettingUnit.NETWORK;
import static io.stoker.model.setting.SettingUnit.POLICY;
import static io.stoker.model.setting.SettingUnit.SELECTOR;
import static io.stoker.model.setting.SettingUnit.WINDOW;

import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.cost.QueueLimitsBuilder;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.measure.IdleAction;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.setting.SettingTable;
import io.stoker.model.setting.SettingUnit;
import io.stoker.model.text.HostList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// The settings of a queue. A plan replays jobs that were accepted already, so it leaves out the
/// rules that act at submission.
public final class QueueSettings {
    public static final SettingTable<QueueSpec> TABLE = table();

    private static final String USER_BUDGET = "budgetPerUserGpuSeconds";
    private static final String USER_WINDOW = "budgetPerUserWindowSeconds";

    private record Draft(
            QueueSpecBuilder queue, QueueLimitsBuilder limits, QueueAdmissionBuilder admission) {
        static Draft of(QueueSpec from) {
            return new Draft(
                    QueueSpecBuilder.builder(from),
                    QueueLimitsBuilder.builder(from.limits()),
                    QueueAdmissionBuilder.builder(from.admission()));
        }

        QueueSpec build() {
            return queue.limits(limits.build()).admission(admission.build()).build();
        }
    }

    private QueueSettings() {}

    /// {@return the queue with these values} Its first budget is hard by default, and one from an
    /// earlier release stays soft.
    ///
    /// @throws IllegalArgumentException that names the field
    public static QueueSpec merge(QueueSpec known, Map<String, String> values) {
        QueueSpec wanted = TABLE.with(known, values);
        if (values.containsKey("hardBudget") && !hasBudget(wanted)) {
            throw new IllegalArgumentException(
                    "hardBudget: expected a queue with a budget, found none; set both together");
        }
        if (values.containsKey("hardBudget") || hasBudget(known) == hasBudget(wanted)) {
            return wanted;
        }
        return QueueSpecBuilder.builder(wanted)
                .limits(wanted.limits().withHardBudget(hasBudget(wanted)))
                .build();
    }

    public static boolean hasBudget(QueueSpec queue) {
        return queue.hasBudget() || queue.limits().hasBudget() || queue.limits().hasUserBudget();
    }

    /// {@return the longest window of its budgets; 0 without any}
    public static long longestWindowMillis(QueueSpec queue) {
        return LongStream.of(
                        queue.budgetWindowMillis(),
                        queue.limits().budgetWindowMillis(),
                        queue.limits().userWindowMillis())
                .map(BudgetWindow::longestMillis)
                .max()
                .orElseThrow();
    }

    /// {@return the newest feature that a queue needs}
    public static ClusterFeature feature(QueueSpec queue) {
        return queue.budgetWindowMillis() == BudgetWindow.MONTH
                        || queue.limits().budgetWindowMillis() == BudgetWindow.MONTH
                ? ClusterFeature.USER_AND_MONTH_BUDGETS
                : TABLE.feature(queue);
    }

    /// {@return the same for a change} An older release refuses a key that it does not know,
    /// whatever its value.
    public static ClusterFeature feature(Map<String, String> values) {
        return values.containsKey(USER_BUDGET) || values.containsKey(USER_WINDOW)
                ? ClusterFeature.USER_AND_MONTH_BUDGETS
                : ClusterFeature.BASE;
    }

    private static SettingTable<QueueSpec> table() {
        var rows = new SettingTable.Rows<QueueSpec, Draft>(Draft::of, Draft::build);
        shares(rows);
        limits(rows);
        budgets(rows);
        userBudget(rows);
        amounts(rows);
        admission(rows);
        times(rows);
        jobs(rows);
        tiers(rows);
        use(rows);
        return new SettingTable<>(new QueueSpec(JobSpec.DEFAULT_QUEUE, false), rows);
    }

    private static void shares(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.bool("paused", QueueSpec::paused, (d, v) -> d.queue().paused(v))
                .inPlan(false)
                .label("state")
                .unsetLabel("open");
        rows.integer("weight", COUNT, QueueSpec::weight, (d, v) -> d.queue().weight(v))
                .min(1)
                .max(QueueSpec.MAX_WEIGHT)
                .flag("--weight N")
                .help("Share relative to sibling queues, 1 to 1000000.");
        rows.number(
                        "quotaGpuMilli",
                        GPUS,
                        QueueSpec::quotaGpuMilli,
                        (d, v) -> d.queue().quotaGpuMilli(v))
                .max(QueueSpec.MAX_GPU_MILLI)
                .flag("--quota GPUS")
                .help("Guaranteed GPUs, including child queues; or none.")
                .experimentKey("quota")
                .label("quota");
        rows.number(
                        "borrowGpuMilli",
                        GPUS,
                        QueueSpec::borrowGpuMilli,
                        (d, v) -> d.queue().borrowGpuMilli(v))
                .min(QueueSpec.UNLIMITED)
                .max(QueueSpec.MAX_GPU_MILLI)
                .flag("--borrow GPUS")
                .help("Maximum idle GPUs it may borrow beyond its quota; or any.")
                .experimentKey("borrow")
                .label("borrows");
        rows.number(
                        "lendGpuMilli",
                        GPUS,
                        QueueSpec::lendGpuMilli,
                        (d, v) -> d.queue().lendGpuMilli(v))
                .min(QueueSpec.UNLIMITED)
                .max(QueueSpec.MAX_GPU_MILLI)
                .flag("--lend GPUS")
                .help("Maximum idle GPUs of its quota that other queues may borrow; or any.")
                .experimentKey("lend")
                .label("lends");
    }

    private static void limits(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.number("maxGpuMilli", GPUS, QueueSpec::maxGpuMilli, (d, v) -> d.queue().maxGpuMilli(v))
                .max(QueueSpec.MAX_GPU_MILLI)
                .flag("--max-gpus GPUS")
                .help("Maximum GPUs in use by its jobs; or none.")
                .experimentKey("maxGpus")
                .label("limit");
        rows.integer(
                        "maxJobsRunning",
                        JOBS,
                        QueueSpec::maxJobsRunning,
                        (d, v) -> d.queue().maxJobsRunning(v))
                .max(QueueSpec.MAX_JOBS)
                .flag("--max-jobs N")
                .help("Maximum running jobs; or none.")
                .experimentKey("maxJobs")
                .label("max jobs");
        rows.number(
                        "maxGpuMilliPerUser",
                        GPUS,
                        QueueSpec::maxGpuMilliPerUser,
                        (d, v) -> d.queue().maxGpuMilliPerUser(v))
                .max(QueueSpec.MAX_GPU_MILLI)
                .flag("--max-gpus-per-user GPUS")
                .help("Maximum GPUs in use per user; or none.")
                .experimentKey("maxGpusPerUser")
                .label("max GPUs per user");
        rows.integer(
                        "maxJobsPerUser",
                        JOBS,
                        QueueSpec::maxJobsPerUser,
                        (d, v) -> d.queue().maxJobsPerUser(v))
                .max(QueueSpec.MAX_JOBS)
                .flag("--max-jobs-per-user N")
                .help("Maximum running jobs per user; or none.")
                .label("max jobs per user");
    }

    private static void budgets(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.number(
                        "budgetGpuSeconds",
                        GPU_TIME,
                        QueueSpec::budgetGpuMillis,
                        (d, v) -> d.queue().budgetGpuMillis(v))
                .max(QueueSpec.MAX_BUDGET_GPU_MILLIS)
                .flag("--budget HOURS/WINDOW")
                .help("GPU-hours for each window, such as 100/24h or 5000/month; or none.")
                .windowKey("budgetWindowSeconds")
                .experimentKey("budget")
                .label("budget")
                .unsetLabel("none");
        rows.number(
                        "budgetWindowSeconds",
                        WINDOW,
                        QueueSpec::budgetWindowMillis,
                        (d, v) -> d.queue().budgetWindowMillis(v))
                .min(BudgetWindow.MONTH)
                .max(BudgetWindow.MAX_MILLIS)
                .experimentKey("budgetWindow")
                .label("");
        rows.number(
                        "budgetDollars",
                        DOLLARS,
                        q -> q.limits().budgetMicroDollars(),
                        (d, v) -> d.limits().budgetMicroDollars(v))
                .max(QueueLimits.MAX_MICRO_DOLLARS)
                .flag("--budget-dollars DOLLARS/WINDOW")
                .help("Dollars for each window, such as 500/24h or 20000/month; or none.")
                .windowKey("dollarWindowSeconds")
                .label("dollars")
                .unsetLabel("none");
        rows.number(
                        "dollarWindowSeconds",
                        WINDOW,
                        q -> q.limits().budgetWindowMillis(),
                        (d, v) -> d.limits().budgetWindowMillis(v))
                .min(BudgetWindow.MONTH)
                .max(BudgetWindow.MAX_MILLIS)
                .experimentKey("dollarWindow")
                .label("");
        rows.bool("hardBudget", q -> q.limits().hardBudget(), (d, v) -> d.limits().hardBudget(v))
                .unit(BUDGET_MODE)
                .flag("--budget-mode MODE")
                .help(
                        "Whether a spent budget stops jobs that declare no run time: hard (default) or soft.")
                .experimentKey("budgetMode")
                .label("budget mode");
    }

    private static void userBudget(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.number(
                        USER_BUDGET,
                        GPU_TIME,
                        q -> q.limits().userBudgetGpuMillis(),
                        (d, v) -> d.limits().userBudgetGpuMillis(v))
                .max(QueueSpec.MAX_BUDGET_GPU_MILLIS)
                .feature(ClusterFeature.USER_AND_MONTH_BUDGETS)
                .flag("--budget-per-user HOURS/WINDOW")
                .help("GPU-hours of each user for each window, such as 200/month; or none.")
                .windowKey(USER_WINDOW)
                .experimentKey("budgetPerUser")
                .label("budget per user")
                .unsetLabel("none");
        rows.number(
                        USER_WINDOW,
                        WINDOW,
                        q -> q.limits().userWindowMillis(),
                        (d, v) -> d.limits().userWindowMillis(v))
                .min(BudgetWindow.MONTH)
                .max(BudgetWindow.MAX_MILLIS)
                .feature(ClusterFeature.USER_AND_MONTH_BUDGETS)
                .experimentKey("budgetPerUserWindow")
                .label("");
    }

    private static void amounts(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.number(
                        "maxMemoryMib",
                        MEMORY,
                        q -> q.limits().maxMemoryMib(),
                        (d, v) -> d.limits().maxMemoryMib(v))
                .max(QueueLimits.MAX_AMOUNT)
                .flag("--max-memory SIZE")
                .help("Maximum total memory of its jobs, such as 2Ti; or none.")
                .experimentKey("maxMemory")
                .label("memory")
                .unsetLabel("any");
        rows.number(
                        "maxNetworkMbps",
                        NETWORK,
                        q -> q.limits().maxNetworkMbps(),
                        (d, v) -> d.limits().maxNetworkMbps(v))
                .max(QueueLimits.MAX_AMOUNT)
                .flag("--max-network RATE")
                .help("Maximum total network bandwidth of its jobs, such as 400Gbps; or none.")
                .experimentKey("maxNetwork")
                .label("network")
                .unsetLabel("any");
        rows.number(
                        "maxStorageMib",
                        MEMORY,
                        q -> q.limits().maxStorageMib(),
                        (d, v) -> d.limits().maxStorageMib(v))
                .max(QueueLimits.MAX_AMOUNT)
                .flag("--max-storage SIZE")
                .help("Maximum total scratch and checkpoint space of its jobs; or none.")
                .experimentKey("maxStorage")
                .label("storage")
                .unsetLabel("any");
    }

    private static void admission(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.list(
                        "admission.members",
                        MEMBERS,
                        q -> q.admission().members(),
                        (d, v) -> d.admission().members(v))
                .flag("--members LIST")
                .help("Who may submit, such as ada,@vision (a Unix or OIDC group); or any.")
                .inPlan(false);
        rows.text(
                        "admission.nodeSelector",
                        SELECTOR,
                        q -> q.admission().nodes(),
                        (d, v) -> d.admission().nodes(v))
                .flag("--node-selector SELECTOR")
                .help("The same by labels, such as zone=a,nvme; or all.")
                .label("nodes")
                .unsetLabel("all");
        rows.priority(
                        "admission.priority",
                        q -> q.admission().priority(),
                        (d, v) -> d.admission().priority(v))
                .flag("--priority PRIORITY")
                .help("Priority of jobs that set none; or none.")
                .inPlan(false);
        rows.priority(
                        "admission.maxPriority",
                        q -> q.admission().maxPriority(),
                        (d, v) -> d.admission().maxPriority(v))
                .flag("--max-priority PRIORITY")
                .help("Highest priority of its jobs; or none.")
                .inPlan(false)
                .label("max priority")
                .unsetLabel("any");
    }

    private static void times(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.number(
                        "admission.defaultTimeSeconds",
                        DURATION,
                        q -> q.admission().defaultTimeMillis(),
                        (d, v) -> d.admission().defaultTimeMillis(v))
                .max(QueueAdmission.MAX_TIME_MILLIS)
                .flag("--default-time DURATION")
                .help("Time limit of jobs that set none; or none.")
                .experimentKey("defaultTime")
                .inPlan(false)
                .label("default time");
        rows.number(
                        "admission.maxTimeSeconds",
                        DURATION,
                        q -> q.admission().maxTimeMillis(),
                        (d, v) -> d.admission().maxTimeMillis(v))
                .max(QueueAdmission.MAX_TIME_MILLIS)
                .flag("--max-time DURATION")
                .help("Maximum time limit; or none.")
                .experimentKey("maxTime")
                .inPlan(false)
                .label("max time");
        rows.number(
                        "admission.maxGraceSeconds",
                        DURATION,
                        q -> q.admission().maxGraceMillis(),
                        (d, v) -> d.admission().maxGraceMillis(v))
                .max(StopRules.LONGEST_MILLIS)
                .flag("--max-grace DURATION")
                .help(
                        "Longest grace period, 1s to 24h; or none, which means 5m in a queue with a maximum time or a hard budget.")
                .experimentKey("maxGrace")
                .label("max grace")
                .unsetLabel("default");
    }

    private static void jobs(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.number(
                        "admission.memoryMibPerGpu",
                        MEMORY,
                        q -> q.admission().memoryMibPerGpu(),
                        (d, v) -> d.admission().memoryMibPerGpu(v))
                .max(QueueAdmission.MAX_MEMORY_MIB_PER_GPU)
                .flag("--memory-per-gpu SIZE")
                .help("Memory per GPU of jobs that set none; or none.")
                .experimentKey("memoryPerGpu")
                .inPlan(false)
                .label("memory per GPU");
        rows.integer(
                        "admission.cpuMilliPerGpu",
                        CORES,
                        q -> q.admission().cpuMilliPerGpu(),
                        (d, v) -> d.admission().cpuMilliPerGpu(v))
                .max(QueueAdmission.MAX_CPU_MILLI_PER_GPU)
                .flag("--cpus-per-gpu CORES")
                .help("Cores per GPU of jobs that set none; or none.")
                .experimentKey("cpusPerGpu")
                .inPlan(false)
                .label("cores per GPU");
        rows.integer(
                        "admission.maxWaitingPerUser",
                        JOBS,
                        q -> q.admission().maxWaitingPerUser(),
                        (d, v) -> d.admission().maxWaitingPerUser(v))
                .max(QueueSpec.MAX_JOBS)
                .flag("--max-waiting-per-user N")
                .help("Maximum waiting jobs per user; or none.")
                .inPlan(false)
                .label("max waiting per user");
        rows.text("order", POLICY, QueueSpec::order, (d, v) -> d.queue().order(v))
                .flag("--order NAME")
                .help("Ordering policy for its jobs; or cluster for the cluster's policy.")
                .unsetLabel("the cluster's");
        rows.text("place", POLICY, QueueSpec::place, (d, v) -> d.queue().place(v))
                .flag("--place NAME")
                .help("Placement policy for its jobs; or cluster for the cluster's policy.")
                .unsetLabel("the cluster's");
    }

    private static void tiers(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.integer("tier", COUNT, QueueSpec::tier, (d, v) -> d.queue().tier(v))
                .max(QueueSpec.MAX_TIER)
                .flag("--tier N")
                .help("A higher tier goes first and may preempt a lower one; 0 to 65533.");
        rows.bool("protected", QueueSpec::protectsJobs, (d, v) -> d.queue().protectsJobs(v))
                .flag("--protected true|false")
                .help("Whether its jobs are never preempted.");
    }

    private static void use(SettingTable.Rows<QueueSpec, Draft> rows) {
        rows.number(
                        "idleGpusSeconds",
                        DURATION,
                        QueueSpec::idleGpusMillis,
                        (d, v) -> d.queue().idleGpusMillis(v))
                .max(QueueSpec.MAX_WINDOW_MILLIS)
                .flag("--idle-gpus DURATION")
                .help("Warn a job whose GPUs are all idle this long, from 10s; or none.")
                .experimentKey("idleGpus")
                .label("idle GPUs");
        rows.text(
                        "idleAction",
                        SettingUnit.IDLE_ACTION,
                        q -> q.idleAction().word(),
                        (d, v) -> d.queue().idleAction(IdleAction.of(v)))
                .flag("--idle-action ACTION")
                .help(
                        "What follows when another job waits for those GPUs: warn (default), requeue or cancel.")
                .label("idle action");
        rows.integer("powerWatts", COUNT, QueueSpec::powerWatts, (d, v) -> d.queue().powerWatts(v))
                .max(10_000)
                .flag("--power WATTS")
                .help("Power of each GPU, for jobs that set none; 0 for no default.")
                .experimentKey("power")
                .inPlan(false)
                .label("watts per GPU");
        rows.text(
                        "noInherit",
                        SettingUnit.TEXT,
                        q -> InheritedSetting.text(q.noInherit()),
                        (d, v) -> d.queue().noInherit(InheritedSetting.parse(v)))
                .feature(ClusterFeature.QUEUE_NO_INHERIT)
                .flag("--no-inherit LIST")
                .help(
                        "Settings that it does not take from the queues above, such as max-time,idle-gpus; or none.")
                .label("not inherited");
        rows.text(
                        "owns",
                        SettingUnit.TEXT,
                        q -> q.owns().isEmpty() ? "none" : q.owns(),
                        (d, v) -> d.queue().owns(ownedNodes(v)))
                .feature(ClusterFeature.OWNED_NODES)
                .flag("--owns NODES")
                .help(
                        "Nodes that it gets back from other queues at once, such as n[03-04]; or none.");
    }

    private static String ownedNodes(String text) {
        List<String> names =
                text.equals("none") ? List.of() : HostList.names(text.replace(", ", ","));
        for (String name : names) {
            if (!name.matches(NodeSelector.WORD)) {
                throw new IllegalArgumentException(
                        "owns: expected names of nodes, such as n03,gpu[01-04], or none; found \"%s\""
                                .formatted(name));
            }
        }
        return names.isEmpty() ? "" : HostList.of(names.stream().distinct().toList());
    }
}
