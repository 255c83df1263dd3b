package io.stoker.server.result;

import io.stoker.model.command.Command;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.edge.BulkInputStream;
import io.stoker.model.edge.Frames;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPeer;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Exchange;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;

/// Reads the parts that were added to it, from whichever of their places answers. A place that has
/// lost its part is struck from the record. For one thread.
final class PartSources implements ResultSource, AutoCloseable {
    private static final int MAX_TUNNELS = 32;

    private final Controller controller;
    private final ResultViews results;
    private final Map<List<Object>, Known> known = new HashMap<>();
    private final Map<List<Object>, Place> chosen = new HashMap<>();
    private final Map<ResultFolder, Integer> workers = new HashMap<>();
    private final Map<ResultFolder, ResultSource> versions = new HashMap<>();
    private final SequencedMap<Integer, Exchange> tunnels = new LinkedHashMap<>();
    private final Optional<StoredParts> store;

    private record Known(JobResult result, Part part) {}

    @FunctionalInterface
    interface Request<T> {
        T send(Exchange node) throws IOException;
    }

    PartSources(Controller controller) {
        this.controller = controller;
        this.results = new ResultViews(controller.views());
        this.store = controller.resultStore().map(StoredParts::new);
    }

    /// {@return a part as a layer of what somebody reads}
    ResultLayer.Builder add(JobResult result, Part part) {
        ResultFolder folder = ResultViews.folder(result, part, part.id().origin());
        known.put(key(folder), new Known(result, part));
        return ResultLayer.newBuilder().setFolder(folder);
    }

    /// {@return what a worker has written beside its code, as a layer}
    ResultLayer addWork(ResultFolder folder, int nodeId) {
        workers.put(folder, nodeId);
        return ResultLayer.newBuilder().setFolder(folder).build();
    }

    /// Lets a version of a named result be read too.
    void add(ResultFolder folder, ResultSource version) {
        versions.put(folder, version);
    }

    private static List<Object> key(ResultFolder folder) {
        return List.of(folder.getJobId(), ResultViews.idOf(folder));
    }

    private Known find(ResultFolder folder) throws ResultException {
        if (known.get(key(folder)) instanceof Known one) {
            return one;
        }
        throw new ResultException(
                ResultException.Kind.REFUSED, "that folder is no part of the plan");
    }

    /// {@return the places that may answer, in the order in which they are asked}
    List<Place> candidates(Part part) {
        return part.places().stream()
                .filter(place -> place.isStore() || results.nodeOf(place).isPresent())
                .sorted(Comparator.comparing(Place::isStore))
                .toList();
    }

    @Override
    public ResultManifest list(ResultFolder folder, ResultRequest.Listing wanted)
            throws IOException {
        if (versions.get(folder) instanceof ResultSource version) {
            return version.list(folder, wanted);
        }
        if (workers.get(folder) instanceof Integer node) {
            return ask(node, folder.getJobId(), exchange -> exchange.list(folder, wanted));
        }
        Known one = find(folder);
        ResultRequest.Listing listing = wanted;
        if (wanted != ResultRequest.Listing.LIVE
                && results.isInUse(folder.getJobId(), one.part())) {
            listing =
                    wanted == ResultRequest.Listing.HASHED
                            ? ResultRequest.Listing.EARLIER
                            : ResultRequest.Listing.HASHED;
        }
        var failure = new ResultException(ResultException.Kind.AWAY, "no node that has it is up");
        for (Place place : candidates(one.part())) {
            try {
                ResultManifest manifest = Manifests.checked(folder, list(one, place, listing));
                chosen.put(key(folder), place);
                return manifest;
            } catch (IOException failed) {
                ResultException why = ResultException.of(failed, ResultException.Kind.AWAY);
                failure = new ResultException(why.kind(), at(place, why));
                if (why.kind() == ResultException.Kind.GONE) {
                    drop(one.result(), one.part(), place, String.valueOf(why.getMessage()));
                }
            }
        }
        throw failure;
    }

    private String at(Place place, ResultException why) {
        return "%s%s: %s"
                .formatted(place.isStore() ? "" : "node ", results.name(place), why.getMessage());
    }

    private ResultManifest list(Known one, Place place, ResultRequest.Listing listing)
            throws IOException {
        ResultFolder there = ResultViews.folder(one.result(), one.part(), place);
        if (place.isStore()) {
            return store().list(there, listing);
        }
        int node = node(place);
        return results.hasOldAgent(node)
                ? listOld(one.result(), node)
                : ask(node, there.getJobId(), exchange -> exchange.list(there, listing));
    }

    /// An agent of release 0.5.0 can only tell that a job has no files, which is the usual case.
    private ResultManifest listOld(JobResult result, int node) throws IOException {
        String argument = String.join("\0", result.user(), result.folder(), "");
        try (Frames frames =
                open(new TunnelRequest(node, result.jobId(), 0, 0, "list-outputs", argument))) {
            if (ChunkSender.expect(frames, Frames.Type.EXIT).bytes().length == 0) {
                return ResultManifest.getDefaultInstance();
            }
        }
        throw new ResultException(
                ResultException.Kind.AWAY, "its agent must be upgraded to pass results on");
    }

