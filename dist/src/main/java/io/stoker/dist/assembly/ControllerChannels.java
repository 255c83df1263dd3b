package io.stoker.dist.assembly;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.stoker.agent.ControllerLines;
import io.stoker.agent.trust.SecureLines;
import io.stoker.cli.config.Address;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// The channels from this machine's agent to controllers, made when one is called first. Every
/// channel to an agents' port is made here.
final class ControllerChannels implements ControllerLines, AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 16 << 20;
    private static final int KEEP_ALIVE_SECONDS = 5;

    private final List<String> names;
    private final Optional<Credentials> credentials;
    private volatile String called;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    private ControllerChannels(List<String> names, Optional<Credentials> credentials) {
        this.names = List.copyOf(names);
        this.credentials = credentials;
        this.called = names.getFirst();
    }

    /// {@return channels over the network}
    ///
    /// @param credentials absent where the channels speak plainly
    static ControllerChannels to(List<Address> controllers, Optional<Credentials> credentials) {
        return new ControllerChannels(
                controllers.stream().map(Address::toString).toList(), credentials);
    }

    /// {@return channels of an agent in the process of a controller; others are called over the
    /// network}
    ///
    /// @param own where agents of other machines reach this controller
    /// @param direct the way to it inside the process
    /// @param credentials absent where other channels speak plainly
    static ControllerChannels beside(
            Address own, ManagedChannel direct, Optional<Credentials> credentials) {
        ControllerChannels lines = new ControllerChannels(List.of(own.toString()), credentials);
        lines.channels.put(own.toString(), direct);
        return lines;
    }

    @Override
    public List<String> names() {
        return names;
    }

    @Override
    public Channel to(String controller) {
        called = controller;
        return channels.computeIfAbsent(controller, this::open);
    }

    /// {@return the channel to the controller that was called last}
    Channel newest() {
        return to(called);
    }

    private ManagedChannel open(String controller) {
        Address address = Address.parse(controller);
        return SecureLines.to(
                        NettyChannelBuilder.forAddress(address.host(), address.port()),
                        credentials,
                        Holder.Kind.CONTROLLER)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .build();
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
