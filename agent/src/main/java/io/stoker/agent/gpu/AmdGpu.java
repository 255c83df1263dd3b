package io.stoker.agent.gpu;

import io.stoker.agent.gpu.GpuStatus.Note;
import io.stoker.agent.machine.KernelFiles;
import io.stoker.model.health.Finding;
import io.stoker.model.health.GpuActivity;
import io.stoker.model.health.GpuSample;
import io.stoker.model.reason.NotReady;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Reads one AMD GPU from its card's folder in sysfs. Error counts are slow to read, and so are
/// taken once, when the GPU is listed.
final class AmdGpu implements GpuDriver.Listed {
    private final GpuDevice device;
    private final String name;
    private final String architecture;
    private final long hive;
    private final int partitions;
    private final Path sysfs;
    private final Path hwmon;
    private final long uncorrected;
    private final GpuStatus status;

    /// @param hive the id of the GPUs that xGMI joins; 0 for none
    /// @param partitions how many GPUs the card is divided into
    AmdGpu(
            GpuDevice device,
            String name,
            String architecture,
            long hive,
            int partitions,
            Path sysfs,
            Path dev) {
        this.device = device;
        this.name = name;
        this.architecture = architecture;
        this.hive = hive;
        this.partitions = partitions;
        this.sysfs = sysfs;
        this.hwmon =
                KernelFiles.list(sysfs.resolve("hwmon"), "hwmon*").stream()
                        .findFirst()
                        .orElse(sysfs);
        List<Path> files = KernelFiles.list(sysfs.resolve("ras"), "{aca_umc,umc_err_count}");
        Map<String, Long> errors = files.isEmpty() ? Map.of() : KernelFiles.table(files.getFirst());
        this.uncorrected = errors.getOrDefault("ue", GpuReading.UNKNOWN);
        List<Note> notes = notes(dev);
        if (!files.isEmpty() && uncorrected < 0) {
            notes.add(
                    Note.of(
                            Finding.Kind.MISSING_READINGS,
                            "cannot read the memory errors in ras/"
                                    + files.getFirst().getFileName()));
        }
        Path badPages = sysfs.resolve("ras/gpu_vram_bad_pages");
        List<String> pages =
                KernelFiles.lines(badPages).stream().filter(page -> !page.isBlank()).toList();
        var counters =
                new GpuSample.Counters(
                        errors.get("ce") instanceof Long count ? count : Double.NaN,
                        Files.exists(badPages) ? pages.size() : Double.NaN,
                        Double.NaN,
                        Double.NaN,
                        0,
                        false);
        this.status =
                new GpuStatus(
                        device.pci().replace(".0", ""),
                        pages.stream().anyMatch(page -> page.endsWith(": F"))
                                ? "a bad memory page could not be retired; replace the GPU"
                                : "",
                        false,
                        sensor("temp1_crit", "temp2_crit") / 1e3,
                        counters,
                        Map.of(),
                        List.copyOf(notes),
                        new GpuStatus.Setup(
                                false,
                                false,
                                KernelFiles.number(sysfs.resolve("current_link_width")).orElse(0)));
    }

    private List<Note> notes(Path dev) {
        List<Note> notes = new ArrayList<>();
        List<Path> needed =
                List.of(dev.resolve("kfd"), dev.resolve("dri/renderD" + device.minor()));
        // A `hostRoot` need not have the devices.
        if (needed.stream().anyMatch(Files::exists) || dev.equals(Path.of("/dev"))) {
            needed.stream()
                    .filter(Files::notExists)
                    .forEach(file ->
                            notes.add(Note.notReady(NotReady.DEVICE_FILES, file + " is missing")));
        }
        if (uncorrected > 0) {
            notes.add(
                    Note.of(
                            Finding.Kind.XID,
                            uncorrected
                                    + " uncorrectable memory errors since the driver was loaded"));
        }
        if (KernelFiles.number(sysfs.resolve("xgmi_error")).orElse(0) != 0) {
            notes.add(Note.of(Finding.Kind.XID, "an xGMI link has counted errors"));
        }
        return notes;
    }

    @Override
    public GpuDevice description() {
        return device;
    }

    @Override
    public String architecture() {
        return architecture;
    }

    /// An MI300 has no edge temperature, which is the first, and no average power.
    @Override
    public GpuReading read(int index) {
        return new GpuReading(
                index,
                true,
                NvmlGpu.number(ofWholeCard("gpu_busy_percent")) / 100,
                ofWholeCard("mem_info_vram_used").orElse(GpuReading.UNKNOWN),
                sensor("temp1_input", "temp2_input") / 1e3,
                sensor("power1_average", "power1_input") / 1e6 / partitions,
                GpuReading.UNKNOWN,
                0,
                uncorrected);
    }

    @Override
    public GpuStatus status() {
        return status;
    }

    @Override
    public GpuActivity activity() {
        return new GpuActivity(name, sensor("freq1_input") / 1e6, Double.NaN);
    }

    @Override
    public boolean linkedTo(GpuDriver.Listed other) {
        return hive != 0 && hive == ((AmdGpu) other).hive
                || device.pci().equals(other.description().pci());
    }

    /// The files hold microwatts.
    @Override
    public Optional<Gpus.PowerLimit> powerLimit() {
        double limit = sensor("power1_cap") / 1e3;
        double min = sensor("power1_cap_min") / 1e3;
        double max = sensor("power1_cap_max") / 1e3;
        return partitions == 1 && limit > 0 && min <= max
                ? Optional.of(new Gpus.PowerLimit((long) limit, (long) min, (long) max))
                : Optional.empty();
    }

    @Override
    public Optional<String> setPowerLimit(long milliwatts) {
        if (partitions > 1) {
            return Optional.of("the partitions of a card share one power limit");
        }
        Path file = hwmon.resolve("power1_cap");
        try {
            Files.writeString(
                    file, milliwatts * 1_000 + "\n", StandardOpenOption.TRUNCATE_EXISTING);
            return Optional.empty();
        } catch (IOException refused) {
            return Optional.of(
                    Files.isWritable(file)
                            ? "the driver refuses the limit: " + refused.getMessage()
                            : "the agent cannot write to " + file + "; run it as root");
        }
    }

    private OptionalLong ofWholeCard(String file) {
        return partitions == 1 ? KernelFiles.number(sysfs.resolve(file)) : OptionalLong.empty();
    }

    private double sensor(String... files) {
        return NvmlGpu.number(
                Stream.of(files)
                        .flatMapToLong(file -> KernelFiles.number(hwmon.resolve(file)).stream())
                        .findFirst());
    }
}
