package io.stoker.server.result;

import io.stoker.model.VersionName;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.edge.Frames;
import io.stoker.model.image.JobImage;
import io.stoker.model.result.Version;
import io.stoker.protocol.files.FolderEntry;
import io.stoker.protocol.files.FrameOutput;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultArchive;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import io.stoker.server.port.Controller;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Sends a user files that are whole or not there, a checkpoint or a named result: an archive as
/// `DATA`, and then `EXIT` with notes.
///
/// @param path of the file or folder that is sent; empty for all
/// @param exact as in [ResultArchive]
public record FolderReading(Controller controller, String path, boolean exact) {

    public void sendCheckpoint(JobImage job, Frames frames) throws IOException {
        Checkpoints.Saved saved =
                job.checkpoints()
                        .newest()
                        .orElseThrow(() -> new IOException("it has reported no checkpoint"));
        try (var sources = new PartSources(controller)) {
            var layers = new LinkedHashMap<ResultLayer, ResultManifest>();
            for (var one :
                    new CheckpointFolders(controller.views(), job.id(), saved.epoch(), saved.step())
                            .find(sources)
                            .entrySet()) {
                layers.put(
                        sources.addWork(one.getKey(), one.getValue()),
                        sources.list(one.getKey(), ResultRequest.Listing.LIVE));
            }
            send(MergedResult.checkpoint(layers), sources, frames);
        } catch (ResultException failed) {
            throw new IOException("its checkpoint cannot be read: " + failed.getMessage(), failed);
        }
    }

    /// @param name with its owner
    public void sendVersion(VersionName name, Version version, Frames frames) throws IOException {
        var results = new ResultViews(controller.views());
        Optional<String> resuming = new SuspendedParts(results, controller).resume(version);
        if (resuming.isPresent()) {
            throw new IOException(resuming.get());
        }
        try (var sources = new PartSources(controller)) {
            var copies = new VersionCopies(sources, results, name, version);
            try {
                send(copies.merged(), copies, frames);
            } catch (ResultException failed) {
                boolean ofCopy =
                        failed.kind() == ResultException.Kind.DAMAGED
                                || failed.kind() == ResultException.Kind.GONE;
                throw ofCopy && copies.repair()
                        ? new IOException(
                                failed.getMessage() + "; it has another copy, so try again", failed)
                        : failed;
            }
        }
    }

    private void send(MergedResult merged, ResultSource source, Frames frames) throws IOException {
        List<MergedResult.Item> items = merged.below(path);
        if (!path.isEmpty() && (items.isEmpty() || items.getFirst().is(ResultEntry.Kind.LINK))) {
            throw new IOException(
                    "'%s': expected a file or folder, found %s"
                            .formatted(path, items.isEmpty() ? "none" : "a link"));
        }
        new ResultArchive(new FrameOutput(frames), path, exact).write(items, source::read);
        frames.write(
                Frames.Type.EXIT,
                merged.notes().stream()
                        .map(note -> FolderEntry.deletion(note).word())
                        .toArray(String[]::new));
    }
}
