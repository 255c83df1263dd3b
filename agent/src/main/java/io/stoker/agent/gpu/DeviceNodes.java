package io.stoker.agent.gpu;

import io.stoker.model.GpuSpec;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The files in `/dev` through which programs reach a node's GPUs.
///
/// @param minors for each GPU of the node, the number in the name of its file; empty where the
///   driver does not tell
/// @param addresses for each GPU, its PCI address
public record DeviceNodes(List<Optional<Integer>> minors, List<Optional<String>> addresses) {
    /// Major number of `/dev/nvidia0` and its neighbours, the same on every Linux.
    private static final int NVIDIA = 195;

    public DeviceNodes {
        minors = List.copyOf(minors);
        addresses = List.copyOf(addresses);
    }

    /// {@return the files of these GPUs}
    ///
    /// @param driver where NVIDIA's driver has a folder for each GPU
    public static DeviceNodes of(Path driver, List<GpuSpec> gpus) {
        Map<String, Integer> known = new HashMap<>();
        Map<String, String> places = new HashMap<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(driver)) {
            for (Path folder : folders) {
                String uuid = "";
                int minor = -1;
                for (String line : Files.readAllLines(folder.resolve("information"))) {
                    String value = line.substring(line.indexOf(':') + 1).strip();
                    if (line.startsWith("GPU UUID:")) {
                        uuid = value;
                    } else if (line.startsWith("Device Minor:")) {
                        minor = Integer.parseInt(value);
                    }
                }
                if (minor >= 0) {
                    known.put(uuid, minor);
                    places.put(uuid, folder.getFileName().toString());
                }
            }
        } catch (IOException | NumberFormatException noDriver) {
            known.clear();
        }
        return new DeviceNodes(
                gpus.stream().map(gpu -> Optional.ofNullable(known.get(gpu.uuid()))).toList(),
                gpus.stream().map(gpu -> Optional.ofNullable(places.get(gpu.uuid()))).toList());
    }

    /// {@return the files of GPUs that are not in the mask, as control groups name them}
    public List<String> without(long mask) {
        List<String> others = new ArrayList<>();
        for (int i = 0; i < minors.size(); i++) {
            if ((mask >>> i & 1) == 0) {
                minors.get(i).ifPresent(minor -> others.add("c " + NVIDIA + ":" + minor));
            }
        }
        return others;
    }

    /// {@return the files of GPUs in the mask}
    public List<Path> within(long mask) {
        List<Path> own = new ArrayList<>();
        for (int i = 0; i < minors.size(); i++) {
            if ((mask >>> i & 1) == 1) {
                minors.get(i).ifPresent(minor -> own.add(Path.of("/dev/nvidia" + minor)));
            }
        }
        return own;
    }
}
