package io.stoker.protocol.result;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.FrameOutput;
import io.stoker.protocol.files.PieceInput;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPeer;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Requests and answers in a tunnel, each as `DATA` frames and `END`. `FAILED`, with a
/// [ResultException.Kind] and a text, can replace the rest of an answer. For one thread.
public record Exchange(Frames frames) implements ResultSource, AutoCloseable {

    /// The kind of tunnel, and the word with which a node's call to the leader asks for one.
    public static final String KIND = "result";

    /// Holds the manifest of 500,000 files with long names, or of 5 TiB.
    private static final int MAX_MESSAGE_BYTES = 256 << 20;

    @Override
    public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
            throws IOException {
        var list = ResultRequest.List.newBuilder().setFolder(folder).setListing(listing);
        return ask(ResultRequest.newBuilder().setList(list), ResultManifest.parser());
    }

    @Override
    public InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException {
        var read = ResultRequest.Read.newBuilder().setFolder(folder);
        files.forEach(file -> read.addFiles(file.toBuilder().clearHashes()));
        send(ResultRequest.newBuilder().setRead(read).build());
        return receive();
    }

    @Override
    public ResultPeer locate(ResultFolder folder) throws IOException {
        return ask(ResultRequest.newBuilder().setLocate(folder), ResultPeer.parser());
    }

    public <T> T ask(ResultRequest.Builder request, Parser<T> answer) throws IOException {
        send(request.build());
        return receive(answer);
    }

    /// Sends a request whose answer is empty.
    public void tell(ResultRequest.Builder request) throws IOException {
        ask(request, ResultPlan.parser());
    }

    public void send(MessageLite message) throws IOException {
        send(message.toByteString().newInput());
    }

    /// Answers a request that has no value.
    public void confirm() throws IOException {
        frames.write(Frames.Type.END);
    }

    private void send(InputStream bytes) throws IOException {
        var out = new FrameOutput(frames);
        bytes.transferTo(out);
        out.flush();
        confirm();
    }

    public <T> T receive(Parser<T> parser) throws IOException {
        byte[] bytes = receive().readNBytes(MAX_MESSAGE_BYTES + 1);
        if (bytes.length > MAX_MESSAGE_BYTES) {
            throw new ResultException(
                    ResultException.Kind.REFUSED, "expected a list of files of at most 256 MiB");
        }
        return parser.parseFrom(bytes);
    }

    private InputStream receive() {
        var ended = new AtomicBoolean();
        return new PieceInput(() -> {
            if (ended.get()) {
                return Optional.empty();
            }
            Frames.Frame frame = frames.read();
            if (frame.type() == Frames.Type.FAILED) {
                throw failure(frame);
            }
            ended.set(frame.type() == Frames.Type.END);
            return ended.get()
                    ? Optional.empty()
                    : Optional.of(ChunkSender.require(frame, Frames.Type.DATA).bytes());
        });
    }

    private static ResultException failure(Frames.Frame frame) {
        List<String> words = frame.words();
        return new ResultException(
                Stream.of(ResultException.Kind.values())
                        .filter(kind -> kind.name().equals(words.getFirst()))
                        .findAny()
                        .orElse(ResultException.Kind.AWAY),
                words.getLast());
    }

    public void fail(ResultException why) throws IOException {
        frames.write(Frames.Type.FAILED, why.kind().name(), String.valueOf(why.getMessage()));
    }

    /// Answers the requests for files, and returns the first one of another kind.
    ///
    /// @param failure what the other side hears of a failure that has no kind
    public ResultRequest serve(ResultSource source, ResultException.Kind failure)
            throws IOException {
        while (true) {
            ResultRequest request = receive(ResultRequest.parser());
            if (!request.hasList() && !request.hasRead() && !request.hasLocate()) {
                return request;
            }
            try {
                if (request.hasList()) {
                    send(
                            source.list(
                                    request.getList().getFolder(), request.getList().getListing()));
                } else if (request.hasLocate()) {
                    send(source.locate(request.getLocate()));
                } else {
                    ResultRequest.Read read = request.getRead();
                    try (InputStream files = source.read(read.getFolder(), read.getFilesList())) {
                        send(files);
                    }
                }
            } catch (IOException failed) {
                fail(ResultException.of(failed, failure));
            }
        }
    }

    @Override
    public void close() {
        frames.close();
    }
}
