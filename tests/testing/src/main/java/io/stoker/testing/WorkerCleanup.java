package io.stoker.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

/// Kills a test's workers before its temporary directory is deleted. Workers outlive their agent,
/// and one that exits during the deletion writes its exit code into the directory.
public final class WorkerCleanup implements TempDirDeletionStrategy {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(10);

    @Override
    public DeletionResult delete(
            Path directory, AnnotatedElementContext element, ExtensionContext extension)
            throws IOException {
        killWorkers(directory);
        return Standard.INSTANCE.delete(directory, element, extension);
    }

    static void killWorkers(Path directory) throws IOException {
        long began = System.nanoTime();
        for (var left = workers(directory); !left.isEmpty(); left = workers(directory)) {
            if (System.nanoTime() - began > TIMEOUT.toNanos()) {
                throw new IOException("workers in " + directory + " survive SIGKILL: " + left);
            }
            left.forEach(ProcessHandle::destroyForcibly);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private static List<ProcessHandle> workers(Path directory) {
        String variable = "STOKER_NOTIFY=" + directory + "/";
        return ProcessHandle.allProcesses()
                .filter(process -> environment(process).contains(variable))
                .toList();
    }

    private static String environment(ProcessHandle process) {
        try {
            byte[] bytes = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/environ"));
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (IOException endedOrForeign) {
            return "";
        }
    }
}
