package io.stoker.agent.device;

import static io.stoker.agent.container.DriverScript.LIBRARIES;

import io.stoker.agent.container.Container;
import io.stoker.agent.container.ContainerEdits;
import io.stoker.agent.gpu.UnifiedMemory;
import io.stoker.agent.machine.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the files of NVIDIA's driver in their usual places. A container needs the node's own,
/// because they must match the kernel module.
///
/// @param root holds the machine's `dev` and `proc`; other folders that it lacks are the agent's
///   own
public record DriverFiles(Path root) {
    /// Where images made for GPUs look for the driver's programs.
    public static final Path PROGRAMS = Path.of("/usr/local/nvidia/bin");

    private static final Logger LOG = LoggerFactory.getLogger(DriverFiles.class);
    private static final List<String> LIBRARY_FOLDERS =
            List.of(
                    "usr/lib/x86_64-linux-gnu",
                    "usr/lib/aarch64-linux-gnu",
                    "usr/lib64",
                    "usr/local/nvidia/lib64");
    private static final String LIBRARY_NAMES =
            "lib{cuda,cudadebugger,nvcuvid,nvoptix,nvidia-*,*_nvidia}.so*";
    private static final String PROGRAM_NAMES = "nvidia-{smi,debugdump,cuda-mps-control,imex-ctl}";

    /// Through the files in these folders, EGL and Vulkan find the driver.
    private static final List<String> VENDOR_FOLDERS =
            List.of(
                    "glvnd/egl_vendor.d",
                    "egl/egl_external_platform.d",
                    "vulkan/icd.d",
                    "vulkan/implicit_layer.d");

    private static final Pattern LIBRARY_PATH =
            Pattern.compile("\"library_path\"\\s*:\\s*\"(/usr/lib64/([\\w.-]+))\"");

    /// Adds what all GPUs share.
    void addTo(ContainerEdits edits) throws IOException {
        devices("dev", "nvidia{ctl,-uvm,-uvm-tools,-modeset}", true).forEach(edits::add);
        Map<Path, Path> files = new TreeMap<>();
        for (String folder : LIBRARY_FOLDERS) {
            list(folder, LIBRARY_NAMES)
                    .forEach(
                            file -> files.putIfAbsent(LIBRARIES.resolve(file.getFileName()), file));
        }
        // Compilers such as Triton link against this name, which only development packages bring.
        Optional.ofNullable(files.get(LIBRARIES.resolve("libcuda.so.1")))
                .ifPresent(file -> files.putIfAbsent(LIBRARIES.resolve("libcuda.so"), file));
        for (String folder : List.of("usr/bin", "usr/local/nvidia/bin")) {
            list(folder, PROGRAM_NAMES)
                    .forEach(file -> files.putIfAbsent(PROGRAMS.resolve(file.getFileName()), file));
        }
        for (String folder : List.of("run/nvidia-persistenced", "run/nvidia-fabricmanager")) {
            list(folder, "socket").forEach(file -> files.put(inside(file), file));
        }
        list("usr/share/nvidia", "nvoptix.bin").forEach(file -> files.put(inside(file), file));
        list("etc/OpenCL/vendors", "nvidia.icd").forEach(file -> files.put(inside(file), file));
        for (String folder : VENDOR_FOLDERS) {
            addVendorFiles("usr/share/" + folder, files);
            addVendorFiles("etc/" + folder, files);
        }
        for (Map.Entry<Path, Path> file : files.entrySet()) {
            edits.mounts()
                    .add(new Container.Mount(file.getValue().toRealPath(), file.getKey(), false));
        }
    }

    private void addVendorFiles(String folder, Map<Path, Path> files) {
        for (Path file : list(folder, "*nvidia*.json")) {
            files.put(inside(file), file);
            // The files of RPM packages name their library by its path on the node.
            Matcher named = LIBRARY_PATH.matcher(KernelFiles.text(file));
            if (named.find()
                    && files.get(LIBRARIES.resolve(named.group(2))) instanceof Path library) {
                files.put(Path.of(named.group(1)), library);
            }
        }
    }

    /// {@return the lines of a kernel file; none where the driver has not made it}
    List<String> lines(String path) {
        return KernelFiles.lines(onNode(path));
    }

    /// {@return the major number that the kernel has given to a driver}
    Optional<String> major(String driver) {
        return lines("proc/devices").stream()
                .map(String::strip)
                .filter(line -> line.matches("\\d{1,4} " + driver))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .findFirst();
    }

    ContainerEdits.Device device(DeviceFile file) {
        return new ContainerEdits.Device(
                onNode(file.path()),
                Path.of(file.path()),
                !file.path().startsWith("/dev/nvidia-caps"));
    }

    List<ContainerEdits.Device> devices(String folder, String glob, boolean open) {
        return list(folder, glob).stream()
                .map(file -> new ContainerEdits.Device(file, inside(file), open))
                .toList();
    }

    /// {@return the matching files of a folder, in order, without dangling links}
    List<Path> list(String folder, String glob) {
        return KernelFiles.list(onNode(folder), glob).stream()
                .filter(Files::exists)
                .sorted()
                .toList();
    }

    Path onNode(String absolute) {
        String path = absolute.replaceFirst("^/+", "");
        String top = path.split("/", 2)[0];
        return (top.matches("dev|proc") || Files.exists(root.resolve(top)) ? root : Path.of("/"))
                .resolve(path);
    }

    private Path inside(Path file) {
        return file.startsWith(root) ? Path.of("/").resolve(root.relativize(file)) : file;
    }

    void loadUnifiedMemory() {
        if (!UnifiedMemory.load(root)) {
            LOG.warn(
                    "/dev/nvidia-uvm is missing, so CUDA may fail in jobs; install nvidia-modprobe");
        }
    }
}
