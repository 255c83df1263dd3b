package io.stoker.agent.gpu;

import io.stoker.agent.machine.KernelFiles;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The version of the kernel module that drives a node's GPUs.
public final class DriverVersion {
    private static final Pattern VERSION =
            Pattern.compile("(?<!\\S)\\d{1,9}(\\.\\d{1,9}){1,3}(?!\\S)");

    private DriverVersion() {}

    /// {@return such as `580.65.06`; empty for virtual GPUs, and for an amdgpu that is part of the
    /// kernel}
    public static Optional<String> of(Path root, GpuInventory inventory) {
        return inventory.devices().stream()
                .filter(gpu -> !gpu.spec().virtual())
                .findFirst()
                .map(gpu ->
                        gpu.vendor() == GpuDevice.Vendor.AMD
                                ? "sys/module/amdgpu/version"
                                : "proc/driver/nvidia/version")
                .flatMap(file ->
                        VERSION.matcher(KernelFiles.text(root.resolve(file))).results().findFirst())
                .map(MatchResult::group);
    }
}
