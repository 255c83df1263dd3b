package io.stoker.agent.result;

import io.stoker.agent.os.FileSync;
import io.stoker.model.edge.FileModes;
import io.stoker.model.result.JobResult;
import io.stoker.model.worker.Order;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Exchange;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Gives the workers of a later attempt what their ranks have written before, on whichever nodes.
/// What cannot be had in time stays a part of the result, on the disk that has it.
public record EarlierFiles(NodeResults results, StartingWorker worker) {

    /// Long enough for an election, or for the restart of an agent.
    private static final Duration RETRY_TIME = Duration.ofSeconds(20);

    /// Only the first worker of an attempt on each disk does anything.
    public void bring() throws IOException {
        PartFolder own = PartFolder.of(results.directories(), worker.order());
        PartFolder.passable(own.notes().resolveSibling(""));
        try (PathLocks.Held _ = results.locks().lock(own.notes());
                FileChannel lock =
                        FileChannel.open(
                                own.note("lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE)) {
            lockAgainstOtherNodes(lock);
            recover(own);
            if (PartFolder.read(own.note("start"))
                    .filter(one -> one.getAttempt() >= worker.order().attempt())
                    .isEmpty()) {
                bringWithRetries(own);
            }
        }
    }

    private void lockAgainstOtherNodes(FileChannel file) throws IOException {
        while (isHeldElsewhere(file)) {
            worker.pause();
        }
    }

    private static boolean isHeldElsewhere(FileChannel file) {
        try {
            return file.tryLock() == null;
        } catch (OverlappingFileLockException otherAgentOfThisProcess) {
            return true;
        } catch (IOException noLocks) {
            return false;
        }
    }

    /// Undoes a replacement that the end of an agent has cut short.
    private static void recover(PartFolder own) throws IOException {
        PartFolder old = PartFolder.whole(own.note("old"));
        if (Files.exists(old.outputs()) && Files.notExists(own.outputs())) {
            Files.move(old.outputs(), own.outputs());
        }
        if (Files.exists(old.beside()) && Files.notExists(own.beside())) {
            Files.move(old.beside(), own.beside());
        }
        InputCopies.delete(own.note("old"));
        InputCopies.delete(own.note("new"));
    }

    private void bringWithRetries(PartFolder own) throws IOException {
        long endsAt = System.nanoTime() + RETRY_TIME.toNanos();
        var leftOut = new HashSet<ResultLayer>();
        while (true) {
            try (Exchange leader = worker.call()) {
                bring(own, leader, leftOut);
                return;
            } catch (TreeCopy.LayerFailure failed) {
                boolean lasting =
                        failed.failure.kind() == ResultException.Kind.GONE
                                || failed.failure.kind() == ResultException.Kind.REFUSED;
                if (lasting || System.nanoTime() - endsAt > 0) {
                    leftOut.add(failed.layer);
                    worker.directory()
                            .explain(
                                    "the job goes on without files of attempt %d: %s"
                                            .formatted(
                                                    failed.layer.getFolder().getAttempt(),
                                                    failed.failure.getMessage()));
                    continue;
                }
            } catch (IOException failed) {
                if (System.nanoTime() - endsAt > 0
                        || ResultException.of(failed, ResultException.Kind.AWAY).kind()
                                != ResultException.Kind.AWAY) {
                    throw failed;
                }
            } finally {
                InputCopies.delete(own.note("new"));
            }
            worker.pause();
        }
    }

    private void bring(PartFolder own, Exchange leader, Set<ResultLayer> leftOut)
            throws IOException {
        ResultPlan plan =
                leader.ask(
                        ResultRequest.newBuilder().setEarlier(worker.name()), ResultPlan.parser());
        ResultLayer here = ownLayer(plan.getOwnAttempt());
        var layers = new LinkedHashMap<ResultLayer, ResultManifest>();
        try {
            layers.put(here, results.scan(own, here.getFolder(), ResultRequest.Listing.LIVE));
        } catch (IOException unreadable) {
            // Such as one with too many files. The job can still go on in it.
            worker.directory()
                    .explain(
                            "the job's earlier files are not merged: "
                                    + ArchiveReader.describe(unreadable));
            return;
        }
        ResultSource remote = worker.remote(leader);
        Function<ResultLayer, ResultSource> sources = layer -> layer.getLocal() ? results : remote;
        var inherited = ResultRequest.Inherited.newBuilder().setWorker(worker.name());
        for (ResultLayer layer : plan.getLayersList()) {
            try {
                if (!leftOut.contains(layer)) {
                    layers.put(
                            layer,
                            Manifests.checked(
                                    layer.getFolder(),
                                    sources.apply(layer)
                                            .list(
                                                    layer.getFolder(),
                                                    ResultRequest.Listing.HASHED)));
                    inherited.addFolders(layer.getFolder());
                }
            } catch (IOException failed) {
                throw new TreeCopy.LayerFailure(layer, failed);
            }
        }
        MergedResult merged = MergedResult.stored(layers);
        if (layers.size() > 1) {
            Path next = worker.createFolder(own.note("new"));
            new TreeCopy(next, worker.files(), sources, worker.progress())
                    .write(merged.items(), Map.of(here, own));
            replace(own, next);
        }
        PartFolder.write(own.note("start"), start(merged));
        if (layers.size() > 1) {
            leader.tell(ResultRequest.newBuilder().setInherited(inherited));
        }
        Stream.concat(plan.getNotesList().stream(), merged.notes().stream())
                .forEach(worker.directory()::explain);
    }

    private ResultLayer ownLayer(int attempt) {
        Order.StartWorker order = worker.order();
        return ResultLayer.newBuilder()
                .setLocal(true)
                .setFolder(
                        ResultFolder.newBuilder()
                                .setJobFolder(
                                        JobResult.empty(order.jobId(), order.spec(), 0).folder())
                                .setRun(order.recovery().result().run())
                                .setAttempt(attempt)
                                .setRank(order.gang().rankOf(order.allocation().rank())))
                .build();
    }

    /// The user could change the new folder, so the agent first takes it back and checks it.
    private void replace(PartFolder own, Path next) throws IOException {
        Path guard = own.note("old");
        Files.createDirectory(guard, FileModes.attributes(guard, 0700));
        PartFolder made = PartFolder.whole(takeBack(next));
        if (Files.notExists(made.outputs(), LinkOption.NOFOLLOW_LINKS)) {
            worker.createFolder(made.outputs());
        }
        requireFolder(made.outputs());
        if (Files.exists(made.beside(), LinkOption.NOFOLLOW_LINKS)) {
            FileModes.set(takeBack(requireFolder(made.beside())), 0711);
            for (int rank : BesideCode.ranks(made)) {
                FileModes.set(requireFolder(made.beside(rank)), 0700);
            }
        }
        results.directories().create(own.outputs());
        Files.setPosixFilePermissions(made.outputs(), Files.getPosixFilePermissions(own.outputs()));
        FileSync.fileSystem(next);
        PartFolder old = PartFolder.whole(guard);
        swap(made.outputs(), own.outputs(), old.outputs());
        swap(made.beside(), own.beside(), old.beside());
        InputCopies.delete(guard);
    }

    private Path takeBack(Path folder) throws IOException {
        if (worker.user().isPresent()) {
            Files.setAttribute(folder, "unix:uid", 0, LinkOption.NOFOLLOW_LINKS);
        }
        FileModes.set(folder, 0700);
        return folder;
    }

    private static Path requireFolder(Path path) throws IOException {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new ResultException(
                    ResultException.Kind.REFUSED, path + " was replaced during its copy");
        }
        return path;
    }

    private static void swap(Path made, Path place, Path old) throws IOException {
        if (Files.exists(place)) {
            Files.move(place, old, StandardCopyOption.ATOMIC_MOVE);
        }
        if (Files.exists(made)) {
            Files.move(made, place, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /// {@return the note from which a later scan tells what this attempt has changed}
    private ResultManifest start(MergedResult merged) {
        ResultManifest.Builder start =
                ResultManifest.newBuilder().setAttempt(worker.order().attempt());
        for (MergedResult.Item item : merged.items()) {
            String root = Manifests.storedPath(item.entry().toBuilder().setPath("").build());
            if (!item.entry().getPath().isEmpty()) {
                start.addEntries(
                        item.entry().toBuilder()
                                .setPath(item.path().substring(root.length()))
                                .clearHashed()
                                .clearChunks()
                                .clearHashes());
            }
        }
        return start.addAllEntries(merged.removed()).build();
    }
}
