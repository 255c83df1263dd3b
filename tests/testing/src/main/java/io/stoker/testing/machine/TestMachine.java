package io.stoker.testing.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// A whole machine as test data: a folder for `--host-root`, and the answers of its driver. Devices
/// are plain files.
public final class TestMachine {
    private static final int FIRST_BUS = 0x9a;

    private final Path directory;
    private Optional<NvmlStandIn> driver = Optional.empty();
    private int boots;

    private TestMachine(Path directory, int sockets, int cores, long gib) throws IOException {
        this.directory = directory;
        write("sys/devices/system/cpu/online", "0-" + (cores - 1));
        write("proc/meminfo", "MemTotal: " + (gib << 20) + " kB");
        write("proc/2/comm", "kthreadd");
        int each = cores / sockets;
        for (int i = 0; i < sockets; i++) {
            numaNode(i, i * each + "-" + (i * each + each - 1), gib / sockets);
        }
        pci(3, "0x1a03", "0x2000", "0x030000", 0); // The management controller's display.
        reboot();
    }

    public static TestMachine cpuNode(Path directory) throws IOException {
        return new TestMachine(directory, 2, 192, 1_536);
    }

    /// Eight InfiniBand ports are active, two are unused, and one more is Ethernet.
    public static TestMachine hgxH100(Path directory) throws IOException, InterruptedException {
        TestMachine machine = new TestMachine(directory, 2, 224, 2_016);
        machine.nvidia(8, "NVIDIA H100 80GB HBM3", 81_559, "0x2330", 18)
                .say("fabricV -1 0 3 0 0x1aa 1");
        for (int i = 0; i < 4; i++) {
            machine.pci(5 + i, "0x10de", "0x22a3", "0x068000", 0);
            machine.write("dev/nvidia-nvswitch" + i, "");
        }
        for (int i = 0; i < 10; i++) {
            machine.port("mlx5_" + i, i != 2 && i != 3);
            machine.write("dev/infiniband/uverbs" + i, "");
        }
        machine.port("mlx5_bond_0", true);
        machine.write("sys/class/infiniband/mlx5_bond_0/ports/1/link_layer", "Ethernet");
        machine.write("sys/class/infiniband/mlx5_bond_0/ports/1/rate", "100 Gb/sec (4X EDR)");
        machine.write("sys/class/infiniband/mlx5_5/ports/1/counters/link_downed", "255");
        return machine;
    }

    /// Of 34 NUMA nodes, two have cores and 480 GiB each, and four are the memory of a GPU.
    public static TestMachine gb200Tray(Path directory, int clique)
            throws IOException, InterruptedException {
        TestMachine machine = new TestMachine(directory, 2, 144, 960);
        machine.nvidia(4, "NVIDIA GB200", 189_471, "0x2941", 18)
                .say("fabricV -1 0 3 0 0x11aa 1 7 " + clique);
        for (int node = 2; node < 34; node++) {
            machine.numaNode(node, "", node % 8 == 2 ? 184 : 0);
        }
        for (int gpu = 0; gpu < 4; gpu++) {
            machine.driver().say("memoryNode " + gpu + " 0 " + (2 + 8 * gpu));
            machine.port("mlx5_" + gpu, true);
        }
        machine.write("proc/meminfo", "MemTotal: " + (960L + 4 * 184 << 20) + " kB");
        machine.write(
                "proc/devices", "Character devices:\n195 nvidia\n234 nvidia-caps-imex-channels");
        return machine;
    }

    /// Two cards, as after a boot: the first is in MIG mode and has no slices until [#makeSlices].
    public static TestMachine a100WithMig(Path directory) throws IOException, InterruptedException {
        TestMachine machine = new TestMachine(directory, 2, 64, 512);
        machine.nvidia(2, "NVIDIA A100 80GB PCIe", 81_920, "0x20b5", 12)
                .say("links -1 0 0", "mig 0 0 1", "busy 0 3 0");
        return machine;
    }

    /// A T400 for the display, and two RTX 4090.
    public static TestMachine workstation(Path directory) throws IOException, InterruptedException {
        TestMachine machine = new TestMachine(directory, 1, 32, 128);
        machine.nvidia(3, "NVIDIA GeForce RTX 4090", 24_564, "0x2684", 0)
                .say("name 0 0 NVIDIA T400", "memory2 0 0 2048", "used 0 0 700");
        for (String query :
                List.of("corrected", "uncorrected", "rows", "mig", "gpm", "fabric", "fabricV")) {
            machine.driver().say(query + " -1 3 0");
        }
        for (int gpu = 0; gpu < 3; gpu++) {
            machine.pci(FIRST_BUS + gpu, "0x10de", gpu == 0 ? "0x1fb2" : "0x2684", "0x030000", -1);
        }
        return machine;
    }

