package io.stoker.agent.device;

import io.stoker.agent.container.Container;
import io.stoker.agent.container.ContainerEdits;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the files of NVIDIA's driver in their usual places. A container needs the node's own,
/// because they must match the kernel module.
///
/// @param root the node's root folder
public record DriverFiles(Path root) {
    /// Where images made for GPUs look for the driver's libraries.
    public static final Path LIBRARIES = Path.of("/usr/local/nvidia/lib64");

    /// Where they look for its programs.
    public static final Path PROGRAMS = Path.of("/usr/local/nvidia/bin");

    private static final Logger LOG = LoggerFactory.getLogger(DriverFiles.class);
    private static final long MODPROBE_TIMEOUT_SECONDS = 30;
    private static final List<String> LIBRARY_FOLDERS =
            List.of(
                    "usr/lib/x86_64-linux-gnu",
                    "usr/lib/aarch64-linux-gnu",
                    "usr/lib64",
                    "usr/local/nvidia/lib64");
    private static final String LIBRARY_NAMES =
            "lib{cuda,cudadebugger,nvcuvid,nvoptix,nvidia-*,*_nvidia}.so*";
    private static final String PROGRAM_NAMES = "nvidia-{smi,debugdump,cuda-mps-control,imex-ctl}";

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
        for (Map.Entry<Path, Path> file : files.entrySet()) {
            edits.mounts()
                    .add(new Container.Mount(file.getValue().toRealPath(), file.getKey(), false));
        }
    }

    /// {@return the devices that grant a GPU instance and its compute instances}
    List<ContainerEdits.Device> migCapabilities(int gpuMinor, long instance) throws IOException {
        List<ContainerEdits.Device> found = new ArrayList<>();
        String prefix = "gpu%d/gi%d/".formatted(gpuMinor, instance);
        for (Path table : list("proc/driver/nvidia-caps", "mig-minors")) {
            Files.readAllLines(table).stream()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> "nvidia-cap" + line.substring(line.indexOf(' ')).strip())
                    .forEach(name -> found.addAll(devices("dev/nvidia-caps", name, false)));
        }
        return found;
    }

    List<ContainerEdits.Device> devices(String folder, String glob, boolean open) {
        return list(folder, glob).stream()
                .map(file -> new ContainerEdits.Device(file, inside(file), open))
                .toList();
    }

    /// {@return the matching files of a folder, in order, without dangling links}
    List<Path> list(String folder, String glob) {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(root.resolve(folder), glob)) {
            found.forEach(files::add);
        } catch (IOException noSuchFolder) {
            return List.of();
        }
        return files.stream().filter(Files::exists).sorted().toList();
    }

    Path onNode(String absolute) {
        return root.resolve(absolute.replaceFirst("^/+", ""));
    }

    private Path inside(Path file) {
        return Path.of("/").resolve(root.relativize(file));
    }

    /// Creates `/dev/nvidia-uvm` if no program has done so since the boot. CUDA would run the same
    /// setuid program, which has no privileges in a worker.
    public void loadUnifiedMemory() {
        Path device = root.resolve("dev/nvidia-uvm");
        if (Files.exists(device)) {
            return;
        }
        try {
            Process modprobe =
                    new ProcessBuilder("nvidia-modprobe", "-u", "-c=0").inheritIO().start();
            if (!modprobe.waitFor(MODPROBE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                modprobe.destroyForcibly();
            }
        } catch (IOException missing) {
            LOG.debug("nvidia-modprobe did not run: {}", missing.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        if (!Files.exists(device)) {
            LOG.warn(
                    "{} is missing, so CUDA may fail in jobs; install nvidia-modprobe and restart the agent",
                    device);
        }
    }
}