    @Override
    public InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException {
        if (versions.get(folder) instanceof ResultSource version) {
            return version.read(folder, files);
        }
        if (workers.get(folder) instanceof Integer node) {
            return read(node, folder, files);
        }
        Known one = find(folder);
        if (!(chosen.get(key(folder)) instanceof Place place)) {
            throw new ResultException(ResultException.Kind.REFUSED, "that folder was not listed");
        }
        ResultFolder there = ResultViews.folder(one.result(), one.part(), place);
        return place.isStore() ? store().read(there, files) : read(node(place), there, files);
    }

    @Override
    public ResultPeer locate(ResultFolder folder) throws IOException {
        if (versions.get(folder) instanceof ResultSource version) {
            return version.locate(folder);
        }
        if (workers.containsKey(folder) || !(chosen.get(key(folder)) instanceof Place place)) {
            return ResultPeer.getDefaultInstance();
        }
        Known one = find(folder);
        return peer(place, ResultViews.folder(one.result(), one.part(), place));
    }

    ResultPeer peer(Place place, ResultFolder there) throws ResultException {
        return place.isStore()
                ? ResultPeer.getDefaultInstance()
                : ResultPeer.newBuilder()
                        .setEndpoint(controller.views().copies().endpoint(node(place)))
                        .setFolder(there)
                        .build();
    }

    /// The tunnel serves another request only if this answer was read to its end.
    InputStream read(int node, ResultFolder folder, List<ResultEntry> files) throws IOException {
        InputStream answer = ask(node, folder.getJobId(), exchange -> exchange.read(folder, files));
        return new BulkInputStream() {
            private boolean ended;

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int count = answer.read(into, offset, length);
                ended = count < 0;
                return count;
            }

            @Override
            public void close() {
                if (!ended) {
                    closeTunnel(node);
                }
            }
        };
    }

    StoredParts store() throws ResultException {
        return store.orElseThrow(() ->
                new ResultException(
                        ResultException.Kind.AWAY, "the leader lacks the setting resultStore"));
    }

    int node(Place place) throws ResultException {
        return results.nodeOf(place)
                .orElseThrow(() -> new ResultException(ResultException.Kind.AWAY, "it is not up"));
    }

    <T> T ask(int node, long jobId, Request<T> request) throws IOException {
        Exchange exchange = tunnels.remove(node);
        if (exchange == null) {
            exchange = new Exchange(open(new TunnelRequest(node, jobId, 0, 0, Exchange.KIND, "")));
        }
        tunnels.put(node, exchange);
        if (tunnels.size() > MAX_TUNNELS) {
            closeTunnel(tunnels.firstEntry().getKey());
        }
        try {
            return request.send(exchange);
        } catch (IOException failed) {
            closeTunnel(node);
            throw failed;
        }
    }

    private Frames open(TunnelRequest request) throws IOException {
        try {
            return Frames.over(controller.tunnel(request).join());
        } catch (CompletionException failed) {
            throw new ResultException(ResultException.Kind.AWAY, "its agent does not answer");
        }
    }

    private void closeTunnel(int node) {
        Optional.ofNullable(tunnels.remove(node)).ifPresent(Exchange::close);
    }

    void drop(JobResult result, Part part, Place place, String why) throws IOException {
        if (results.record(result.jobId()).isPresent()) {
            commit(at ->
                    new ResultCommand.DropPlace(at, result.jobId(), part.id(), place, brief(why)));
        }
    }

    void resumeSuspended(long jobId, RunResult run) {
        new SuspendedParts(results, controller).resume(jobId, run);
    }

    /// {@return a node's text, short enough for the journal}
    static String brief(String text) {
        return text.substring(0, Math.min(text.length(), 500));
    }

    /// Strikes the place from which a damaged folder was read, if another has it too.
    void dropDamaged(ResultFolder folder, String why) throws IOException {
        Known one = find(folder);
        if (one.part().places().size() > 1 && chosen.get(key(folder)) instanceof Place place) {
            drop(one.result(), one.part(), place, why);
        }
    }

    /// Returns when the views show the command's effect. One that changes nothing is no failure.
    void commit(LongFunction<Command> command) throws IOException {
        try {
            controller.propose(command).join();
        } catch (CompletionException | Controller.OverloadedException failed) {
            throw new ResultException(ResultException.Kind.AWAY, "the leader cannot record it now");
        }
    }

    /// Keeps only the tunnels, for the parts of another job.
    void forgetParts() {
        known.clear();
        chosen.clear();
        workers.clear();
        versions.clear();
    }

    @Override
    public void close() {
        tunnels.values().forEach(Exchange::close);
        tunnels.clear();
    }
}
