package io.stoker.server.api.cluster;

import io.stoker.api.cluster.Cluster;
import io.stoker.model.access.AccessRole;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.text.HostList;
import io.stoker.server.access.Identity;
import io.stoker.server.http.Json;
import io.stoker.server.view.Views;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The maintenance that affects one user.
final class ComingMaintenance {

    private static final long AHEAD_MILLIS = 7 * 86_400_000L;
    private static final int MAX_SHOWN = 10;

    private ComingMaintenance() {}

    /// {@return the windows on nodes of the caller's queues, the earliest first} Operators look
    /// after all queues that they see.
    static List<Cluster.Maintenance> of(Views views, Identity who, long now) {
        List<ReservationImage> windows =
                views.reservations().stream()
                        .filter(one ->
                                one.spec().maintenance() && one.startAt() < now + AHEAD_MILLIS)
                        .sorted(Comparator.comparingLong(ReservationImage::startAt))
                        .toList();
        if (windows.isEmpty()) {
            return List.of();
        }
        List<Predicate<NodeSpec>> usable =
                views.queues().stream()
                        .map(queue -> views.admission(queue.name()))
                        .filter(rules ->
                                who.role().includes(AccessRole.OPERATOR)
                                        || rules.members().isEmpty()
                                        || rules.hasMember(who.user(), views::user))
                        .map(QueueAdmission::nodes)
                        .distinct()
                        .map(NodeSelector::matcher)
                        .toList();
        return windows.stream()
                .flatMap(one -> shown(views, one, usable).stream())
                .limit(MAX_SHOWN)
                .toList();
    }

    private static Optional<Cluster.Maintenance> shown(
            Views views, ReservationImage window, List<Predicate<NodeSpec>> usable) {
        List<String> nodes =
                window.nodes().stream()
                        .flatMap(id -> views.knownNode(id).stream())
                        .map(node -> node.spec())
                        .filter(node -> usable.stream().anyMatch(queue -> queue.test(node)))
                        .map(NodeSpec::name)
                        .toList();
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Cluster.Maintenance(
                                window.spec().name(),
                                Json.time(window.startAt()),
                                Json.time(window.endAt() == Long.MAX_VALUE ? 0 : window.endAt()),
                                HostList.of(nodes),
                                window.spec().note()));
    }
}
