package io.stoker.server.api.tunnel;

import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.files.ArchiveExport;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.PieceInput;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/// Passes a job's file or folder from its node to a client that cannot open a tunnel.
final class FileDownload {
    private FileDownload() {}

    /// A first tunnel finds out what the path is. The body has its own, because it may never be
    /// written, as after `HEAD`.
    static Reply reply(String wholeName, long modifiedAt, String path, Supplier<Duplex> tunnel)
            throws IOException {
        boolean folder;
        try (Frames frames = Frames.over(tunnel.get())) {
            folder = export(frames).isFolder();
        }
        String last = path.substring(path.lastIndexOf('/') + 1);
        String name = last.isEmpty() ? wholeName : last;
        return Reply.attachment(
                folder ? name + ".zip" : name,
                out -> {
                    try (Frames frames = Frames.over(tunnel.get())) {
                        export(frames).writeTo(out, modifiedAt);
                    } catch (ProblemException refused) {
                        throw new IOException(refused);
                    }
                });
    }

    private static ArchiveExport export(Frames frames) throws IOException {
        return new ArchiveExport(
                new PieceInput(
                        () -> Optional.of(ChunkSender.expect(frames, Frames.Type.DATA).bytes())));
    }
}
