package io.stoker.chaos.feature;

import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.model.VersionName;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.generator.Draws;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.Provenance;
import io.stoker.model.result.Version;
import java.util.List;

/// One round of what owners and the leader do with named results.
record NamedResultSteps(Client client, Draws draws) {
    private static final Part.Seal SEAL = new Part.Seal("5ea1", 1, 1 << 20);

    /// @param last whether all are deleted, so that none keeps a node or a queue's storage
    void run(boolean last) {
        for (JobResult result : List.copyOf(client.state().results().values())) {
            if (!last
                    && draws.happens(0.05)
                    && client.state().jobs().get(result.jobId()) instanceof Job job) {
                Provenance from = Provenance.ofRun(job.id(), job.spec(), result.current().number());
                client.send(at ->
                        new NamedResultCommand.SaveResult(
                                at, new VersionName(result.user(), "model", 0), from));
            }
        }
        for (NamedResult result : List.copyOf(client.state().namedResults().values())) {
            if (last) {
                client.send(at -> new NamedResultCommand.DeleteResult(at, result.nameOf(0)));
            } else {
                result.versions().forEach(one -> change(result, one));
            }
        }
    }

    private void change(NamedResult result, Version version) {
        VersionName name = result.nameOf(version.number());
        List<Node> nodes = List.copyOf(client.state().nodes());
        Place place =
                nodes.isEmpty()
                        ? Place.STORE
                        : new Place(nodes.get(draws.below(nodes.size())).id(), "");
        boolean yes = draws.happens(0.5);
        switch (draws.below(20)) {
            case 0, 1, 2 ->
                    client.send(at ->
                            new NamedResultCommand.AddCopy(
                                    at, name, SEAL, yes ? place : Place.STORE));
            case 3, 4 ->
                    version.places().stream()
                            .findFirst()
                            .ifPresent(one ->
                                    client.send(at ->
                                            new NamedResultCommand.DropCopy(
                                                    at, name, one, Client.BY)));
            case 5, 10 ->
                    client.send(at ->
                            new NamedResultCommand.ReportCopyProblem(at, name, Client.BY, yes));
            case 6, 8, 9 ->
                    client.send(at ->
                            new NamedResultCommand.ShareResult(
                                    at, result.nameOf(0), List.of("u1", "queue:default"), yes));
            case 7 -> client.send(at -> new NamedResultCommand.DeleteResult(at, name));
            default -> {}
        }
    }
}
