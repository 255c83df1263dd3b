package io.stoker.server.trust;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import java.util.function.Supplier;

/// Notices connections to a TLS port that begin with something else. gRPC closes them without a
/// word to anybody, so an agent that speaks plainly would look like one that is not there.
final class PlainTextWatch implements InternalProtocolNegotiator.ProtocolNegotiator {

    /// The first byte of every TLS connection: a record of the kind handshake (RFC 8446, 5.1).
    private static final int HANDSHAKE = 22;

    private final InternalProtocolNegotiator.ProtocolNegotiator tls;
    private final Runnable plain;
    private final Supplier<ChannelHandler> limits;

    /// @param tls does the handshake
    /// @param plain is called for each connection that does not begin one
    /// @param limits makes who sees the bytes of a connection before TLS does
    PlainTextWatch(
            InternalProtocolNegotiator.ProtocolNegotiator tls,
            Runnable plain,
            Supplier<ChannelHandler> limits) {
        this.limits = limits;
        this.tls = tls;
        this.plain = plain;
    }

    @Override
    public AsciiString scheme() {
        return tls.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        ChannelHandler next = tls.newHandler(grpc);
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void handlerAdded(ChannelHandlerContext context) {
                context.pipeline().addAfter(context.name(), null, next);
                context.pipeline().addAfter(context.name(), null, limits.get());
            }

            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (message instanceof ByteBuf bytes && bytes.isReadable()) {
                    if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE) {
                        plain.run();
                    }
                    context.pipeline().remove(this);
                }
                context.fireChannelRead(message);
            }
        };
    }

    @Override
    public void close() {
        tls.close();
    }
}
