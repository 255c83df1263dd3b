package io.stoker.agent.workdir;

import io.stoker.agent.os.ProcessStat;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/// A worker's file `ended`: the boot id and the machine's uptime in seconds at its exit. The shim
/// and the lease guard write it too, so it is there when no agent saw the exit. The shim adds a
/// second copy of the exit code.
public record ExitTime(WorkerDirectory directory) {
    private static final String BOOT_ID = ProcessStat.bootId();
    private static final int MAX_BYTES = 200;

    /// Does nothing if the time is known already.
    public void record(long agoMillis) {
        if (Files.exists(file())) {
            return;
        }
        try {
            String text = BOOT_ID + " " + (uptimeSeconds() - agoMillis / 1_000.0) + "\n";
            Files.writeString(file(), text, StandardOpenOption.CREATE_NEW);
        } catch (IOException knownOrDiskFull) {
            // Without the file, the time of the report counts.
        }
    }

    /// A process of the worker has outlived the recorded time.
    public void discard() {
        try {
            Files.deleteIfExists(file());
        } catch (IOException readOnly) {
            // The exit of its program counts then.
        }
    }

    /// {@return the time since the exit; 0 when it is not known}
    public long agoMillis() {
        try {
            String[] words = SmallFile.regularText(file(), MAX_BYTES).strip().split(" ");
            double exitedAt = Double.parseDouble(words[1]);
            // Only the wall clock spans a reboot.
            return words[0].equals(BOOT_ID)
                    ? Math.max(0, Math.round(1_000 * (uptimeSeconds() - exitedAt)))
                    : ageMillis(file());
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException unknown) {
            return 0;
        }
    }

    /// {@return whether the shim's copy of the exit code differs from this one}
    public boolean contradicts(Optional<Integer> code) {
        try {
            String text = SmallFile.regularText(file(), MAX_BYTES);
            return code.isPresent()
                    && text.matches("\\S+ \\S+ \\d{1,3}\n")
                    && !text.endsWith(" " + code.get() + "\n");
        } catch (IOException noCopy) {
            return false;
        }
    }

    /// {@return the time since a file was written, by the wall clock; 0 without the file}
    public static long ageMillis(Path file) {
        long writtenAt = file.toFile().lastModified();
        return writtenAt == 0 ? 0 : Math.max(0, System.currentTimeMillis() - writtenAt);
    }

    private Path file() {
        return directory.path().resolve("ended");
    }

    private static double uptimeSeconds() throws IOException {
        return Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0]);
    }
}
