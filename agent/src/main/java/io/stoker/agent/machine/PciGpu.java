package io.stoker.agent.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A GPU on the PCI bus, whether or not its driver runs.
///
/// @param address such as `0000:9b:00.0`
/// @param model the PCI device id
/// @param display whether it has outputs for a monitor, and so may be meant for nothing else
/// @param driver the kernel module that is bound to it; empty for none
public record PciGpu(String address, boolean nvidia, long model, boolean display, String driver) {
    private static final String DEVICES = "sys/bus/pci/devices";
    private static final long NVIDIA = 0x10de;
    private static final long AMD = 0x1002;
    private static final long VGA = 0x0300;
    private static final long CONTROLLER_3D = 0x0302;
    private static final long OTHER_DISPLAY = 0x0380;
    private static final long ACCELERATOR = 0x1200;

    /// {@return the GPUs, without virtual functions and those that virtual machines own} AMD's
    /// cards for monitors are left out too, because many cannot compute.
    public static List<PciGpu> list(Path root) {
        List<PciGpu> gpus = new ArrayList<>();
        // A container sees the whole bus, and may have been given only some GPUs.
        if (root.getNameCount() == 0 && !KernelFiles.showsAllProcesses(root)) {
            return gpus;
        }
        for (Path folder : KernelFiles.list(root.resolve(DEVICES), "*")) {
            long vendor = KernelFiles.number(folder.resolve("vendor")).orElse(0);
            if (vendor != NVIDIA && vendor != AMD) {
                continue;
            }
            long kind = KernelFiles.number(folder.resolve("class")).orElse(0) >> 8;
            boolean gpu =
                    vendor == NVIDIA
                            ? kind == VGA || kind == CONTROLLER_3D
                            : kind == ACCELERATOR || kind == OTHER_DISPLAY;
            String driver = driver(folder);
            if (gpu
                    && !driver.matches(".*vfio.*|pci-stub|pciback")
                    && !Files.exists(folder.resolve("physfn"))) {
                gpus.add(
                        new PciGpu(
                                folder.getFileName().toString(),
                                vendor == NVIDIA,
                                KernelFiles.number(folder.resolve("device")).orElse(0),
                                kind == VGA || kind == OTHER_DISPLAY,
                                driver));
            }
        }
        return gpus;
    }

    /// {@return the NUMA node of the cores nearest to a device; -1 when unknown}
    public static long numaNode(Path root, String address) {
        return KernelFiles.number(root.resolve(DEVICES).resolve(address).resolve("numa_node"))
                .orElse(-1);
    }

    private static String driver(Path folder) {
        try {
            return String.valueOf(Files.readSymbolicLink(folder.resolve("driver")).getFileName());
        } catch (IOException unbound) {
            return "";
        }
    }
}
