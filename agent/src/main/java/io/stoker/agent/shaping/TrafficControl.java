package io.stoker.agent.shaping;

import io.stoker.model.edge.ProcessTimeout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.regex.Pattern;

/// One HTB class for each worker, and an nftables rule that sends its control group's packets
/// there. HTB sends packets without a class first and without a limit.
///
/// @param device the network interface
/// @param table the name of this agent's nftables table
record TrafficControl(String device, String table) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// `nft` looks for groups here, wherever version 2 is mounted.
    private static final Path NFT_ROOT = Path.of("/sys/fs/cgroup");

    /// Ten milliseconds of sending, so that a late timer costs no bandwidth.
    private static final long BURST_BYTES_PER_MBPS = 1_250;

    /// @param level how deep the group lies in its tree
    record Rate(long id, long mbps, Path group, int level) {}

    /// Makes these the only limits. Without any, the interface has its default qdisc again.
    void apply(Collection<Rate> rates) throws IOException {
        StringBuilder rules =
                new StringBuilder("add table inet %1$s\ndelete table inet %1$s\n".formatted(table));
        if (!rates.isEmpty()) {
            rules.append(
                    "add table inet %1$s\nadd chain inet %1$s send { type filter hook output priority 0; }\n"
                            .formatted(table));
        }
        for (Rate rate : rates) {
            rules.append(
                    "add rule inet %s send oifname \"%s\" socket cgroupv2 level %d \"%s\" meta priority set %s\n"
                            .formatted(
                                    table,
                                    device,
                                    rate.level(),
                                    NFT_ROOT.relativize(rate.group()),
                                    classId(rate)));
        }
        run(rules.toString(), "nftables", "nft", "-f", "/dev/stdin");
        String root = tc("qdisc show dev " + device + " root");
        boolean installed = root.startsWith("qdisc htb " + handle());
        // The kernel's default has the handle 0.
        if (!installed && !root.matches("(?s)|qdisc \\S+ 0:.*")) {
            throw new IOException(
                    "it has a root qdisc of another program (%s); remove that, or the setting"
                            .formatted(root.split(" root", -1)[0]));
        }
        if (!rates.isEmpty()) {
            if (!installed) {
                tc("qdisc add dev %s root handle %s htb".formatted(device, handle()));
            }
            setClasses(rates);
        } else if (installed) {
            tc("qdisc del dev " + device + " root");
        }
    }

    private void setClasses(Collection<Rate> rates) throws IOException {
        StringBuilder commands = new StringBuilder();
        Pattern.compile("class htb (\\S+)")
                .matcher(tc("class show dev " + device))
                .results()
                .map(found -> found.group(1))
                .filter(id -> rates.stream().map(this::classId).noneMatch(id::equals))
                .forEach(id ->
                        commands.append("class del dev %s classid %s\n".formatted(device, id)));
        for (Rate rate : rates) {
            commands.append(
                    "class replace dev %1$s parent %2$s classid %3$s htb rate %4$dmbit burst %5$d cburst %5$d quantum 65536\n"
                            .formatted(
                                    device,
                                    handle(),
                                    classId(rate),
                                    rate.mbps(),
                                    Math.min(
                                            Integer.MAX_VALUE,
                                            rate.mbps() * BURST_BYTES_PER_MBPS)));
        }
        tc(commands.toString());
    }

    /// Tells this agent's qdisc from those of operators and of other agents. It is hexadecimal.
    private String handle() {
        return (1_000 + Math.floorMod(table.hashCode(), 7_000)) + ":";
    }

    private String classId(Rate rate) {
        return handle() + rate.id();
    }

    private static String tc(String commands) throws IOException {
        return run(commands + "\n", "iproute2", "tc", "-batch", "-");
    }

    private static String run(String input, String fromPackage, String... command)
            throws IOException {
        Process process;
        try {
            process =
                    ProcessTimeout.start(
                            new ProcessBuilder(command).redirectErrorStream(true), TIMEOUT);
        } catch (IOException missing) {
            throw new IOException(
                    "%s is not on the agent's PATH; install %s".formatted(command[0], fromPackage),
                    missing);
        }
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException endedEarly) {
            // Its output says why.
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(
                    "%s failed (%s); it needs that interface, root, and Linux 5.13 with sch_htb and nft_socket"
                            .formatted(command[0], output.lines().findFirst().orElse("no answer")));
        }
        return output;
    }
}
