package io.stoker.gateway;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.stoker.server.listener.Connection;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.function.Consumer;

/// Copies the bytes of a WebSocket in both directions, each only as fast as its receiver reads.
/// Belongs to the event loop.
final class Tunnel {
    private final Connection connection;
    private final NetSocket caller;
    private final NetSocket replica;
    private final DuplexChannel replicaChannel;
    private long activeAt = EventLoop.now();
    private boolean callerEnded;
    private boolean replicaEnded;

    /// @param connection the caller's, which ends a caller who stops reading
    Tunnel(
            Connection connection,
            NetSocket caller,
            NetSocket replica,
            DuplexChannel replicaChannel) {
        this.replicaChannel = replicaChannel;
        this.connection = connection;
        this.caller = caller;
        this.replica = replica;
    }

    /// @param answered sees the replica's bytes
    /// @param ended called when the replica has closed
    void start(Consumer<Buffer> answered, Runnable ended) {
        // Vert.x reports an end at once, and hands over the chunks that it holds in a later task.
        caller.exceptionHandler(_ -> {})
                .endHandler(_ -> {
                    callerEnded = true;
                    caller.resume();
                    replica.resume();
                    callerChannel()
                            .executor()
                            .execute(() -> flush(replica, this::endReplicasInput));
                });
        replica.exceptionHandler(_ -> {})
                .endHandler(_ -> {
                    replicaEnded = true;
                    replica.resume();
                    callerChannel().executor().execute(ended);
                });
        // A stopping gateway gives it the time of any open request.
        caller.shutdownHandler(_ -> {});
        caller.handler(bytes -> copy(bytes, caller, replica));
        replica.handler(bytes -> {
            // Bytes for a caller who left must not postpone the idle timeout.
            if (!callerEnded) {
                connection.writeStarted(false);
                copy(bytes, replica, caller).onComplete(_ -> connection.writeEnded());
            }
            answered.accept(bytes);
        });
        replica.resume();
    }

    private Future<Void> copy(Buffer bytes, NetSocket from, NetSocket to) {
        activeAt = EventLoop.now();
        Future<Void> written = to.write(bytes);
        if (!callerEnded && !replicaEnded && to.writeQueueFull()) {
            from.pause();
            to.drainHandler(_ -> from.resume());
        }
        return written;
    }

    /// Closing would reset a replica that still sends, and it would lose what it has not read.
    private void endReplicasInput() {
        var _ = replicaChannel.shutdownOutput();
    }

    /// {@return when bytes last passed in either direction}
    long activeAt() {
        return activeAt;
    }

    /// What the replica has sent still reaches the caller.
    void close() {
        connection.writeStarted(true);
        // The socket's own `close` would leave it to the shutdown handler.
        flush(caller, callerChannel()::close);
    }

    private static void flush(NetSocket socket, Runnable then) {
        socket.write(Buffer.buffer(0)).onComplete(_ -> then.run());
    }

    private ChannelHandlerContext callerChannel() {
        return ((ConnectionBase) caller).channelHandlerContext();
    }
}
