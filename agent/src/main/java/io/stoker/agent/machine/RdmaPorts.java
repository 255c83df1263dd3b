package io.stoker.agent.machine;

import io.stoker.model.edge.SmallFile;
import io.stoker.model.health.Finding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Watches InfiniBand, RoCE and EFA ports. Unused ports are down on a healthy machine, so a port
/// counts once it has been active. One thread.
public final class RdmaPorts {
    private static final String INFINIBAND = "infiniband/";
    private static final String OTHER = "rdma/";
    private static final List<String> COUNTERS =
            List.of("link_downed", "symbol_error", "port_rcv_errors");
    private static final long ERRORS_MILLIS = 6 * 3_600_000L;
    private static final int MIN_PEERS = 3;
    private static final int LANES = 4;
    private static final int MAX_VPD_BYTES = 32 << 10;
    private static final Pattern RATE = Pattern.compile("(\\d{1,5})(\\.\\d+)? Gb/sec.*");

    /// @param down how many ports that gangs need are down, slow or missing
    public record Verdict(int down, List<Finding> findings) {}

    /// @param gbps 0 when unknown
    private record Port(Path folder, String state, long gbps, String model) {
        boolean active() {
            return state.matches("[45]: ACTIVE.*");
        }
    }

    private final HardwareConfig config;
    private final Baseline baseline;
    private final Map<Path, Boolean> bridges = new HashMap<>();
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<String, Long> roseAt = new TreeMap<>();

    public RdmaPorts(HardwareConfig config, Baseline baseline) {
        this.config = config;
        this.baseline = baseline;
    }

    public Verdict read(long now) {
        Map<String, Port> ports = scan();
        List<String> names = config.rdmaPorts().isEmpty() ? guessed(ports) : named(ports);
        List<String> lost = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<Port> used =
                names.stream().flatMap(name -> Stream.ofNullable(ports.get(name))).toList();
        for (String name : names) {
            Port port = ports.get(name);
            String problem = port == null ? absence(name) : problem(port, bestGbps(name));
            if (port == null || !problem.isEmpty()) {
                lost.add("port " + name + " " + problem);
            } else if (slowerThanPeers(port, used)) {
                notes.add(
                        "port %s runs at %d Gb/s, slower than all its peers"
                                .formatted(name, port.gbps()));
            }
        }
        int sound = names.size() - lost.size();
        int down = Math.max(0, config.expectedPorts().orElse(sound + lost.size()) - sound);
        if (down > 0) {
            notes.addAll(lost);
            notes.add(
                    "%d of %d RDMA ports work, so no gang of several nodes starts here; repair them, or set expectedPorts or rdmaPorts"
                            .formatted(sound, sound + down));
        }
        ports.forEach((name, port) -> {
            count(now, name, port);
            if (!port.state().matches("\\d: (DOWN|ACTIVE|ACTIVE_DEFER)") && !names.contains(name)) {
                notes.add("port " + name + " " + problem(port, 0));
            }
        });
        roseAt.values().removeIf(at -> now - at > ERRORS_MILLIS);
        roseAt.keySet().forEach(counter -> notes.add(counter + " has risen within 6 hours"));
        return new Verdict(
                down,
                notes.stream()
                        .map(text -> new Finding(Finding.NODE, "", Finding.Kind.NETWORK, text))
                        .toList());
    }

    /// NCCL uses one kind of link. That is InfiniBand, unless the other kind has far more
    /// bandwidth; the rest serves storage or logins.
    private List<String> guessed(Map<String, Port> ports) {
        List<String> all =
                baseline.keys(totalGbps(OTHER) > 2 * totalGbps(INFINIBAND) ? OTHER : INFINIBAND);
        List<String> fast =
                all.stream()
                        .filter(name ->
                                all.stream().noneMatch(other -> slowerModel(name, other, ports)))
                        .toList();
        return fast.size() < config.expectedPorts().orElse(0) ? all : fast;
    }

    /// A slow port of the same model is a bad link. Without a model, the rate must be less than
    /// lost lanes explain.
    private boolean slowerModel(String name, String other, Map<String, Port> ports) {
        return ports.get(name) instanceof Port slow
                && ports.get(other) instanceof Port fast
                && (slow.model().isEmpty()
                        ? bestGbps(name) * LANES < bestGbps(other)
                        : !slow.model().equals(fast.model())
                                && bestGbps(name) * LANES <= bestGbps(other));
    }

