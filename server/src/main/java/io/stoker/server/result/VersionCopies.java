package io.stoker.server.result;

import io.stoker.model.VersionName;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.edge.Sha256;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.Version;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPeer;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads, makes and removes the copies of one version of a named result, and records that. For one
/// thread.
final class VersionCopies implements ResultSource {
    private final PartSources sources;
    private final ResultViews results;
    private final VersionName name;
    private final Version version;
    private final ResultFolder folder;
    private Optional<Place> chosen = Optional.empty();

    /// @param name with its owner
    VersionCopies(PartSources sources, ResultViews results, VersionName name, Version version) {
        this.sources = sources;
        this.results = results;
        this.name = name.withNumber(version.number());
        this.version = version;
        // Known before the first copy, so that the next leader finds one which was not recorded.
        String key =
                Sha256.hex(
                                (this.name.text() + "@" + version.savedAt())
                                        .getBytes(StandardCharsets.UTF_8))
                        .substring(0, 32);
        this.folder =
                ResultFolder.newBuilder()
                        .setKind(ResultFolder.Kind.NAMED)
                        .setJobFolder(key)
                        .setJobId(version.from().jobId())
                        .setDigest(version.seal().digest())
                        .build();
        sources.add(folder, this);
    }

    /// {@return the version as what a node reads}
    ResultLayer layerFor(int nodeId) {
        return ResultLayer.newBuilder()
                .setFolder(folder)
                .setLocal(version.places().contains(new Place(nodeId, "")))
                .build();
    }

    MergedResult merged() throws IOException {
        var layer = ResultLayer.newBuilder().setFolder(folder).build();
        return MergedResult.visible(
                new LinkedHashMap<>(Map.of(layer, list(folder, ResultRequest.Listing.LIVE))));
    }

    /// {@return the places that may answer, the store last}
    private List<Place> candidates() {
        return version.places().stream()
                .filter(place -> place.isStore() || results.isUp(place.nodeId()))
                .sorted(Comparator.comparing(Place::isStore))
                .toList();
    }

    private <T> T ask(Place place, PartSources.Request<T> request) throws IOException {
        return sources.ask(place.nodeId(), folder.getJobId(), request);
    }

    private void tell(Place place, ResultRequest.Builder request) throws IOException {
        ask(place, node -> node.ask(request, ResultPlan.parser()));
    }

    private ResultManifest list(Place place) throws IOException {
        return Manifests.checked(
                folder,
                place.isStore()
                        ? sources.store().list(folder, ResultRequest.Listing.LIVE)
                        : ask(place, node -> node.list(folder, ResultRequest.Listing.LIVE)));
    }

    @Override
    public ResultManifest list(ResultFolder asked, ResultRequest.Listing listing)
            throws IOException {
        var failure = new ResultException(ResultException.Kind.AWAY, "no node that has it is up");
        for (Place place : candidates()) {
            try {
                ResultManifest manifest = list(place);
                chosen = Optional.of(place);
                return manifest;
            } catch (IOException failed) {
                failure = at(place, failed);
            }
        }
        throw failure;
    }

    ResultException at(Place place, IOException failed) {
        ResultException why = ResultException.of(failed, ResultException.Kind.AWAY);
        return new ResultException(
                why.kind(), "%s: %s".formatted(results.name(place), why.getMessage()));
    }

    @Override
    public InputStream read(ResultFolder asked, List<ResultEntry> files) throws IOException {
        Place place =
                chosen.orElseThrow(() ->
                        new ResultException(
                                ResultException.Kind.REFUSED, "that folder was not listed"));
        return place.isStore()
                ? sources.store().read(folder, files)
                : sources.read(place.nodeId(), folder, files);
    }

    @Override
    public ResultPeer locate(ResultFolder asked) throws IOException {
        return chosen.isEmpty()
                ? ResultPeer.getDefaultInstance()
                : sources.peer(chosen.get(), folder);
    }

    /// Has a node make the first copy.
    void save(ResultPlan plan, Place to) throws IOException {
        fill(
                to,
                ResultRequest.newBuilder()
                        .setSave(ResultRequest.Save.newBuilder().setFolder(folder).setPlan(plan)));
        record(Manifests.seal(list(to)), to);
    }

    void copy(Place to) throws IOException {
        if (to.isStore()) {
            sources.store().write(folder, this);
        } else {
            fill(to, ResultRequest.newBuilder().setStore(folder));
            // The folder may be what an earlier try has left.
            if (damage(to, false).isPresent()) {
                remove(to);
                throw new ResultException(
                        ResultException.Kind.AWAY, "it had another folder of this name");
            }
        }
        record(version.seal(), to);
    }

    private void fill(Place to, ResultRequest.Builder request) throws IOException {
        ask(
                to,
                node -> {
                    node.send(request.build());
                    return node.serve(sources, ResultException.Kind.AWAY);
                });
    }

    private void record(Part.Seal seal, Place place) throws IOException {
        sources.commit(at -> new NamedResultCommand.AddCopy(at, name, seal, place));
        boolean deleted =
                results.named(name.id()).stream()
                        .flatMap(result -> result.versions().stream())
                        .noneMatch(one -> one.number() == name.number());
        if (deleted) {
            remove(place);
        }
    }

    private void remove(Place place) throws IOException {
        if (place.isStore()) {
            sources.store().delete(folder.getDigest());
        } else {
            tell(place, ResultRequest.newBuilder().setDelete(folder));
        }
    }

    void delete(Place place, String why) throws IOException {
        remove(place);
        drop(place, why);
    }

    void drop(Place place, String why) throws IOException {
        sources.commit(
                at -> new NamedResultCommand.DropCopy(at, name, place, PartSources.brief(why)));
    }

    void report(String why, boolean isFinal) throws IOException {
        String text = PartSources.brief(why);
        if (isFinal || !text.equals(version.problem())) {
            sources.commit(at -> new NamedResultCommand.ReportCopyProblem(at, name, text, isFinal));
        }
    }

    /// {@return what is wrong with a node's copy}
    ///
    /// @param thorough whether the node reads all of it
    private Optional<ResultException> damage(Place place, boolean thorough) throws IOException {
        try {
            if (thorough) {
                tell(place, ResultRequest.newBuilder().setCheck(folder));
            } else {
                list(place);
            }
            return Optional.empty();
        } catch (ResultException failed) {
            if (failed.kind() == ResultException.Kind.GONE
                    || failed.kind() == ResultException.Kind.DAMAGED) {
                return Optional.of(at(place, failed));
            }
            throw failed;
        }
    }

    /// Strikes a node's copy if it is gone.
    void probe(Place place) throws IOException {
        if (damage(place, false).orElse(null) instanceof ResultException why
                && why.kind() == ResultException.Kind.GONE) {
            delete(place, String.valueOf(why.getMessage()));
        }
    }

    /// Has the nodes check their copies after a read has failed, and deletes the bad ones. The last
    /// one stays, for the files that are whole.
    ///
    /// @return whether another try may succeed
    boolean repair() throws IOException {
        int left = version.places().size();
        for (Place place : candidates()) {
            if (!place.isStore()
                    && damage(place, true).orElse(null) instanceof ResultException why) {
                if (left == 1 && why.kind() == ResultException.Kind.DAMAGED) {
                    return false;
                }
                delete(place, String.valueOf(why.getMessage()));
                left--;
            }
        }
        return left > 0 && left < version.places().size();
    }
}
