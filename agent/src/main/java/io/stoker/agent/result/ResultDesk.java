package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.FileSync;
import io.stoker.agent.os.Trees;
import io.stoker.agent.store.KeptFiles;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.agent.workdir.Directories;
import io.stoker.model.edge.FileModes;
import io.stoker.model.result.Part;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Exchange;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultCodec;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;

/// Answers the leader's requests about this node's results.
public record ResultDesk(NodeResults results, KeptFiles checkpoints, PeerSecret secret) {

    /// Returns by a failure, when the leader closes the tunnel.
    public void serve(Exchange leader) throws IOException {
        while (true) {
            ResultRequest request =
                    leader.serve(
                            new NodeFolders(results, checkpoints), ResultException.Kind.REFUSED);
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
            leader.send(ResultCodec.encode(seal(request.getSeal())));
        } else if (request.hasStore()) {
            store(request.getStore(), new RemoteFiles(leader, secret));
            leader.send(ResultRequest.newBuilder().setDone(true).build());
        } else if (request.hasSave()) {
            save(request.getSave(), new RemoteFiles(leader, secret));
            leader.send(ResultRequest.newBuilder().setDone(true).build());
        } else if (request.hasCheck()) {
            check(request.getCheck());
            leader.confirm();
        } else if (request.hasKept()) {
            leader.send(checkpoints.parts(request.getKept()));
        } else if (request.hasDelete()) {
            delete(request.getDelete());
            leader.confirm();
        } else {
            throw new IOException("this node's agent does not know the request");
        }
    }

    /// A folder that a deletion has just emptied must not count as one in which the job left no
    /// file.
    private Part.Seal seal(ResultFolder folder) throws IOException {
        Part.Seal seal = Manifests.seal(results.list(folder, ResultRequest.Listing.SEALED));
        Directories directories = results.directories();
        if (seal.equals(Part.Seal.NONE)
                && directories
                                .deletions()
                                .explain(PartFolder.of(directories, folder).outputs())
                                .orElse(null)
                        instanceof String why) {
            throw new ResultException(ResultException.Kind.GONE, why);
        }
        return seal;
    }

    private void store(ResultFolder folder, ResultSource remote) throws IOException {
        boolean named = folder.getKind() == ResultFolder.Kind.NAMED;
        create(
                named ? folder : folder.toBuilder().setKind(ResultFolder.Kind.COPY).build(),
                partial -> {
                    ResultManifest manifest =
                            Manifests.checked(
                                    folder, remote.list(folder, ResultRequest.Listing.SEALED));
                    var layers =
                            new LinkedHashMap<>(
                                    Map.of(
                                            ResultLayer.newBuilder().setFolder(folder).build(),
                                            manifest));
                    copy(MergedResult.stored(layers), partial, _ -> remote);
                    return manifest;
                });
    }

    /// Makes a version's first copy, which is one tree with a manifest of its own.
    private void save(ResultRequest.Save save, ResultSource remote) throws IOException {
        Function<ResultLayer, ResultSource> sources =
                layer -> layer.getLocal() ? new NodeFolders(results, checkpoints) : remote;
        create(
                save.getFolder(),
                partial -> {
                    SequencedMap<ResultLayer, ResultManifest> layers =
                            list(save.getPlan(), sources);
                    boolean checkpoint =
                            layers.firstEntry().getKey().getFolder().getKind()
                                    == ResultFolder.Kind.CHECKPOINT;
                    MergedResult merged =
                            checkpoint
                                    ? MergedResult.checkpoint(layers)
                                    : MergedResult.visible(layers);
                    if (merged.items().isEmpty()) {
                        throw new ResultException(ResultException.Kind.GONE, "it has no file");
                    }
                    PartFolder copy = PartFolder.whole(partial);
                    copy(merged, Files.createDirectory(copy.outputs()), sources);
                    if (checkpoint && !list(save.getPlan(), sources).equals(layers)) {
                        throw new ResultException(
                                ResultException.Kind.AWAY, "the job changed it while it was read");
                    }
                    return results.scan(copy, save.getFolder(), ResultRequest.Listing.SEALED);
                });
    }

    private static SequencedMap<ResultLayer, ResultManifest> list(
            ResultPlan plan, Function<ResultLayer, ResultSource> sources) throws IOException {
        var layers = new LinkedHashMap<ResultLayer, ResultManifest>();
        for (ResultLayer layer : plan.getLayersList()) {
            layers.put(
                    layer,
                    sources.apply(layer).list(layer.getFolder(), ResultRequest.Listing.SEALED));
        }
        return layers;
    }

    private void copy(MergedResult merged, Path target, Function<ResultLayer, ResultSource> sources)
            throws IOException {
        DiskSpace disk = DiskSpace.of(target);
        if (disk.totalBytes() > 0
                && disk.freeBytes() - TreeCopy.bytes(merged.items()) < disk.totalBytes() / 5) {
            throw new ResultException(
                    ResultException.Kind.NO_ROOM, "less than a fifth of its disk would stay free");
        }
        new TreeCopy(target, UserFiles.AGENT, sources, () -> {}).write(merged.items(), Map.of());
    }

    @FunctionalInterface
    private interface Filling {
        ResultManifest fill(Path partial) throws IOException;
    }

    /// The copy has its name only when it is whole and on disk.
    private void create(ResultFolder folder, Filling filling) throws IOException {
        Path place = PartFolder.of(results.directories(), folder).outputs().resolveSibling("");
        Path partial = place.resolveSibling("partial-" + place.getFileName());
        try (var _ = results.locks().lock(place)) {
            if (Files.isDirectory(place)) {
                return;
            }
            InputCopies.delete(partial);
            PartFolder.passable(place.resolveSibling(""));
            Files.createDirectory(partial, FileModes.attributes(partial, 0700));
            try {
                ResultManifest manifest = filling.fill(partial);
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

    private void check(ResultFolder folder) throws IOException {
        PartFolder part = results.existing(folder);
        Path manifest = part.manifest(folder.getAttempt());
        ResultManifest sealed =
                Manifests.checked(
                        folder,
                        PartFolder.read(manifest).orElse(ResultManifest.getDefaultInstance()));
        // No file has been checked since then, so all are read.
        Files.setLastModifiedTime(manifest, FileTime.fromMillis(0));
        NodeResults.verify(part, manifest, sealed);
    }

    private void delete(ResultFolder folder) throws IOException {
        Directories directories = results.directories();
        PartFolder part = PartFolder.of(directories, folder);
        if (folder.getKind() == ResultFolder.Kind.NAMED) {
            Path place = part.outputs().resolveSibling("");
            try (var _ = results.locks().lock(place)) {
                InputCopies.delete(place);
                InputCopies.delete(place.resolveSibling("partial-" + place.getFileName()));
            }
            return;
        }
        if (folder.getKind() == ResultFolder.Kind.COPY) {
            InputCopies.delete(part.outputs().resolveSibling(""));
        } else if (Files.exists(part.outputs())) {
            // First, so that whoever misses the folder meanwhile finds the reason.
            directories
                    .deletions()
                    .note(part.outputs(), "the job's outputs", "as `stoker delete-outputs` asked");
            Trees.delete(part.outputs());
        }
        for (Path rest :
                List.of(
                        part.beside(),
                        part.note("start"),
                        WriteProtection.note(part),
                        part.manifest(folder.getAttempt()),
                        PartFolder.ofJob(directories, folder.getJobFolder(), "views"))) {
            InputCopies.delete(rest);
        }
    }
}
