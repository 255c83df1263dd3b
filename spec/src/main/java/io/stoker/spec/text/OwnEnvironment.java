package io.stoker.spec.text;

import java.util.Map;
import java.util.TreeMap;

/// The environment in which the `stoker` command was started.
public final class OwnEnvironment {
    private OwnEnvironment() {}

    /// {@return this process's variables, with `LC_ALL` as it was before the launcher changed it}
    public static Map<String, String> get() {
        String before = System.getProperty("stoker.locale");
        if (before == null) {
            return System.getenv();
        }
        Map<String, String> variables = new TreeMap<>(System.getenv());
        variables.compute("LC_ALL", (_, _) -> before.isEmpty() ? null : before);
        return variables;
    }
}
