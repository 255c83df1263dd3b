package io.stoker.agent.peer;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.stoker.agent.store.ChunkSource;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.protocol.proto.CheckpointPeersGrpc;
import io.stoker.protocol.proto.ReadChunksRequest;
import io.stoker.protocol.proto.ReadManifestRequest;
import io.stoker.protocol.proto.ResultPeer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Another node, as a place to read checkpoints and results from.
public final class Peer implements ChunkSource {

    /// A manifest of half a million chunks has about 18 MiB, and no chunk has more than 16.
    private static final int MOST_ANSWER_BYTES = 64 << 20;

    private static final long ANSWER_SECONDS = 30;

    /// A firewall may drop the packets.
    private static final int CONNECT_MILLIS = 5_000;

    private final String endpoint;
    private final ReadChunksRequest template;
    private final ManagedChannel channel;
    private final CheckpointPeersGrpc.CheckpointPeersBlockingStub stub;

    /// @param endpoint host:port
    public Peer(String endpoint, PeerSecret secret) {
        this(endpoint, secret, ReadChunksRequest.getDefaultInstance());
    }

    /// For the chunks of one result.
    public Peer(ResultPeer place, PeerSecret secret) {
        this(
                place.getEndpoint(),
                secret,
                ReadChunksRequest.newBuilder().setResult(place.getFolder()).build());
    }

    private Peer(String endpoint, PeerSecret secret, ReadChunksRequest template) {
        this.template = template;
        this.endpoint = endpoint;
        this.channel =
                secret.open(NettyChannelBuilder.forTarget("dns:///" + endpoint))
                        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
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
                                template.toBuilder()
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
