package io.stoker.agent.machine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Finds NVIDIA's fabric manager on machines whose GPUs need it but report no fabric state, such as
/// HGX A100. One thread.
public final class FabricDaemon {
    /// The kernel keeps 15 characters of a name.
    private static final String PROCESS = "nv-fabricmanage";

    private static final int UNIT_INACTIVE = 3;
    private static final long TIMEOUT_SECONDS = 2;

    private final Path root;
    private Optional<Path> process = Optional.empty();

    public FabricDaemon(Path root) {
        this.root = root;
    }

    /// {@return whether the machine has NVSwitches, and the daemon is known not to run}
    public boolean missing() {
        if (KernelFiles.list(root.resolve("dev"), "nvidia-nvswitch[0-9]*").isEmpty()) {
            return false;
        }
        process =
                process.filter(FabricDaemon::isDaemon)
                        .or(() ->
                                KernelFiles.list(root.resolve("proc"), "[0-9]*").stream()
                                        .filter(FabricDaemon::isDaemon)
                                        .findFirst());
        if (process.isPresent()) {
            return false;
        }
        int unit = unitStatus();

        return unit == UNIT_INACTIVE || unit != 0 && KernelFiles.showsAllProcesses(root);
    }

    private static boolean isDaemon(Path folder) {
        return KernelFiles.text(folder.resolve("comm")).startsWith(PROCESS);
    }

    private static int unitStatus() {
        try {
            Process asked =
                    new ProcessBuilder("systemctl", "is-active", "--quiet", "nvidia-fabricmanager")
                            .start();
            try {
                return asked.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) ? asked.exitValue() : -1;
            } finally {
                asked.destroyForcibly();
            }
        } catch (IOException noSystemd) {
            return -1;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return -1;
        }
    }
}
