package io.stoker.dist.assembly;

import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.raft.api.JournalMember;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.server.trust.Refusals;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/// Decides what keeps strangers out of a controller's ports: what only this machine reaches speaks
/// plainly, everything else speaks TLS, and nobody can turn that off by mistake.
public final class PortGuard implements AutoCloseable {

    private static final List<Setting> PORTS = List.of(Setting.HTTP, Setting.RAFT, Setting.AGENTS);

    private final Settings settings;
    private final Path data;
    private final Optional<Doorkeeper> door;
    private final Refusals refusals;

    private PortGuard(Settings settings, Path data, Optional<Doorkeeper> door) {
        this.settings = settings;
        this.data = data;
        this.door = door;
        this.refusals = door.map(Doorkeeper::refusals).orElseGet(Refusals::new);
    }

    /// {@return whether a port speaks TLS}
    public static boolean guards(Settings settings, Setting port) {
        return switch (settings.text(Setting.TLS)) {
            case "on" -> true;
            case "off" -> false;
            default -> !GatewayProcess.placed(settings).address(port).loopback();
        };
    }

    /// Refuses settings that would let other machines in without TLS, or without a token.
    static void require(Settings settings) {
        require(settings, ports(settings));
        requireAdvertised(settings);
    }

    /// {@return the settings of the ports that a controller opens}
    private static List<Setting> ports(Settings settings) {
        boolean placed = !List.of("", "on", "off").contains(settings.text(Setting.GATEWAY));
        return placed ? Stream.concat(PORTS.stream(), Stream.of(Setting.GATEWAY)).toList() : PORTS;
    }

    /// The same for these ports alone.
    static void require(Settings settings, List<Setting> ports) {
        for (Setting port : ports) {
            Address address = settings.address(port);
            if (!address.loopback() && !guards(settings, port)) {
                throw CliFailure.usage(
                        ("%s (%s): other machines can reach %s, and tls: off (%s) would leave its traffic unencrypted and unauthenticated.%n  Leave tls out, so that such ports use TLS, or use 127.0.0.1.")
                                .formatted(
                                        port.key(),
                                        settings.value(port).origin(),
                                        address,
                                        settings.value(Setting.TLS).origin()));
            }
            if (port == Setting.GATEWAY
                    && !address.loopback()
                    && settings.truth(Setting.INSECURE_LOOPBACK)) {
                throw CliFailure.usage(
                        "insecureLoopback (%s): other machines can reach the gateway at %s (%s) without a token.%n  Leave insecureLoopback out, or use --gateway 127.0.0.1:8003."
                                .formatted(
                                        settings.value(Setting.INSECURE_LOOPBACK).origin(),
                                        address,
                                        settings.value(port).origin()));
            }
        }
        if (ports.contains(Setting.HTTP)
                && !settings.address(Setting.HTTP).loopback()
                && settings.truth(Setting.INSECURE_LOOPBACK)) {
            throw CliFailure.usage(
                    ("insecureLoopback (%s): other machines can reach %s (%s), and could run"
                                    + " programs here without a token.%n"
                                    + "  Leave insecureLoopback out, or use --http 127.0.0.1:8000.")
                            .formatted(
                                    settings.value(Setting.INSECURE_LOOPBACK).origin(),
                                    settings.address(Setting.HTTP),
                                    settings.value(Setting.HTTP).origin()));
        }
        if (settings.publicUrl().isPresent() && settings.truth(Setting.INSECURE_LOOPBACK)) {
            throw CliFailure.usage(
                    ("insecureLoopback (%s): any client of the proxy at %s (%s) could run programs here"
                                    + " without a token.%n  Leave insecureLoopback or publicUrl out.")
                            .formatted(
                                    settings.value(Setting.INSECURE_LOOPBACK).origin(),
                                    settings.text(Setting.PUBLIC_URL),
                                    settings.value(Setting.PUBLIC_URL).origin()));
        }
    }

    private static void requireAdvertised(Settings settings) {
        if (!settings.text(Setting.ADVERTISE).isEmpty()
                && ports(settings).stream()
                        .noneMatch(port -> advertises(settings, settings.address(port)))) {
            throw CliFailure.usage(
                    ("advertise (%s): other machines cannot reach %s, because every port listens on loopback only.%n  Add --listen 0.0.0.0, or an address of this machine.")
                            .formatted(
                                    settings.value(Setting.ADVERTISE).origin(),
                                    settings.text(Setting.ADVERTISE)));
        }
    }

    /// A port on loopback is not reached under a name that other machines use.
    private static boolean advertises(Settings settings, Address bound) {
        String host = settings.text(Setting.ADVERTISE);
        return !host.isEmpty() && (!bound.loopback() || new Address(host, 0).loopback());
    }

    /// {@return the address that others are given for a port}
    static Address advertised(Settings settings, Address bound) throws IOException {
        return advertises(settings, bound)
                ? new Address(settings.text(Setting.ADVERTISE), bound.port())
                : told(bound);
    }

    /// {@return the same for a port that is also bound at the address that others are given} Behind
    /// address translation the advertised address is not one of this machine's.
    static Address bindable(Settings settings, Address bound) throws IOException {
        if (advertises(settings, bound)
                && InetAddress.getByName(bound.host()).isAnyLocalAddress()) {
            Address advertised = advertised(settings, bound);
            InetAddress host = advertised.socketAddress().getAddress();
            if (addresses().anyMatch(own -> own.equals(host))) {
                return advertised;
            }
        }
        return told(bound);
    }

