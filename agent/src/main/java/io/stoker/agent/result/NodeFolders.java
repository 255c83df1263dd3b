package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.notify.Places;
import io.stoker.agent.workdir.Directories;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// All folders that the leader may read on this node: results, and checkpoints.
///
/// @param kept the checkpoints in the node's store
public record NodeFolders(NodeResults results, ResultSource kept) implements ResultSource {

    private ResultSource sourceOf(ResultFolder folder) throws IOException {
        if (folder.getKind() != ResultFolder.Kind.CHECKPOINT) {
            return results;
        }
        return folder.getDigest().isEmpty() ? reported(folder) : kept;
    }

    @Override
    public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
            throws IOException {
        return sourceOf(folder).list(folder, listing);
    }

    @Override
    public InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException {
        return sourceOf(folder).read(folder, files);
    }

    /// The job has chosen the path, so it is read with its user's rights, and only if it leads into
    /// the job's own folders.
    private Reported reported(ResultFolder folder) throws IOException {
        Directories directories = results.directories();
        var worker = new WorkerKey(folder.getJobId(), folder.getEpoch(), folder.getMember());
        try {
            Optional<UserFiles> ofWorker = directories.places(worker).map(Places::files);
            UserFiles files =
                    ofWorker.isPresent()
                            ? ofWorker.get()
                            : UserFiles.ofOwner(directories.checkpoints(folder.getJobId(), ""));
            Path real = files.access(() -> Path.of(folder.getPath()).toRealPath());
            if (real.getNameCount() == 0 || !directories.mayHaveSaved(worker, real)) {
                throw new ResultException(
                        ResultException.Kind.REFUSED,
                        folder.getPath()
                                + " is outside the folders that this node has for the job");
            }
            return new Reported(real, files);
        } catch (NoSuchFileException gone) {
            throw new ResultException(ResultException.Kind.GONE, folder.getPath() + " is gone");
        }
    }

    /// A checkpoint where its job has left it.
    private record Reported(Path path, UserFiles rights) implements ResultSource {
        @Override
        public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
                throws IOException {
            ResultManifest.Builder manifest = ResultManifest.newBuilder();
            new FolderScan().addItself(path, rights).entries().forEach(manifest::addEntries);
            return manifest.build();
        }

        @Override
        public InputStream read(ResultFolder folder, List<ResultEntry> files) {
            return new FolderReader(_ -> path.resolveSibling(""), Optional.of(rights))
                    .stream(files);
        }
    }
}
