package io.stoker.server.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Tracks what the server is waiting for on one connection, and since when. Belongs to the event
/// loop.
public final class Connection extends ChannelInboundHandlerAdapter {

    private final HttpLimits limits;
    private @Nullable ChannelHandlerContext head;
    private long waitingSinceNanos = System.nanoTime();
    private boolean hadRequest;
    private boolean serving;
    private volatile boolean inputClosed;
    private volatile boolean inactive;
    private int pendingWrites;
    private Runnable onInputEnd = () -> {};
    private Runnable onDisconnect = () -> {};

    Connection(HttpLimits limits) {
        this.limits = limits;
    }

    public static Connection of(HttpServerRequest request) {
        return ((ConnectionBase) request.connection()).channel().pipeline().get(Connection.class);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        head = context;
    }

    /// A client may close its sending side and still read the response, as `nc` does.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        context.fireUserEventTriggered(event);
        if (event instanceof ChannelInputShutdownEvent) {
            inputClosed = true;
            onInputEnd.run();
            onDisconnect.run();
            closeIfExpired(System.nanoTime());
        }
    }

    void onInputEnd(Runnable action) {
        onInputEnd = action;
        if (inputClosed) {
            action.run();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        context.fireChannelInactive();
        inactive = true;
        onDisconnect.run();
    }

    void onDisconnect(Runnable action) {
        onDisconnect = action;
        if (inputClosed || head != null && !head.channel().isActive()) {
            action.run();
        }
    }

    public void requestStarted() {
        onDisconnect = () -> {};
        hadRequest = true;
        serving = true;
    }

    public void writeStarted(boolean last) {
        serving &= !last;
        if (pendingWrites++ == 0) {
            waitingSinceNanos = System.nanoTime();
        }
    }

    public void writeEnded() {
        pendingWrites--;
        waitingSinceNanos = System.nanoTime();
    }

    void closeIfExpired(long nowNanos) {
        boolean waitsForClient = pendingWrites > 0 || !serving;
        if (waitsForClient && nowNanos - waitingSinceNanos >= timeout().toNanos()) {
            abort();
        }
    }

    private Duration timeout() {
        if (pendingWrites > 0) {
            return limits.writeTimeout();
        }
        if (inputClosed) {
            return Duration.ZERO;
        }
        return hadRequest ? limits.idleTimeout() : limits.headerTimeout();
    }

    /// Closes the socket itself: Vert.x would first wait for the client to read what is pending.
    public void abort() {
        if (head != null) {
            head.close();
        }
    }

    /// Any thread may ask.
    boolean isGone() {
        return inputClosed || inactive;
    }
}
