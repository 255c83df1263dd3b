package io.stoker.cli.core;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The operating system on which the command runs.
public enum Platform {
    LINUX,
    MACOS,
    WINDOWS;

    /// The verbs that run a daemon, work on its files, or belong to the Linux launcher.
    private static final List<String> LINUX_VERBS =
            List.of(
                    "up",
                    "demo",
                    "controller",
                    "agent",
                    "gateway",
                    "certs",
                    "restore",
                    "compat",
                    "bench",
                    "optimize",
                    "pam-adopt",
                    "package",
                    "train");

    private static final String LOCAL_VARIABLES =
            "(?i)PATH|HOME|SHELL|USER|LOGNAME|TMPDIR|TE?MP|LC_CTYPE|JAVA_HOME|PYTHON(HOME|PATH)|VIRTUAL_ENV|(CONDA|XDG|SSL_CERT)_.*";

    /// @param name the system property `os.name`
    public static Platform named(String name) {
        if (name.startsWith("Windows")) {
            return WINDOWS;
        }
        return name.startsWith("Mac") ? MACOS : LINUX;
    }

    void requireSupport(String verb) {
        if (this != LINUX && LINUX_VERBS.contains(verb)) {
            throw CliFailure.usage(
                    "stoker %s needs Linux; run it on a machine of the cluster. `stoker login URL` connects this machine to one."
                            .formatted(verb));
        }
    }

    /// {@return the variables without those of another system that would break a job on Linux}
    public Map<String, String> exportable(Map<String, String> environment) {
        Map<String, String> kept = new TreeMap<>(environment);
        kept.keySet().removeIf(name -> this != LINUX && name.matches(LOCAL_VARIABLES));
        return kept;
    }
}
