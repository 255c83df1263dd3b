package io.stoker.agent.cgroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// How fast one worker may read from each disk, and write to it.
///
/// @param disks as `MAJOR:MINOR`; none for no limit
public record DiskRate(List<String> disks, long bytesPerSecond) {

    /// As fast as the disks are.
    public static final DiskRate NONE = new DiskRate(List.of(), 0);

    public DiskRate {
        disks = List.copyOf(disks);
    }

    /// {@return a limit for all disks that are hardware now} Volumes made of them are held by it
    /// too.
    ///
    /// @param blockDevices where the kernel lists them, `/sys/block`
    /// @param mibPerSecond 0 for no limit
    public static DiskRate of(Path blockDevices, long mibPerSecond) throws IOException {
        if (mibPerSecond == 0) {
            return NONE;
        }
        List<String> disks = new ArrayList<>();
        try (Stream<Path> all = Files.list(blockDevices)) {
            for (Path one : all.sorted().toList()) {
                if (Files.exists(one.resolve("device")) && Files.exists(one.resolve("dev"))) {
                    disks.add(Files.readString(one.resolve("dev")).strip());
                }
            }
        }
        return new DiskRate(disks, mibPerSecond << 20);
    }
}
