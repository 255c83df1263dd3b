package io.stoker.dist.recovery;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The words that processes were started with, as Linux tells them. A number alone does not say
/// whose process it is: the system gives it to another one later.
public final class ProcessWords {

    /// The name under which agents start the shim of each worker; its directory comes next.
    private static final String SHIM = "stoker-worker";

    private ProcessWords() {}

    /// {@return the program and its arguments; empty when there is no such process, or it may not
    /// be looked at}
    static List<String> of(ProcessHandle process) {
        try {
            String all =
                    Files.readString(
                            Path.of("/proc", Long.toString(process.pid()), "cmdline"),
                            StandardCharsets.ISO_8859_1);
            return List.of(all.split("\0", -1));
        } catch (IOException gone) {
            return List.of();
        }
    }

    /// Ends all workers whose directories lie below one, with everything that they started. For
    /// agents that are gone and leave their workers to a next one that will not come.
    public static void endWorkersBelow(Path directory) {
        ProcessHandle.allProcesses()
                .filter(process -> isShimBelow(of(process), directory))
                .forEach(shim -> {
                    List<ProcessHandle> below = shim.descendants().toList();
                    shim.destroyForcibly();
                    below.forEach(ProcessHandle::destroyForcibly);
                });
    }

    private static boolean isShimBelow(List<String> words, Path directory) {
        int name = words.indexOf(SHIM);
        return name >= 0
                && name + 1 < words.size()
                && Path.of(words.get(name + 1)).startsWith(directory);
    }
}
