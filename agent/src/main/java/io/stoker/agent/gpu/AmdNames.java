package io.stoker.agent.gpu;

import io.stoker.agent.machine.KernelFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Names of AMD's cards by PCI ids. The kernel names only server cards, and not in virtual
/// machines.
final class AmdNames {
    /// `DEVICE[:REVISION]=NAME`, for machines whose libdrm is missing or older than the card.
    private static final String COMMON =
            """
            738C=MI100, 740F=MI210, 740C=MI250, 7408=MI250X, 74A0=MI300A, 74A1=MI300X, 74B5=MI300X,
            74A2=MI308X, 74A5=MI325X, 75A0=MI350X, 75B0=MI350X, 75A3=MI355X, 75B3=MI355X,
            73A5=RX 6950 XT, 73AF=RX 6900 XT, 73BF:C0=RX 6900 XT, 73BF:C1=RX 6800 XT, 73BF:C3=RX 6800,
            73DF:C1=RX 6700 XT, 73DF:C5=RX 6700 XT, 73FF:C1=RX 6600 XT, 73FF:C7=RX 6600,
            744C:C8=RX 7900 XTX, 744C:CC=RX 7900 XT, 744C:CE=RX 7900 GRE,
            747E:C8=RX 7800 XT, 747E:FF=RX 7700 XT, 7480:C0=RX 7600 XT, 7480:CF=RX 7600,
            7550:C0=RX 9070 XT, 7550:C2=RX 9070 GRE, 7550:C3=RX 9070, 7590:C0=RX 9060 XT,
            73A3=PRO W6800, 7470=PRO W7700, 745E=PRO W7800, 7449=PRO W7800, 7448=PRO W7900,
            744A=PRO W7900, 7551:C0=AI PRO R9700, 1586:C1=8060S, 1586:D1=8060S, 1586:C2=8050S\
            """;

    private final Path root;
    private final Map<String, Optional<String>> names = new HashMap<>();

    AmdNames(Path root) {
        this.root = root;
        for (String entry : COMMON.split(",\\s+", -1)) {
            String[] parts = entry.split("=", -1);
            names.put(
                    parts[0],
                    Optional.of(parts[1].startsWith("MI") ? parts[1] : "AMD Radeon " + parts[1]));
        }
    }

    /// @param sysfs the card's folder
    Optional<String> of(long deviceId, Path sysfs) {
        String device = "%04X".formatted(deviceId);
        String card =
                "%s:%02X"
                        .formatted(
                                device, KernelFiles.number(sysfs.resolve("revision")).orElse(-1));
        return Optional.of(
                        String.join(" ", KernelFiles.lines(sysfs.resolve("product_name"))).strip())
                .filter(AmdNames::hasNumber)
                .or(() -> names.getOrDefault(device, Optional.empty()))
                .or(() -> names.computeIfAbsent(card, this::fromLibdrm));
    }

    /// A line is device, revision and name. ROCm installs a newer list than the distribution's.
    private Optional<String> fromLibdrm(String card) {
        return Stream.of("opt/amdgpu", "usr")
                .flatMap(prefix ->
                        KernelFiles.lines(root.resolve(prefix, "share/libdrm/amdgpu.ids")).stream())
                .map(line -> line.strip().split(",\\s*", 3))
                .filter(parts ->
                        parts.length == 3 && card.equalsIgnoreCase(parts[0] + ":" + parts[1]))
                .map(parts -> parts[2])
                .filter(AmdNames::hasNumber)
                .findFirst();
    }

    /// Many different chips are called `AMD Radeon Graphics`.
    private static boolean hasNumber(String name) {
        return name.matches(".*\\d.*");
    }
}
