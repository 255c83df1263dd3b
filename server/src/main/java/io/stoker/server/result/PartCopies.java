package io.stoker.server.result;

import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.proto.SealRecord;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.ResultCodec;
import io.stoker.protocol.result.ResultException;
import io.stoker.server.port.Controller;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/// Seals, copies and deletes single parts, and records that. For one thread.
public final class PartCopies implements AutoCloseable {
    private final PartSources sources;
    private final List<Command> deletions = new ArrayList<>();
    private final ResultViews results;

    public PartCopies(Controller controller) {
        this.sources = new PartSources(controller);
        this.results = new ResultViews(controller.views());
    }

    /// {@return the news for the journal; nothing if the part's folder is gone}
    Optional<ResultCommand.Sealed> seal(JobResult result, Part part) throws IOException {
        Place origin = part.id().origin();
        ResultFolder folder = sources.add(result, part).getFolder();
        int node = sources.node(origin);
        try {
            Part.Seal seal =
                    results.hasOldAgent(node)
                            ? Manifests.seal(sources.list(folder, ResultRequest.Listing.SEALED))
                            : ResultCodec.decode(
                                    sources.<SealRecord>ask(
                                            node,
                                            result.jobId(),
                                            exchange ->
                                                    exchange.ask(
                                                            ResultRequest.newBuilder()
                                                                    .setSeal(folder),
                                                            SealRecord.parser())));
            return Optional.of(new ResultCommand.Sealed(result.jobId(), part.id(), seal));
        } catch (ResultException failed) {
            if (failed.kind() != ResultException.Kind.GONE) {
                throw failed;
            }
            sources.drop(result, part, origin, String.valueOf(failed.getMessage()));
            return Optional.empty();
        }
    }

    void record(List<ResultCommand.Sealed> sealed) throws IOException {
        if (!sealed.isEmpty()) {
            List<ResultCommand.Sealed> all = List.copyOf(sealed);
            sources.commit(at -> new ResultCommand.SealParts(at, all));
            sealed.clear();
        }
    }

    /// Asks one place for a part, which strikes the place if the part is gone.
    void probe(JobResult result, Part part, Place place) throws IOException {
        ResultFolder folder = sources.add(result, part.withPlaces(List.of(place), "")).getFolder();
        sources.list(folder, ResultRequest.Listing.LIVE);
    }

    void drop(JobResult result, Part part, Place place, String why) throws IOException {
        sources.drop(result, part, place, why);
    }

    /// Gives a sealed part a further place.
    void copy(JobResult result, Part part, Place to) throws IOException {
        ResultFolder folder = sources.add(result, part).getFolder();
        if (to.isStore()) {
            sources.store().write(folder, sources);
        } else {
            sources.ask(
                    sources.node(to),
                    result.jobId(),
                    node -> {
                        node.send(ResultRequest.newBuilder().setStore(folder).build());
                        return node.serve(sources, ResultException.Kind.AWAY);
                    });
        }
        sources.commit(at -> new ResultCommand.AddPlace(at, result.jobId(), part.id(), to));
    }

    /// Deletes a job's result at every place that answers, and then fails if one did not.
    /// [#recordDeletions] must follow.
    public void delete(JobResult result) throws IOException {
        var failures = new ArrayList<IOException>();
        for (Part part : result.parts().distinct().toList()) {
            for (Place place : part.places()) {
                try {
                    delete(result, part, place);
                    deletions.add(
                            new ResultCommand.DropPlace(
                                    0,
                                    result.jobId(),
                                    part.id(),
                                    place,
                                    "it was deleted, as `stoker delete-outputs` asked"));
                } catch (IOException failed) {
                    if (!part.superseded()) {
                        failures.add(
                                new IOException(
                                        "%s: %s"
                                                .formatted(
                                                        results.name(place), failed.getMessage()),
                                        failed));
                    }
                }
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    /// Strikes the places that [#delete(JobResult)] has emptied from their records.
    public void recordDeletions() throws IOException {
        for (List<Command> some :
                deletions.stream().gather(Gatherers.windowFixed(ChangeJobs.MAX_JOBS)).toList()) {
            sources.commit(at -> new ChangeJobs(at, some));
        }
        deletions.clear();
    }

    private void delete(JobResult result, Part part, Place place) throws IOException {
        if (place.isStore()) {
            sources.store().delete(part.seal().digest());
        } else if (!results.hasOldAgent(sources.node(place))) {
            ResultFolder folder = ResultViews.folder(result, part, place);
            sources.ask(
                    sources.node(place),
                    result.jobId(),
                    node -> {
                        node.tell(ResultRequest.newBuilder().setDelete(folder));
                        return folder;
                    });
        }
    }

    @Override
    public void close() {
        sources.close();
    }
}
