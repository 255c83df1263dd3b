package io.stoker.kubernetes.object;

import java.util.Map;

/// What a PodGroup asks for besides its size. Empty stands for nothing.
///
/// @param tasks the minimum of pods for each task
/// @param resources what the cluster must have free before the group starts
/// @param unsupported why the group cannot be placed as it asks
/// @param ignored a warning about its annotations that have no effect
public record GroupRules(
        String queue,
        String priorityClass,
        Map<String, Integer> tasks,
        Amounts resources,
        String unsupported,
        String ignored) {
    public static final GroupRules NONE = new GroupRules("", "", Map.of(), Amounts.NONE, "", "");
}