    private List<String> named(Map<String, Port> ports) {
        return Stream.concat(
                        ports.keySet().stream(),
                        config.rdmaPorts().stream()
                                .filter(given ->
                                        ports.keySet().stream()
                                                .noneMatch(name -> means(given, name))))
                .distinct()
                .toList();
    }

    /// `NCCL_IB_HCA` writes a colon before the port.
    private static boolean means(String given, String name) {
        return name.equals(given.replace(':', '/')) || name.startsWith(given + "/");
    }

    private String absence(String name) {
        return config.rdmaPorts().contains(name)
                ? "of rdmaPorts is not in /sys/class/infiniband"
                : "is gone";
    }

    private long totalGbps(String kind) {
        return baseline.keys(kind).stream().mapToLong(name -> baseline.get(kind + name)).sum();
    }

    private long bestGbps(String name) {
        return Math.max(baseline.get(INFINIBAND + name), baseline.get(OTHER + name));
    }

    private boolean watched(Path device, String name) {
        if (!config.rdmaPorts().isEmpty()) {
            return config.rdmaPorts().stream().anyMatch(given -> means(given, name));
        }
        // Virtual functions come and go with the containers that own them.
        return !Files.exists(device.resolve("device/physfn"))
                && !bridges.computeIfAbsent(device, RdmaPorts::managesNvSwitches);
    }

    /// HGX B200 and B300 boards have such devices. The file is binary, slow, and for root only.
    private static boolean managesNvSwitches(Path device) {
        try {
            return new String(
                            SmallFile.bytes(device.resolve("device/vpd"), MAX_VPD_BYTES),
                            StandardCharsets.ISO_8859_1)
                    .contains("SMDL=SW_MNG");
        } catch (IOException unreadable) {
            return false;
        }
    }

    private Map<String, Port> scan() {
        Map<String, Port> ports = new TreeMap<>();
        for (Path device : KernelFiles.list(config.root().resolve("sys/class/infiniband"), "*")) {
            for (Path folder : KernelFiles.list(device.resolve("ports"), "*")) {
                String name = Baseline.word(device.getFileName() + "/" + folder.getFileName());
                if (!watched(device, name)) {
                    baseline.put(INFINIBAND + name, 0);
                    baseline.put(OTHER + name, 0);
                    continue;
                }
                Matcher rate = RATE.matcher(KernelFiles.text(folder.resolve("rate")));
                Port port =
                        new Port(
                                folder,
                                KernelFiles.text(folder.resolve("state")),
                                rate.matches() ? Long.parseLong(rate.group(1)) : 0,
                                KernelFiles.text(device.resolve("board_id")));
                ports.put(name, port);
                if (port.active()) {
                    boolean infiniband =
                            KernelFiles.text(folder.resolve("link_layer")).equals("InfiniBand");
                    baseline.maximum(
                            (infiniband ? INFINIBAND : OTHER) + name, Math.max(1, port.gbps()));
                }
            }
        }
        return ports;
    }

    private static String problem(Port port, long bestGbps) {
        if (port.active()) {
            return port.gbps() > 0 && port.gbps() < bestGbps
                    ? "runs at %d of %d Gb/s".formatted(port.gbps(), bestGbps)
                    : "";
        }
        return port.state().matches("\\d: (DOWN|INIT|ARMED)")
                ? "is %s (physical state %s)"
                        .formatted(
                                port.state().substring("1: ".length()),
                                KernelFiles.text(port.folder().resolve("phys_state")))
                : "has the unknown state '%s' in %s"
                        .formatted(port.state(), port.folder().resolve("state"));
    }

    private static boolean slowerThanPeers(Port port, List<Port> all) {
        List<Port> peers =
                all.stream()
                        .filter(one ->
                                !one.equals(port)
                                        && one.active()
                                        && one.model().equals(port.model()))
                        .toList();
        return port.gbps() > 0
                && peers.size() >= MIN_PEERS
                && peers.stream().allMatch(one -> one.gbps() > port.gbps());
    }

    /// A counter may have stood at its maximum for years, so only a rise counts.
    private void count(long now, String name, Port port) {
        for (String counter : port.active() ? COUNTERS : List.<String>of()) {
            String key = counter + " of port " + name;
            KernelFiles.number(port.folder().resolve("counters").resolve(counter))
                    .ifPresent(count -> {
                        if (counts.put(key, count) instanceof Long before && count > before) {
                            roseAt.put(key, now);
                        }
                    });
        }
    }
}
