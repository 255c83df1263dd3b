package io.stoker.agent.machine;

import io.stoker.model.health.Finding;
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
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<String, Long> roseAt = new TreeMap<>();

    public RdmaPorts(HardwareConfig config, Baseline baseline) {
        this.config = config;
        this.baseline = baseline;
    }

    public Verdict read(long now) {
        Map<String, Port> ports = scan();
        // NCCL uses one kind of link; an Ethernet port beside InfiniBand serves storage or logins.
        String kind = baseline.keys(INFINIBAND).isEmpty() ? OTHER : INFINIBAND;
        List<String> lost = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<Port> used =
                baseline.keys(kind).stream()
                        .flatMap(name -> Stream.ofNullable(ports.get(name)))
                        .toList();
        for (String name : baseline.keys(kind)) {
            Port port = ports.get(name);
            String problem = port == null ? "is gone" : problem(port, baseline.get(kind + name));
            if (port == null || !problem.isEmpty()) {
                lost.add("port " + name + " " + problem);
            } else if (slowerThanPeers(port, used)) {
                notes.add(
                        "port %s runs at %d Gb/s, slower than all its peers"
                                .formatted(name, port.gbps()));
            }
        }
        int sound = baseline.keys(kind).size() - lost.size();
        int down = Math.max(0, config.expectedPorts().orElse(sound + lost.size()) - sound);
        if (down > 0) {
            notes.addAll(lost);
            notes.add(
                    "%d of %d RDMA ports work, so no gang of several nodes starts here; repair them, or set expectedPorts"
                            .formatted(sound, sound + down));
        }
        ports.forEach((name, port) -> {
            count(now, name, port);
            if (!port.state().matches("\\d: (DOWN|ACTIVE|ACTIVE_DEFER)")
                    && baseline.get(kind + name) == 0) {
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

    private Map<String, Port> scan() {
        Map<String, Port> ports = new TreeMap<>();
        for (Path device : KernelFiles.list(config.root().resolve("sys/class/infiniband"), "*")) {
            // Virtual functions come and go with the containers that own them.
            if (Files.exists(device.resolve("device/physfn"))) {
                continue;
            }
            for (Path folder : KernelFiles.list(device.resolve("ports"), "*")) {
                String name = Baseline.word(device.getFileName() + "/" + folder.getFileName());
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
