package io.stoker.agent.checkpoints;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.stoker.agent.store.CheckpointSource;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.protocol.proto.CheckpointPeersGrpc;
import io.stoker.protocol.proto.ReadChunksRequest;
import io.stoker.protocol.proto.ReadManifestRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Another node, as a place to read checkpoints from.
final class Peer implements CheckpointSource, AutoCloseable {

    /// A manifest of half a million chunks has about 18 MiB, and no chunk has more than 16.
    private static final int MOST_ANSWER_BYTES = 64 << 20;

    private static final long ANSWER_SECONDS = 30;

    private final String endpoint;
    private final ManagedChannel channel;
    private final CheckpointPeersGrpc.CheckpointPeersBlockingStub stub;

    /// @param endpoint host:port
    Peer(String endpoint, PeerSecret secret) {
        this.endpoint = endpoint;
        this.channel =
                secret.open(NettyChannelBuilder.forTarget("dns:///" + endpoint))
                        .maxInboundMessageSize(MOST_ANSWER_BYTES)
                        .build();
        this.stub =
                CheckpointPeersGrpc.newBlockingStub(channel)
                        .withCallCredentials(secret.credentials());
    }

    private interface Call<T> {
        T run(CheckpointPeersGrpc.CheckpointPeersBlockingStub peer);
    }

    @Override
    public byte[] manifest(ContentId checkpoint) throws IOException {
        return ask(peer ->
                peer.readManifest(
                                ReadManifestRequest.newBuilder()
                                        .setCheckpoint(bytes(List.of(checkpoint)))
                                        .build())
                        .getManifest()
                        .toByteArray());
    }

    @Override
    public List<byte[]> chunks(ContentId checkpoint, List<ContentId> chunks) throws IOException {
        return ask(peer ->
                peer
                        .readChunks(
                                ReadChunksRequest.newBuilder()
                                        .setCheckpoint(bytes(List.of(checkpoint)))
                                        .setChunks(bytes(chunks))
                                        .build())
                        .getStoredList()
                        .stream()
                        .map(ByteString::toByteArray)
                        .toList());
    }

    private <T> T ask(Call<T> call) throws IOException {
        try {
            return call.run(stub.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS));
        } catch (StatusRuntimeException failed) {
            // The text of the status itself would include a stack trace.
            String cause = failed.getCause() == null ? "" : ": " + failed.getCause().getMessage();
            throw new IOException(
                    "node at %s: %s%s".formatted(endpoint, failed.getMessage(), cause), failed);
        }
    }

    private static ByteString bytes(List<ContentId> ids) {
        ByteBuffer bytes = ByteBuffer.allocate(ids.size() * ContentId.BYTES);
        ids.forEach(id -> id.write(bytes));
        return ByteString.copyFrom(bytes.flip());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
