package io.stoker.agent.result;

import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.model.edge.FileModes;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes one folder of the layers that a worker reads as one input.
///
/// @param input the job whose result it is; 0 for a named result
/// @param unanswered whether `remote` has failed because it sent nothing
/// @param mounted whether the worker gets the folder that it has used last as a read-only mount
record InputFolder(
        NodeResults results,
        InputCopies copies,
        StartingWorker worker,
        long input,
        ResultSource remote,
        BooleanSupplier unanswered,
        BooleanSupplier mounted) {

    /// {@return the folder in place if it is all here, else a copy, which is made unless it is
    /// here}
    Path of(ResultPlan plan) throws IOException {
        List<ResultLayer> layers = plan.getLayersList();
        if (inPlace(layers).orElse(null) instanceof Path original) {
            use(original, layers);
            return original;
        }
        boolean besideOriginals =
                results.directories().sharesOutputs()
                        && layers.stream().allMatch(InputFolder::isOriginal);
        Path parent =
                besideOriginals
                        ? PartFolder.ofJob(
                                results.directories(),
                                layers.getFirst().getFolder().getJobFolder(),
                                "views")
                        : copies.root();
        // A copy is not synced, so it is not trusted after a reboot.
        String name =
                label(layers.getFirst())
                        + version(layers, besideOriginals ? "" : ProcessStat.bootId());
        try (PathLocks.Held lock = results.locks().lock(parent.resolve(name))) {
            // A copy that a job has changed may still be in use, so the next one gets another name.
            for (int number = 1; ; number++) {
                Path place = parent.resolve(name + "." + number);
                PartFolder copy = PartFolder.whole(place);
                use(copy.outputs(), layers);
                if (Files.notExists(place)) {
                    try {
                        fetch(layers, place);
                    } catch (IOException failed) {
                        throw unanswered.getAsBoolean() ? lock.stall() : failed;
                    }
                } else if (!isIntact(copy)) {
                    continue;
                }
                Files.readAllLines(copy.note("notes")).forEach(worker.directory()::explain);
                return copy.outputs();
            }
        }
    }

    private void use(Path folder, List<ResultLayer> layers) throws IOException {
        copies.use(worker.directory(), folder);
        for (ResultLayer layer : layers) {
            // A merged folder has hard links to the originals.
            if (isOriginal(layer) && layer.getEnded() && !mounted.getAsBoolean()) {
                WriteProtection.apply(results, layer.getFolder());
            }
        }
    }

    /// {@return the beginning of the names of all users' copies}
    private String label(ResultLayer first) {
        return input + (input == 0 ? first.getFolder().getJobFolder() : "") + ".";
    }

    /// A version that another user's job has fetched does not travel again.
    private void fetch(List<ResultLayer> layers, Path place) throws IOException {
        ResultLayer first = layers.getFirst();
        Optional<PartFolder> other =
                input != 0 || first.getLocal() ? Optional.empty() : otherCopy(first);
        if (other.isPresent()) {
            try {
                write(layers, place, _ -> new CachedFiles(remote, other.get()));
                return;
            } catch (TreeCopy.LayerFailure changedOrRemoved) {
                // The leader has it.
            }
        }
        write(layers, place, this::source);
    }

    private Optional<PartFolder> otherCopy(ResultLayer layer) throws IOException {
        try (Stream<Path> all = Files.list(copies.root())) {
            return all.filter(copy -> copy.getFileName().toString().startsWith(label(layer)))
                    .findAny()
                    .map(PartFolder::whole);
        }
    }

    /// The leader's manifest checks each chunk of them.
    private record CachedFiles(ResultSource remote, PartFolder copy) implements ResultSource {
        @Override
        public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
                throws IOException {
            return remote.list(folder, listing);
        }

        @Override
        public InputStream read(ResultFolder folder, List<ResultEntry> files) {
            return new FolderReader(copy::root).stream(files);
        }
    }

    private static boolean isOriginal(ResultLayer layer) {
        return layer.getLocal() && layer.getFolder().getKind() == ResultFolder.Kind.OUTPUTS;
    }

    private String version(List<ResultLayer> layers, String boot) {
        var text =
                new StringBuilder(
                        boot
                                + "\0"
                                + worker.order().spec().user()
                                + worker.user().map(JobUser::uid));
        for (ResultLayer layer : layers) {
            ResultFolder folder = layer.getFolder();
            text.append(
                    List.of(
                            layer.getPrefix(),
                            folder.getJobId(),
                            folder.getSubmittedAt(),
                            folder.getAttempt(),
                            folder.getOrigin().getNodeId()));
        }
        return UUID.nameUUIDFromBytes(text.toString().getBytes(StandardCharsets.UTF_8)).toString();
    }

    /// {@return the folder of the job or array itself, if it holds the input and nothing else}
    private Optional<Path> inPlace(List<ResultLayer> layers) throws IOException {
        boolean ofTasks = !layers.getFirst().getPrefix().isEmpty();
        var folders = new HashSet<Path>();
        for (ResultLayer layer : layers) {
            if (!isOriginal(layer) || !isPlain(layer)) {
                return Optional.empty();
            }
            folders.add(PartFolder.of(results.directories(), layer.getFolder()).outputs());
        }
        Set<Path> roots =
                folders.stream()
                        .map(one -> ofTasks ? one.resolveSibling("") : one)
                        .collect(Collectors.toSet());
        if (roots.size() > 1 || folders.size() < layers.size()) {
            return Optional.empty();
        }
        Path root = roots.iterator().next();
        if (ofTasks) {
            // Other tasks may have left files of runs that are not part of the input.
            try (Stream<Path> tasks = Files.list(root)) {
                if (tasks.anyMatch(
                        task -> !folders.contains(task) && BesideCode.hasEntries(task))) {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(root);
    }

    /// {@return whether a folder on this node can be read as it is} One that is not sealed yet is
    /// as its job left it.
    private boolean isPlain(ResultLayer layer) throws IOException {
        try {
            PartFolder part = results.existing(layer.getFolder());
            if (worker.user().isPresent() && Files.isDirectory(part.outputs())) {
                worker.user().get().inherit(part.outputs());
            }
            Path manifest = part.manifest(layer.getFolder().getAttempt());
            Optional<ResultManifest> sealed = PartFolder.read(manifest);
            return BesideCode.ranks(part).isEmpty()
                    && (sealed.isEmpty()
                            || NodeResults.verify(
                                    part,
                                    manifest,
                                    Manifests.checked(layer.getFolder(), sealed.get())));
        } catch (IOException failed) {
            throw new TreeCopy.LayerFailure(
                    layer, ResultException.of(failed, ResultException.Kind.REFUSED));
        }
    }

    private static boolean isIntact(PartFolder copy) {
        try {
            Path manifest = copy.manifest(0);
            Optional<ResultManifest> written = PartFolder.read(manifest);
            return written.isPresent() && NodeResults.verify(copy, manifest, written.get());
        } catch (IOException changed) {
            return false;
        }
    }

    private ResultSource source(ResultLayer layer) {
        return layer.getLocal() ? results : remote;
    }

    private void write(
            List<ResultLayer> layers, Path place, Function<ResultLayer, ResultSource> sources)
            throws IOException {
        var manifests = new LinkedHashMap<ResultLayer, ResultManifest>();
        var linkable = new HashMap<ResultLayer, PartFolder>();
        for (ResultLayer layer : layers) {
            manifests.put(layer, list(layer, linkable));
        }
        MergedResult merged = MergedResult.visible(manifests);
        List<MergedResult.Item> copied =
                merged.items().stream().filter(one -> !linkable.containsKey(one.layer())).toList();
        Path partial = copies.begin(place, TreeCopy.bytes(copied));
        try {
            PartFolder copy = PartFolder.whole(partial);
            new TreeCopy(
                            worker.createFolder(copy.outputs()),
                            worker.files(),
                            sources,
                            worker.progress())
                    .write(merged.items(), linkable);
            ResultManifest.Builder written = ResultManifest.newBuilder();
            for (MergedResult.Item item : merged.items()) {
                written.addEntries(item.entry().toBuilder().setPath(item.path()).clearBeside());
            }
            Files.write(
                    copy.note("notes"),
                    merged.notes().stream().map(note -> "input: " + note).toList());
            Files.write(copy.manifest(0), written.build().toByteArray());
            NodeResults.noteChecked(copy.manifest(0));
            FileModes.set(copy.manifest(0), 0600);
            FileModes.set(copy.note("notes"), 0600);
            publish(partial, place);
        } finally {
            copies.end(partial);
        }
    }

    /// In a shared folder, another node may have been faster.
    private static void publish(Path partial, Path place) throws IOException {
        try {
            Files.move(partial, place, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException taken) {
            if (!Files.isDirectory(place)) {
                throw taken;
            }
        }
    }

    private ResultManifest list(ResultLayer layer, Map<ResultLayer, PartFolder> linkable)
            throws IOException {
        worker.progress().run();
        ResultFolder folder = layer.getFolder();
        try {
            ResultManifest manifest =
                    Manifests.checked(
                            folder, source(layer).list(folder, ResultRequest.Listing.SEALED));
            if (isOriginal(layer) && manifest.getEntriesCount() > 0) {
                PartFolder part = results.existing(folder);
                NodeResults.verify(part, part.manifest(folder.getAttempt()), manifest);
                linkable.put(layer, part);
            }
            return manifest;
        } catch (IOException failed) {
            throw new TreeCopy.LayerFailure(
                    layer,
                    layer.getLocal()
                            ? ResultException.of(failed, ResultException.Kind.REFUSED)
                            : failed);
        }
    }
}
