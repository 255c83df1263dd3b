package io.stoker.agent.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.stoker.agent.store.ChunkSource;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.protocol.proto.CheckpointPeersGrpc;
import io.stoker.protocol.proto.ReadChunksRequest;
import io.stoker.protocol.proto.ReadManifestRequest;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.StoredChunks;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Another node, as a place to read checkpoints and results from.
public final class Peer implements ChunkSource {

    /// A manifest of half a million chunks has about 18 MiB, and no chunk has more than 16.
    private static final int MOST_ANSWER_BYTES = 64 << 20;

    private static final long ANSWER_SECONDS = 30;

    /// Room for the chunks of one request, and a few bytes before each.
    public static final int BUFFER_BYTES = MOST_ASKED_BYTES + 8 * MOST_ASKED;

    /// A firewall may drop the packets.
    private static final int CONNECT_MILLIS = 5_000;

    private final String endpoint;

    private final ManagedChannel channel;
    private final CheckpointPeersGrpc.CheckpointPeersBlockingStub stub;

    /// @param endpoint host:port
    public Peer(String endpoint, PeerSecret secret) {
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
                                ReadChunksRequest.newBuilder()
                                        .setCheckpoint(bytes(List.of(checkpoint)))
                                        .setChunks(bytes(chunks))
                                        .build())
                        .getStoredList()
                        .stream()
                        .map(ByteString::toByteArray)
                        .toList());
    }

    /// {@return chunks of a sealed result, one after the other}
    ///
    /// @param buffer of [#BUFFER_BYTES], which holds them. New arrays for each answer would outlive
    ///   collections, and the heap would grow with the copy.
    public InputStream chunks(
            ResultFolder folder, ContentId digest, List<ContentId> chunks, byte[] buffer)
            throws IOException {
        var request =
                ReadChunksRequest.newBuilder()
                        .setResult(folder)
                        .setCheckpoint(bytes(List.of(digest)))
                        .setChunks(bytes(chunks))
                        .build();
        var method = CheckpointPeersGrpc.getReadChunksMethod();
        var buffered = method.toBuilder(method.getRequestMarshaller(), new Into(buffer)).build();
        StoredChunks answer =
                ask(peer ->
                        ClientCalls.blockingUnaryCall(
                                channel, buffered, peer.getCallOptions(), request));
        return ByteString.copyFrom(answer.getStoredList()).newInput();
    }

    private record Into(byte[] buffer) implements MethodDescriptor.Marshaller<StoredChunks> {
        @Override
        public InputStream stream(StoredChunks answer) {
            return answer.toByteString().newInput();
        }

        @Override
        public StoredChunks parse(InputStream message) {
            try {
                int length = message.readNBytes(buffer, 0, buffer.length);
                CodedInputStream fields =
                        UnsafeByteOperations.unsafeWrap(buffer, 0, length).newCodedInput();
                fields.enableAliasing(true);
                return StoredChunks.parseFrom(fields);
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        }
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