    /// {@return the guard of a controller's ports}
    ///
    /// @param name of the controller
    static PortGuard open(Settings settings, Path data, String name) throws IOException {
        boolean needed = ports(settings).stream().anyMatch(port -> guards(settings, port));
        return new PortGuard(
                settings,
                data,
                needed
                        ? Optional.of(Doorkeeper.open(data, name, hosts(settings)))
                        : Optional.empty());
    }

    /// {@return who lets others into a port; empty for one that speaks plainly}
    Optional<Doorkeeper> door(Setting port) {
        return door.filter(_ -> guards(settings, port));
    }

    /// {@return what a port is opened with; empty for one that speaks plainly}
    Optional<Credentials> credentials(Setting port) {
        return door(port).map(Doorkeeper::credentials);
    }

    /// {@return the same for a port that asks for no certificates}
    Optional<SSLContext> tls(Setting port) throws IOException {
        Optional<Credentials> credentials = credentials(port);
        try {
            return credentials.isPresent()
                    ? Optional.of(credentials.get().context(Optional.empty()))
                    : Optional.empty();
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java has no TLS: " + missing, missing);
        }
    }

    /// {@return what the HTTP ports of other controllers are called with; empty where they speak
    /// plainly}
    Optional<SSLContext> toOthers() throws IOException {
        Optional<Credentials> own = credentials(Setting.HTTP);
        try {
            return own.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            own.get()
                                    .context(Optional.of(own.get().peers(Holder.Kind.CONTROLLER))));
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java has no TLS: " + missing, missing);
        }
    }

    /// {@return who counts those that are not let in, at whatever port}
    Refusals refusals() {
        return refusals;
    }

    /// {@return the URL of a controller's API} All controllers of a cluster use the same scheme.
    String url(String http) {
        return (guards(settings, Setting.HTTP) ? "https://" : "http://") + http;
    }

    /// {@return the URL at which a controller's nodes reach its API; empty if they cannot}
    String apiForNodes(JournalMember member) {
        return member.http().isEmpty() || member.agents().isEmpty()
                ? ""
                : apiForNodes(Address.parse(member.http()), Address.parse(member.agents()));
    }

    /// An API on loopback serves the nodes of its own machine; others need the proxy.
    private String apiForNodes(Address http, Address agents) {
        return !http.loopback() || agents.loopback()
                ? url(http.toString())
                : settings.publicUrl().map(URI::toString).orElse("");
    }

    /// Leaves word for `stoker certs join`, which is another process.
    void tell(int agentsPort, int httpPort) throws IOException {
        if (!Authority.isIn(Doorkeeper.authorityIn(data))) {
            return;
        }
        Address agents = new Address(settings.address(Setting.AGENTS).host(), agentsPort);
        Address http = new Address(settings.address(Setting.HTTP).host(), httpPort);
        // With `tls: on`, controllers on one machine need a join token too.
        boolean oneMachine = agents.loopback() && guards(settings, Setting.AGENTS);
        new Faces(
                        guards(settings, Setting.AGENTS)
                                ? advertised(settings, agents).toString()
                                : "",
                        apiForNodes(advertised(settings, http), advertised(settings, agents)),
                        oneMachine
                                || !http.loopback() && !settings.address(Setting.RAFT).loopback())
                .write(Doorkeeper.authorityIn(data));
    }

    @Override
    public void close() {
        door.ifPresent(Doorkeeper::close);
    }

    /// {@return every name and address under which this machine may be called}
    static List<String> hosts(Settings settings) throws IOException {
        SortedSet<String> hosts = new TreeSet<>(List.of("localhost", "127.0.0.1"));
        ports(settings).forEach(port -> hosts.add(settings.address(port).host()));
        hosts.add(settings.text(Setting.ADVERTISE));
        Stream.of(settings.text(Setting.CERTIFICATE_NAMES).split(","))
                .map(String::strip)
                .forEach(hosts::add);
        hosts.remove("");
        hosts.remove("0.0.0.0");
        hosts.remove("::");
        hosts.add(LocalNode.hostName());
        addresses().map(PortGuard::withoutZone).forEach(hosts::add);
        return List.copyOf(hosts);
    }

    /// {@return the address as other machines use it: one of this machine's where it stands for
    /// all}
    private static Address told(Address address) throws IOException {
        if (!InetAddress.getByName(address.host()).isAnyLocalAddress()) {
            return address;
        }
        String host =
                addresses()
                        .map(PortGuard::withoutZone)
                        .findFirst()
                        .orElse(InetAddress.getLoopbackAddress().getHostAddress());
        return new Address(host, address.port());
    }

    /// {@return the address of this machine from which it reaches another one. Nothing is sent}
    static String addressTowards(Address other) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(other.socketAddress());
            return socket.getLocalAddress().getHostAddress();
        } catch (UncheckedIOException | IllegalArgumentException unresolved) {
            throw new IOException("agents: no such host: " + other.host(), unresolved);
        }
    }

    /// An interface's IPv6 address ends in `%eth0`, which means nothing to another machine.
    private static String withoutZone(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    private static Stream<InetAddress> addresses() throws SocketException {
        return Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress());
    }
}
