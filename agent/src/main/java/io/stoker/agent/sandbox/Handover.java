package io.stoker.agent.sandbox;

import io.stoker.agent.launch.ShellFragment;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Brings a job's variables and its folder past the programs that still run as root, to a shell
/// that runs as the job's user. `LD_PRELOAD` or `PATH` would make those run the job's code, so each
/// variable travels as the value of one that means nothing to them. Never as an argument: everybody
/// can read those.
public final class Handover {

    /// No shell can set other names.
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /// Only numbers are pasted into shell text.
    private static final String TEXT =
            """
            cd -P -- "$1" || exit 126
            shift; unset OLDPWD
            while [ "${STOKER_CARRIED:-0}" -gt 0 ]; do
              eval 'command export "$STOKER_CARRIED_'"$((STOKER_CARRIED))"'"'
              unset "STOKER_CARRIED_$STOKER_CARRIED"
              STOKER_CARRIED=$((STOKER_CARRIED - 1))
            done
            unset STOKER_CARRIED IFS
            """;

    private static final String COUNT = "STOKER_CARRIED";

    private Handover() {}

    /// {@return the environment of what runs as root, which carries these variables}
    public static SortedMap<String, String> carrying(Map<String, String> variables) {
        SortedMap<String, String> carried = new TreeMap<>();
        variables.forEach((name, value) -> {
            if (NAME.matcher(name).matches() && !name.startsWith(COUNT) && !name.equals("PWD")) {
                carried.put(COUNT + "_" + (carried.size() + 1), name + "=" + value);
            }
        });
        carried.put(COUNT, Integer.toString(carried.size()));
        carried.put("PATH", WorkerEnvironment.DEFAULT_PATH);
        return carried;
    }

    /// {@return the variables that an environment carries; itself when it carries none}
    public static SortedMap<String, String> unpacked(SortedMap<String, String> environment) {
        if (!environment.containsKey(COUNT)) {
            return environment;
        }
        SortedMap<String, String> variables = new TreeMap<>();
        environment.forEach((name, carried) -> {
            String[] pair = carried.split("=", 2);
            if (name.startsWith(COUNT + "_") && pair.length == 2) {
                variables.put(pair[0], pair[1]);
            }
        });
        return variables;
    }

    /// {@return the environment with these variables too, carried if its own are}
    public static SortedMap<String, String> adding(
            SortedMap<String, String> environment, Map<String, String> variables) {
        if (variables.isEmpty()) {
            return environment;
        }
        SortedMap<String, String> all = new TreeMap<>(unpacked(environment));
        all.putAll(variables);
        return environment.containsKey(COUNT) ? carrying(all) : all;
    }

    /// {@return what enters `work`, and sets the variables that were carried}
    public static ShellFragment entering(Path work) {
        return ShellFragment.preparing("workdir", TEXT, work);
    }
}
