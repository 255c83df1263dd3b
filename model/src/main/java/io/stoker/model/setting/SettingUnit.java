package io.stoker.model.setting;

import io.stoker.model.command.ChangeSettings;
import io.stoker.model.node.NodeSelector;

/// What a setting measures. It decides how requests, flags, experiments and events spell a value.
/// Each constant says which text stands for a value in a [ChangeSettings].
public enum SettingUnit {
    /// `true` or `false`.
    SWITCH,
    /// `true` for hard, `false` for soft.
    BUDGET_MODE,
    /// A whole number.
    COUNT,
    /// Jobs; 0 for no limit.
    JOBS,
    /// Thousandths of a GPU; -1 for no limit, if the range has it.
    GPUS,
    /// GPU-milliseconds.
    GPU_TIME,
    /// Millionths of a dollar.
    DOLLARS,
    /// Milliseconds.
    DURATION,
    /// The window of a budget: milliseconds, or [io.stoker.model.cost.BudgetWindow#MONTH].
    WINDOW,
    /// MiB.
    MEMORY,
    /// Mbit/s.
    NETWORK,
    /// Thousandths of a core.
    CORES,
    /// A whole number; empty for none.
    PRIORITY,
    /// Users and groups, one in each line.
    MEMBERS,
    /// Host names, one in each line.
    HOSTS,
    /// A [NodeSelector]; empty for all nodes.
    SELECTOR,
    /// The name of a policy; empty for the cluster's.
    POLICY,
    /// `warn`, `requeue` or `cancel`.
    IDLE_ACTION,
    /// Any text.
    TEXT;

    /// {@return a value as the HTTP API takes it}
    public Object toApi(String value) {
        return switch (this) {
            case SWITCH, BUDGET_MODE -> Boolean.valueOf(value);
            case COUNT, JOBS, GPUS, MEMORY, NETWORK, CORES -> Long.valueOf(value);
            case GPU_TIME, DURATION, WINDOW -> Long.parseLong(value) / 1e3;
            case DOLLARS -> Long.parseLong(value) / 1e6;
            case MEMBERS, HOSTS -> value.lines().toList();
            case PRIORITY -> value.isEmpty() ? "none" : value;
            case SELECTOR, IDLE_ACTION, POLICY, TEXT -> value;
        };
    }
}
