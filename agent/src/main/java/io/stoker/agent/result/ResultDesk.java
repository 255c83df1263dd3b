package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.FileSync;
import io.stoker.agent.os.Trees;
import io.stoker.agent.store.KeptFiles;
import io.stoker.agent.workdir.Directories;
import io.stoker.model.edge.FileModes;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Exchange;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultCodec;
import io.stoker.protocol.result.ResultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Answers the leader's requests about this node's results.
public record ResultDesk(NodeResults results, KeptFiles checkpoints) {

    /// Returns by a failure, when the leader closes the tunnel.
    public void serve(Exchange leader) throws IOException {
        while (true) {
            ResultRequest request = leader.serve(new NodeFolders(results, checkpoints), ResultException.Kind.REFUSED);
            try {
                answer(request, leader);
            } catch (IOException failed) {
                leader.fail(
                        failed instanceof TreeCopy.LayerFailure copy
                                ? copy.failure
                                : ResultException.of(failed, ResultException.Kind.REFUSED));
            }
        }
    }

    private void answer(ResultRequest request, Exchange leader) throws IOException {
        if (request.hasSeal()) {
            ResultManifest manifest = results.list(request.getSeal(), ResultRequest.Listing.SEALED);
            leader.send(ResultCodec.encode(Manifests.seal(manifest)));
        } else if (request.hasStore()) {
            store(request.getStore(), leader);
            leader.send(ResultRequest.newBuilder().setDone(true).build());
        } else if (request.hasKept()) {
            leader.send(checkpoints.parts(request.getKept()));
        } else if (request.hasDelete()) {
            delete(request.getDelete());
            leader.confirm();
        } else {
            throw new IOException("this node's agent does not know the request");
        }
    }

    /// The copy has its name only when it is whole and on disk.
    private void store(ResultFolder folder, Exchange leader) throws IOException {
        ResultFolder copy = folder.toBuilder().setKind(ResultFolder.Kind.COPY).build();
        Path place = PartFolder.of(results.directories(), copy).outputs().resolveSibling("");
        Path partial = place.resolveSibling("partial-" + place.getFileName());
        try (var _ = results.locks().lock(place)) {
            if (Files.isDirectory(place)) {
                return;
            }
            ResultManifest manifest = Manifests.checked(folder, leader.list(folder, ResultRequest.Listing.SEALED));
            var layers = new LinkedHashMap<>(Map.of(ResultLayer.newBuilder().setFolder(folder).build(), manifest));
            List<MergedResult.Item> items = MergedResult.stored(layers).items();
            DiskSpace disk = DiskSpace.of(results.directories().outputs());
            if (disk.totalBytes() > 0 && disk.freeBytes() - TreeCopy.bytes(items) < disk.totalBytes() / 5) {
                throw new ResultException(
                        ResultException.Kind.NO_ROOM, "less than a fifth of its disk would stay free");
            }
            InputCopies.delete(partial);
            PartFolder.passable(place.resolveSibling(""));
            Files.createDirectory(partial, FileModes.attributes(partial, 0700));
            try {
                new TreeCopy(partial, UserFiles.AGENT, _ -> leader, () -> {}).write(items, Map.of());
                Files.createDirectories(PartFolder.whole(partial).outputs());
                PartFolder.write(PartFolder.whole(partial).manifest(folder.getAttempt()), manifest);
                FileSync.fileSystem(partial);
                Files.move(partial, place, StandardCopyOption.ATOMIC_MOVE);
                FileSync.files(List.of(place.resolveSibling("")));
            } finally {
                InputCopies.delete(partial);
            }
        }
    }

    private void delete(ResultFolder folder) throws IOException {
        Directories directories = results.directories();
        PartFolder part = PartFolder.of(directories, folder);
        if (folder.getKind() == ResultFolder.Kind.COPY) {
            InputCopies.delete(part.outputs().resolveSibling(""));
        } else if (Files.exists(part.outputs())) {
            Trees.delete(part.outputs());
            directories.deletions().note(part.outputs(), "the job's outputs", "as `stoker delete-outputs` asked");
        }
        for (Path rest : List.of(
                part.beside(),
                part.note("start"),
                part.manifest(folder.getAttempt()),
                PartFolder.ofJob(directories, folder.getJobFolder(), "views"))) {
            InputCopies.delete(rest);
        }
    }
}
