package io.stoker.dist.verb.admin;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.Session;
import io.stoker.dist.assembly.DataDirectory;
import io.stoker.dist.logging.Logging;
import io.stoker.model.edge.ClockSteps;
import io.stoker.model.edge.NativeLibraries;
import java.nio.file.Path;

/// Starts a process's log and its record of clock steps, and finds a place for its native code.
public final class ProcessLog {
    private ProcessLog() {}

    /// {@return the file the process logs to from now on}
    public static Path start(Settings settings, String process, Session session) {
        // First, because the logging library reports an unusable directory with stack traces.
        if (process.equals("agent")) {
            DataDirectory.requireForAgent(settings.dataDirectory());
        } else {
            DataDirectory.require(settings.dataDirectory());
        }
        NativeLibraries.prepare(settings.dataDirectory());
        String named = settings.text(Setting.LOG_FILE);
        Path file =
                named.isEmpty()
                        ? settings.dataDirectory().resolve("logs").resolve(process + ".log")
                        : session.path(named);
        boolean json = settings.text(Setting.LOG_FORMAT).equals("json");
        Logging.start(
                new Logging.Plan(
                        settings.text(Setting.LOG_LEVEL),
                        json,
                        file,
                        session.terminal().errColour()));
        ClockSteps.SYSTEM.resume(settings.dataDirectory().resolve(process + ".clock"));
        return file;
    }
}