    /// @param partitions of each of the eight cards: 1 or 8
    public static TestMachine mi300x(Path directory, int partitions) throws IOException {
        TestMachine machine = new TestMachine(directory, 2, 192, 2_304);
        machine.write("dev/kfd", "");
        String nodes = "sys/class/kfd/kfd/topology/nodes/";
        for (int socket = 0; socket < 2; socket++) {
            machine.write(
                    nodes + socket + "/properties",
                    "cpu_cores_count 96\nsimd_count 0\ndrm_render_minor 0");
        }
        for (int gpu = 0; gpu < 8 * partitions; gpu++) {
            int card = gpu / partitions;
            int minor = 128 + 8 * card + gpu % partitions;
            machine.write(
                    nodes + (2 + gpu) + "/properties",
                    String.join(
                            "\n",
                            "cpu_cores_count 0",
                            "simd_count " + 1_216 / partitions,
                            "gfx_target_version 90402",
                            "vendor_id 4098",
                            "device_id 29857",
                            "location_id " + (FIRST_BUS + card << 8 | gpu % partitions),
                            "domain 0",
                            "drm_render_minor " + minor,
                            "hive_id 15000000000000000007",
                            "unique_id " + Long.toUnsignedString(0xe000000000000000L + card),
                            "max_engine_clk_ccompute 2750"));
            machine.write(
                    nodes + (2 + gpu) + "/mem_banks/0/properties",
                    "heap_type 1\nsize_in_bytes " + (192L << 30) / partitions);
            machine.write("dev/dri/renderD" + minor, "");
            if (gpu % partitions == 0) {
                machine.amdCard(card, partitions == 1 ? "SPX" : "CPX");
            }
        }
        return machine;
    }

    public Path root() {
        return directory.resolve("root");
    }

    /// {@return the folder for `LD_LIBRARY_PATH`, which is missing on a machine without NVIDIA's
    /// driver}
    public Path libraries() {
        return directory.resolve("lib");
    }

    public NvmlStandIn driver() {
        return driver.orElseThrow();
    }

    public void reboot() throws IOException {
        write("proc/sys/kernel/random/boot_id", new UUID(1, ++boots).toString());
    }

    public void makeSlices() {
        String name = " 0 NVIDIA A100 80GB PCIe MIG 3g.40gb";
        driver().say(
                        "slices 0 0 2",
                        "name 100" + name,
                        "name 101" + name,
                        "start 100 0 0 4",
                        "start 101 0 4 4");
    }

    public void port(String device, boolean active) throws IOException {
        files(
                "sys/class/infiniband/" + device + "/ports/1/",
                "link_layer=InfiniBand",
                "counters/link_downed=0",
                "counters/symbol_error=0",
                active ? "rate=400 Gb/sec (4X NDR)" : "rate=10 Gb/sec (4X SDR)",
                active ? "phys_state=5: LinkUp" : "phys_state=2: Polling",
                active ? "state=4: ACTIVE" : "state=1: DOWN");
    }

    /// Replaces a file below the root, as the kernel does: no reader sees a part.
    public void write(String name, String text) throws IOException {
        Path file = root().resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.move(
                Files.writeString(directory.resolve("next"), text + "\n"),
                file,
                StandardCopyOption.ATOMIC_MOVE);
    }

    private NvmlStandIn nvidia(int count, String name, long mib, String model, int links)
            throws IOException, InterruptedException {
        files("dev/", "nvidiactl=", "nvidia-uvm=");
        for (int gpu = 0; gpu < count; gpu++) {
            String address = pci(FIRST_BUS + gpu, "0x10de", model, "0x030200", 2 * gpu / count);
            write("dev/nvidia" + gpu, "");
            write(
                    "proc/driver/nvidia/gpus/" + address + "/information",
                    "GPU UUID: \t GPU-" + gpu + "\nDevice Minor: \t " + gpu);
        }
        driver = Optional.of(new NvmlStandIn(libraries()));
        return driver().say(
                        "count -1 0 " + count,
                        "name -1 0 " + name,
                        "memory2 -1 0 " + mib,
                        "maxLinks -1 0 " + links,
                        "used -1 0 0");
    }

    private void amdCard(int card, String mode) throws IOException {
        pci(FIRST_BUS + card, "0x1002", "0x74a1", "0x120000", card / 4);
        files(
                "sys/class/drm/renderD" + (128 + 8 * card) + "/device/",
                "product_name=AMD Instinct MI300X OAM",
                "current_compute_partition=" + mode,
                "mem_info_vram_total=" + (192L << 30),
                "mem_info_vram_used=" + (282L << 20),
                "gpu_busy_percent=25",
                "hwmon/hwmon3/temp2_input=41000",
                "hwmon/hwmon3/temp2_crit=100000",
                "hwmon/hwmon3/power1_input=136000000",
                "ras/umc_err_count=ue: 0\nce: 0\nde: 0",
                "ras/gpu_vram_bad_pages=",
                "xgmi_error=0");
    }

    private String pci(int bus, String vendor, String model, String kind, int numaNode)
            throws IOException {
        String address = "0000:%02x:00.0".formatted(bus);
        files(
                "sys/bus/pci/devices/" + address + "/",
                "vendor=" + vendor,
                "device=" + model,
                "class=" + kind,
                "numa_node=" + numaNode);
        return address;
    }

    private void numaNode(int node, String cores, long gib) throws IOException {
        files(
                "sys/devices/system/node/node" + node + "/",
                "cpulist=" + cores,
                "meminfo=Node " + node + " MemTotal: " + (gib << 20) + " kB");
    }

    private void files(String folder, String... assignments) throws IOException {
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            write(folder + parts[0], parts[1]);
        }
    }
}
