package io.stoker.agent.result;

import io.stoker.agent.store.chunk.ContentId;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.result.FileStream;
import java.util.List;
import java.util.stream.IntStream;

/// One chunk of a hashed file.
///
/// @param index its place among the file's chunks that hold more than zeros
record FileChunk(ResultEntry file, int index) {
    /// {@return the chunks of these files, in the order of a [FileStream]}
    static List<FileChunk> of(List<ResultEntry> files) {
        return files.stream()
                .flatMap(file ->
                        IntStream.range(0, file.getChunksCount())
                                .mapToObj(index -> new FileChunk(file, index)))
                .toList();
    }

    ContentId id() {
        return ContentId.read(
                file.getHashes().asReadOnlyByteBuffer().slice().position(index * ContentId.BYTES));
    }

    long number() {
        return file.getChunks(index);
    }

    int length() {
        return FileStream.chunkLength(file.getSize(), number());
    }

    /// {@return its file, as a request for this chunk and the later ones}
    ResultEntry rest() {
        return file.toBuilder()
                .clearChunks()
                .addAllChunks(file.getChunksList().subList(index, file.getChunksCount()))
                .build();
    }
}
