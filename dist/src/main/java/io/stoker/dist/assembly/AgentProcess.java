package io.stoker.dist.assembly;

import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.model.reason.Plural;
import io.stoker.trust.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// An agent in a process of its own, speaking to controllers over the network.
public final class AgentProcess implements AutoCloseable {
    private final LocalNode node;
    private final Settings settings;
    private final Optional<NodeKeys> keys;

    private AgentProcess(LocalNode node, Settings settings, Optional<NodeKeys> keys) {
        this.node = node;
        this.settings = settings;
        this.keys = keys;
    }

    /// Starts an agent. It looks for the controller that leads by itself, for as long as it takes.
    ///
    /// @param join a token to join a cluster with first
    /// @throws CliFailure when its directory cannot be used, or the token is refused; the message
    ///   says what to do
    public static AgentProcess start(Settings given, Optional<String> join) {
        Path data = given.dataDirectory();
        DataDirectory.requireForAgent(data);
        join.ifPresent(word -> join(given, word));
        try {
            Optional<NodeKeys> keys = NodeKeys.in(data);
            Settings settings = keys.map(own -> own.settings(given)).orElse(given);
            List<Address> controllers = settings.addresses(Setting.AGENTS);
            Optional<Credentials> credentials =
                    keys.filter(own -> own.guards(settings))
                            .map(own -> own.credentials(controllers));
            controllers.forEach(one -> requireJoined(settings, one, credentials));
            ControllerChannels channels = ControllerChannels.to(controllers, credentials);
            keys.ifPresent(own -> own.renewOver(channels::newest, 1));
            LocalNode node =
                    LocalNode.start(
                            settings,
                            data.resolve("agent"),
                            settings.text(Setting.SERVER),
                            channels,
                            new LocalNode.Place(
                                    PortGuard.addressTowards(controllers.getFirst()), credentials),
                            false);
            // Its controller may give its GPUs away while it is dead.
            node.agent().guardLease();
            return new AgentProcess(node, settings, keys);
        } catch (IOException | UncheckedIOException refused) {
            throw new CliFailure(ExitCode.FAILURE, DataDirectory.message(refused));
        }
    }

    /// Gets this machine's certificate with a token of `stoker certs join`.
    ///
    /// @throws CliFailure when the token is refused
    public static void join(Settings settings, String token) {
        NodeKeys.join(settings.dataDirectory(), token, LocalNode.name(settings));
    }

    private static void requireJoined(
            Settings settings, Address controller, Optional<Credentials> credentials) {
        if (!controller.loopback() && credentials.isEmpty()) {
            throw CliFailure.usage(
                    ("agents (%s): %s is another machine, and this one has not joined its cluster.%n"
                                    + "  Run `stoker certs join` there, then run the command that it prints here.")
                            .formatted(settings.value(Setting.AGENTS).origin(), controller));
        }
    }

    /// {@return where it looks for controllers}
    public String controller() {
        return settings.text(Setting.AGENTS);
    }

    /// {@return the node's name and what it offers, in a line}
    public String offers() {
        var spec = node.agent().spec();
        boolean virtual = spec.gpus().stream().anyMatch(gpu -> gpu.virtual());
        return "node %s: %s, %s, %d MiB"
                .formatted(
                        spec.name(),
                        spec.gpus().isEmpty()
                                ? "no GPUs"
                                : Plural.of(spec.gpus().size(), virtual ? "virtual GPU" : "GPU"),
                        Plural.of(spec.cpuMilli() / 1_000, "core"),
                        spec.memoryMib());
    }

    @Override
    public void close() {
        keys.ifPresent(NodeKeys::close);
        node.close();
    }
}
