package io.stoker.agent.launch;

import io.stoker.agent.machine.KernelFiles;
import io.stoker.spec.text.NodeDefaults;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A node whose own name does not lead to it from outside, as on Debian and Ubuntu, where it is
/// 127.0.1.1. Gloo, torchrun and MPICH resolve that name and tell the result to their peers. NCCL
/// and Open MPI choose an interface instead, so they get no setting.
///
/// @param name the host name
/// @param address where other nodes reach this one
/// @param device the network interface with that address
public record OwnName(String name, String address, String device) {

    public static final Path HOSTS = Path.of("/etc/hosts");

    public static String hostName() {
        return KernelFiles.text(Path.of("/proc/sys/kernel/hostname"));
    }

    /// {@return whether a name resolves, and not to loopback}
    public static boolean isReachable(String name) {
        List<InetAddress> found = resolve(name);
        return !found.isEmpty() && found.stream().noneMatch(InetAddress::isLoopbackAddress);
    }

    /// {@return empty if the name is right, or if no interface but loopback has the node's address}
    public static Optional<OwnName> toCorrect(String name, String nodeAddress) {
        for (InetAddress address : resolve(nodeAddress)) {
            Optional<String> device = device(address);
            if (device.isPresent() && !name.isEmpty() && !isReachable(name)) {
                return Optional.of(new OwnName(name, address.getHostAddress(), device.get()));
            }
        }
        return Optional.empty();
    }

    private static List<InetAddress> resolve(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }

    private static Optional<String> device(InetAddress address) {
        try {
            return Optional.ofNullable(
                            address.isLoopbackAddress()
                                    ? null
                                    : NetworkInterface.getByInetAddress(address))
                    .map(NetworkInterface::getName);
        } catch (SocketException unknown) {
            return Optional.empty();
        }
    }

    /// Adds the variables that neither the job nor the site has set.
    public void addDefaults(Map<String, String> variables) {
        var added =
                new TreeMap<>(
                        Map.of(
                                "GLOO_SOCKET_IFNAME", device,
                                "TP_SOCKET_IFNAME", device,
                                "PET_LOCAL_ADDR", address));
        added.keySet().removeAll(variables.keySet());
        variables.putAll(added);
        variables.put(
                NodeDefaults.VARIABLE,
                added.entrySet().stream().map(Object::toString).collect(Collectors.joining(" ")));
    }

    /// Replaces the defaults of the node that sent the variables with those of a worker here.
    public static void replaceDefaults(Map<String, String> sent, Map<String, String> worker) {
        NodeDefaults.of(sent).forEach(sent::remove);
        sent.remove(NodeDefaults.VARIABLE);
        NodeDefaults.of(worker).forEach(sent::putIfAbsent);
    }

    /// {@return the lines of a hosts file in which this name and its aliases have the address}
    public List<String> correct(List<String> hosts) {
        List<String> names = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (String line : hosts) {
            List<String> words = List.of(line.replaceFirst("#.*", "").strip().split("\\s+"));
            List<String> listed = words.subList(1, words.size());
            if (!words.getFirst().matches("127\\..*|::1")
                    || listed.stream().noneMatch(name::equalsIgnoreCase)) {
                lines.add(line);
                continue;
            }
            List<String> local =
                    listed.stream().filter(one -> one.matches("(ip6-|localhost).*")).toList();
            listed.stream().filter(one -> !local.contains(one)).forEach(names::add);
            if (!local.isEmpty()) {
                lines.add(words.getFirst() + " " + String.join(" ", local));
            }
        }
        names.add(name);
        lines.addFirst(address + " " + String.join(" ", names.stream().distinct().toList()));
        return lines;
    }
}
