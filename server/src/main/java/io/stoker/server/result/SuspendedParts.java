package io.stoker.server.result;

import io.stoker.control.Outcome;
import io.stoker.model.command.Command;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.image.NodeImage;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolStatus;
import io.stoker.model.pool.PoolStatus.Member;
import io.stoker.model.pool.PoolStatusBuilder;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import io.stoker.model.result.Version;
import io.stoker.server.port.Controller;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Resumes the nodes on which pools with `disksSurvive` have left a result that a user asks for.
/// The pool suspends them again when they are idle.
record SuspendedParts(ResultViews results, Controller controller) {
    private static final String RESUMING =
            "pool %s is resuming it, so try again when `stoker nodes` lists it";

    /// {@return what the user can do next, unless no such pool has a missing part}
    Optional<String> resume(long jobId, RunResult run) {
        List<NodeImage> nodes =
                run.missing(results::isUp).stream()
                        .flatMap(part -> holders(part.places()).limit(1))
                        .distinct()
                        .toList();
        String what = "job %d's result".formatted(jobId);
        var answers = new ArrayList<String>();
        nodes.forEach(node -> answer(node, "files of its result", what).ifPresent(answers::add));
        return answers.stream().findFirst();
    }

    /// {@return the same for a named result, of which one copy is enough}
    Optional<String> resume(Version version) {
        if (version.isReadable(results::isUp)) {
            return Optional.empty();
        }
        String what = "job %d's named result".formatted(version.from().jobId());
        return holders(version.places())
                .findFirst()
                .flatMap(node -> answer(node, "a copy of it", what));
    }

    /// @param what is copied, for the pool's event
    private Optional<String> answer(NodeImage node, String holds, String what) {
        return poolOf(node)
                .map(pool ->
                        "node %s is suspended with %s; %s"
                                .formatted(node.spec().name(), holds, resume(pool, node, what)));
    }

    /// {@return the suspended nodes among these places, first those that their pools can resume}
    private Stream<NodeImage> holders(List<Place> places) {
        return places.stream()
                .flatMap(place -> results.views().knownNode(place.nodeId()).stream())
                .filter(node ->
                        poolOf(node).isPresent() && results.views().node(node.id()).isEmpty())
                .sorted(Comparator.comparing(node -> !results.isResumable(node.id())));
    }

    private Optional<Pool> poolOf(NodeImage node) {
        return results.views().pools().stream()
                .filter(pool -> pool.spec().keepsResultsOn(node.spec().name()))
                .findFirst();
    }

    private String resume(Pool pool, NodeImage node, String what) {
        String name = node.spec().name();
        PoolStatus was = pool.status();
        if (was.nodes(PoolStatus.Phase.RESUMING).contains(name)) {
            return RESUMING.formatted(pool.name());
        }
        if (was.members().stream().anyMatch(member -> member.node().equals(name))) {
            return "pool %s is still stopping it, so try again".formatted(pool.name());
        }
        if (node.drained() || !pool.spec().nodeNames().contains(name)) {
            return "an administrator can %sresume it with `%s`"
                    .formatted(node.drained() ? "undrain and " : "", pool.commandToResume(name));
        }
        if (was.resume().retryAt() > controller.now()) {
            return "pool %1$s pauses after a failed resume; see `stoker pool show %1$s`"
                    .formatted(pool.name());
        }
        boolean ordered =
                controller
                        .propose(at -> order(at, pool, name, what))
                        .handle((outcome, _) -> outcome instanceof Outcome.Done)
                        .join();
        return (ordered ? RESUMING : "pool %s is busy, so try again").formatted(pool.name());
    }

    private static Command order(long at, Pool pool, String node, String what) {
        var members = new ArrayList<>(pool.status().members());
        members.add(new Member(node, PoolStatus.Phase.RESUMING, at, PoolStatus.Call.PENDING, 0));
        return new PoolCommand.UpdatePool(
                at,
                pool.name(),
                pool.version(),
                PoolStatusBuilder.builder(pool.status()).members(members).build(),
                "resumes %s for a copy of %s".formatted(node, what));
    }
}
