package io.stoker.control.settings;

import io.stoker.control.state.ClusterState;
import io.stoker.model.TimeRules;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.setting.SettingUnit;
import io.stoker.scheduler.running.Held;
import io.stoker.scheduler.running.Tenants;
import java.util.Optional;
import java.util.function.LongFunction;

/// A change of a queue, with the checks that need other queues or its jobs.
record QueueMerge(ClusterState state, ChangeSettings change) {
    private static final String DEFAULT_TIME = "admission.defaultTimeSeconds";

    MergedSettings merge() {
        QueueSpec stored = state.queues().get(change.name());
        if (stored == null && !change.create()) {
            return new MergedSettings.Refused(new Rejection.UnknownQueue(change.name()));
        }
        QueueSpec known = stored == null ? new QueueSpec(change.name(), false) : stored;
        Optional<Rejection> refusal = defaultAboveMaximum(known);
        if (refusal.isPresent()) {
            return new MergedSettings.Refused(refusal.get());
        }
        QueueSpec wanted = QueueSettings.merge(known, change.values());
        refusal = stored == null || change.belowUse() ? Optional.empty() : belowUse(known, wanted);
        return refusal.isPresent()
                ? new MergedSettings.Refused(refusal.get())
                : new MergedSettings.Whole(new Command.PutQueue(change.at(), wanted, change.by()));
    }

    private Optional<Rejection> defaultAboveMaximum(QueueSpec known) {
        long defaultMillis = change.number(DEFAULT_TIME, known.admission().defaultTimeMillis());
        long maxMillis =
                change.number("admission.maxTimeSeconds", known.admission().maxTimeMillis());
        String parent = QueuePath.parent(known.name());
        if (maxMillis == 0
                && !parent.isEmpty()
                && change.values().containsKey(DEFAULT_TIME)
                && inheritsMaxTime(known)) {
            maxMillis =
                    QueueAdmission.of(parent, state.queues()::get, state.featureLevel())
                            .maxTimeMillis();
        }
        if (maxMillis == 0 || defaultMillis <= maxMillis) {
            return Optional.empty();
        }
        return invalid(
                DEFAULT_TIME,
                "expected at most the maximum time of %s, found %s; lower the default or raise the maximum"
                        .formatted(
                                TimeRules.limitText(maxMillis),
                                TimeRules.limitText(defaultMillis)));
    }

    private boolean inheritsMaxTime(QueueSpec known) {
        String list = change.values().get("noInherit");
        return !(list == null ? known.noInherit() : InheritedSetting.parse(list))
                .contains(InheritedSetting.MAX_TIME);
    }

    /// A mistyped number could get running jobs preempted.
    private Optional<Rejection> belowUse(QueueSpec known, QueueSpec wanted) {
        Tenants tenants = state.scheduling().running().tenants();
        var own = tenants.held(known.name());
        long usedQuota = own.gpuMilli();
        for (QueueSpec other : state.queues().values()) {
            if (other.name().startsWith(known.name() + "/")) {
                usedQuota += tenants.held(other.name()).gpuMilli() - other.quotaGpuMilli();
            }
        }
        usedQuota = Math.min(usedQuota, known.quotaGpuMilli());
        // Without a quota, a queue takes whatever is free.
        boolean removed = !wanted.hasQuota() && state.has(ClusterFeature.QUOTA_REMOVALS);
        if (wanted.quotaGpuMilli() < usedQuota && !removed) {
            return tooLow("quotaGpuMilli", usedQuota, wanted.quotaGpuMilli());
        }
        Held all = tenants.use(known.name()).charged();
        return limit("maxGpuMilli", known.maxGpuMilli(), wanted.maxGpuMilli(), all.gpuMilli())
                .or(() ->
                        limit(
                                "maxJobsRunning",
                                known.maxJobsRunning(),
                                wanted.maxJobsRunning(),
                                all.jobs()));
    }

    /// 0 stands for no limit.
    private static Optional<Rejection> limit(String key, long known, long wanted, long used) {
        boolean lowered = wanted != 0 && (known == 0 || wanted < known);
        return lowered && wanted < used ? tooLow(key, used, wanted) : Optional.empty();
    }

    private static Optional<Rejection> tooLow(String key, long used, long wanted) {
        LongFunction<String> text =
                QueueSettings.TABLE.row(key).unit() == SettingUnit.GPUS
                        ? QueueSpec::gpuText
                        : Long::toString;
        return invalid(
                key,
                "expected at least %s, which its jobs use now, found %s; with belowUse (--below-use) it is set anyway: running jobs continue, and no more start"
                        .formatted(text.apply(used), text.apply(wanted)));
    }

    private static Optional<Rejection> invalid(String key, String why) {
        return Optional.of(new Rejection.InvalidSetting(key + ": " + why, false));
    }
}
