package io.stoker.server.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.transport.Transport;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Counts connections as they are accepted, and stops accepting at the limit.
///
/// Vert.x has no such limit, and reports a connection only after its TLS handshake. A transport is
/// the one place where it lets an application see the listening socket.
final class Acceptor extends ChannelInboundHandlerAdapter implements Transport {

    private final HttpLimits limits;
    private final boolean halfClosure;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();

    /// @param halfClosure whether a client that has closed its sending side still gets its response
    Acceptor(HttpLimits limits, boolean halfClosure) {
        this.halfClosure = halfClosure;
        this.limits = limits;
    }

    @Override
    public void channelRead(ChannelHandlerContext listening, Object accepted) {
        Channel channel = (Channel) accepted;
        Connection connection = new Connection(limits);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, halfClosure);
        channel.pipeline().addFirst(connection);
        open.add(connection);
        acceptIfBelowLimit(listening);
        channel.closeFuture()
                .addListener(_ -> {
                    open.remove(connection);
                    acceptIfBelowLimit(listening);
                });
        listening.fireChannelRead(channel);
    }

    private synchronized void acceptIfBelowLimit(ChannelHandlerContext listening) {
        if (listening.channel().isOpen()) {
            listening.channel().config().setAutoRead(open.size() < limits.maxConnections());
        }
    }

    /// Call it on the event loop of the connections.
    void closeExpired() {
        long now = System.nanoTime();
        open.forEach(connection -> connection.closeIfExpired(now));
    }

    @Override
    public io.vertx.core.spi.transport.Transport implementation() {
        return new NioTransport() {
            @Override
            public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domain) {
                return Acceptor.this::listeningChannel;
            }
        };
    }

    private ServerChannel listeningChannel() {
        ServerChannel channel = new NioServerSocketChannel();
        // Netty would accept 16 connections before it reports the first.
        channel.config()
                .setRecvByteBufAllocator(
                        new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1));
        channel.pipeline().addFirst(this);
        return channel;
    }

    @Override
    public String name() {
        return "nio";
    }

    @Override
    public boolean available() {
        return true;
    }

    @Override
    public @Nullable Throwable unavailabilityCause() {
        return null;
    }
}
