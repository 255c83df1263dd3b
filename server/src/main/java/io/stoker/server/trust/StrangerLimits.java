package io.stoker.server.trust;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;

/// Closes a connection without a certificate that sends more or stays longer than joining takes, or
/// is one too many. It stands before TLS, because gRPC has one limit for all messages of a port and
/// tells of none before it has all of it. It leaves a member's connection after the handshake.
final class StrangerLimits extends ChannelInboundHandlerAdapter {

    /// Machines that join at the same moment.
    static final int MOST_STRANGERS = 1_024;

    /// A handshake, and a controller's request with 64 long host names, take less.
    private static final int MOST_BYTES = 32 << 10;

    private final Semaphore places;
    private final long stayMillis;
    private long bytes;
    private boolean placed;

    /// @param places shared by the connections of one port
    StrangerLimits(Semaphore places, long stayMillis) {
        this.places = places;
        this.stayMillis = stayMillis;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        bytes += message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        context.fireChannelRead(message);
        SslHandler tls = context.pipeline().get(SslHandler.class);
        if (!placed && tls != null && tls.handshakeFuture().isSuccess()) {
            if (certified(tls)) {
                context.pipeline().remove(this);
                return;
            }
            place(context);
        }
        if (bytes > MOST_BYTES) {
            context.close();
        }
    }

    private void place(ChannelHandlerContext context) {
        placed = places.tryAcquire();
        if (!placed) {
            context.close();
            return;
        }
        Runnable close = context::close;
        Future<?> end = context.executor().schedule(close, stayMillis, TimeUnit.MILLISECONDS);
        context.channel()
                .closeFuture()
                .addListener(_ -> {
                    end.cancel(false);
                    places.release();
                });
    }

    private static boolean certified(SslHandler tls) {
        try {
            return tls.engine().getSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException noneShown) {
            return false;
        }
    }
}
