package io.stoker.agent.gpu;

import io.stoker.agent.machine.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates `/dev/nvidia-uvm` if no program has done so since the boot. CUDA would run the same
/// setuid program, which has no privileges in a worker.
public final class UnifiedMemory {
    private static final Logger LOG = LoggerFactory.getLogger(UnifiedMemory.class);
    private static final long TIMEOUT_SECONDS = 30;

    private UnifiedMemory() {}

    /// {@return false if the file is needed and stays missing}
    public static boolean load(Path root) {
        Path device = root.resolve("dev/nvidia-uvm");
        if (Files.exists(device) || KernelFiles.list(root.resolve("dev"), "nvidia*").isEmpty()) {
            return true;
        }
        try {
            Process modprobe =
                    new ProcessBuilder("nvidia-modprobe", "-u", "-c=0").inheritIO().start();
            if (!modprobe.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                modprobe.destroyForcibly();
            }
        } catch (IOException missing) {
            LOG.debug("nvidia-modprobe did not run: {}", missing.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return Files.exists(device);
    }
}
