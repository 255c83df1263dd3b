package io.stoker.model.setting;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.level.ClusterFeature;

/// One setting of a resource, with its spelling in each interface.
///
/// @param key in requests, replies and the journal; `admission.members` is in an inner object
/// @param min the smallest stored number that a request may set
/// @param textInApi whether the HTTP API spells it as a flag does, such as `5m`
/// @param feature what a value other than the default needs
/// @param flag the option and its placeholder, such as `--weight N`; empty if it has none
/// @param windowKey the setting that follows after a slash in the flag of a budget
/// @param experimentKey empty if it has no meaning in a simulation
/// @param inPlan whether `stoker plan` takes it from a live cluster
/// @param label its name in events; empty for the window of a budget
/// @param unsetLabel what events call its default; empty to show the value
@RecordBuilder
public record SettingRow(
        String key,
        SettingUnit unit,
        long min,
        long max,
        boolean textInApi,
        ClusterFeature feature,
        String flag,
        String help,
        String windowKey,
        String experimentKey,
        boolean inPlan,
        String label,
        String unsetLabel) {
    /// {@return a row that is in experiments and plans under its own name}
    static SettingRowBuilder of(String key, SettingUnit unit) {
        return SettingRowBuilder.builder()
                .key(key)
                .unit(unit)
                .feature(ClusterFeature.BASE)
                .flag("")
                .help("")
                .windowKey("")
                .experimentKey(nameOf(key))
                .inPlan(true)
                .label(nameOf(key))
                .unsetLabel("");
    }

    /// {@return the inner object that holds a key; empty for none}
    public static String groupOf(String key) {
        return key.substring(0, Math.max(0, key.indexOf('.')));
    }

    public static String nameOf(String key) {
        return key.substring(key.indexOf('.') + 1);
    }

    /// {@return its key among a queue's or the policy's settings in a file}
    public String fileKey() {
        return experimentKey.isEmpty() ? nameOf(key) : experimentKey;
    }

    public String option() {
        return flag.split(" ")[0];
    }
}
