package io.stoker.server.access;

import io.stoker.control.Outcome;
import io.stoker.model.access.User;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.CarriedJobs;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.UserCommand;
import io.stoker.model.edge.Periodic;
import io.stoker.model.queue.QueueSpec;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies users' groups into the state, where admission reads them. Safe for any thread.
public final class UserGroups {

    private static final Logger LOG = LoggerFactory.getLogger(UserGroups.class);
    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long OWNERS_MILLIS = 60_000;
    private static final long TIMEOUT_SECONDS = 10;
    private static final int MAX_GROUP_NAME = 127;

    private final Controller controller;
    private final Map<String, Long> lookedUpNanos = new ConcurrentHashMap<>();

    /// @param controller the whole one, not a guarded one
    public UserGroups(Controller controller) {
        this.controller = controller;
    }

    /// Keeps the groups of the users of schedules and services current, until it is interrupted.
    public void watchOwners() {
        watchOwners(OWNERS_MILLIS);
    }

    void watchOwners(long periodMillis) {
        Periodic refresh = new Periodic(() -> owners().forEach(this::refresh));
        try {
            while (true) {
                Thread.sleep(periodMillis);
                refresh.run();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /// Reads the Unix groups of the users whom a command concerns.
    void refreshFor(Command command) {
        switch (command) {
            case ChangeJobs c -> c.parts().forEach(this::refreshFor);
            case ApplySettings c -> c.parts().forEach(this::refreshFor);
            case ChangeSettings c
                    when c.values()
                            .getOrDefault("admission.members", "")
                            .lines()
                            .anyMatch(member -> member.startsWith("@")) -> {
                // The group may be new, and no run of a member's schedule may be refused.
                lookedUpNanos.clear();
                owners().forEach(this::lookUp);
            }
            case Command.AmendJob c ->
                    controller
                            .views()
                            .job(c.update().jobId())
                            .ifPresent(job -> refresh(job.spec().user()));
            case Command.UpdateJob c when c.queue().isPresent() ->
                    controller.views().job(c.jobId()).ifPresent(job -> refresh(job.spec().user()));
            default -> CarriedJobs.of(command).forEach(job -> refresh(job.user()));
        }
    }

    /// Reads a user's Unix groups, if any queue names a group.
    public void refresh(String user) {
        if (groupsOfQueues().findAny().isPresent()) {
            lookUp(user);
        }
    }

    private void lookUp(String name) {
        String user = User.hostOf(name);
        long now = System.nanoTime();
        if (user.isEmpty()
                || !mayWrite()
                || lookedUpNanos.get(user) instanceof Long at && now - at < CACHE_NANOS) {
            return;
        }
        try {
            if (!store(user, false, UnixAccounts.groupsOf(user))) {
                return;
            }
        } catch (IOException failed) {
            LOG.warn("{} keeps the last known Unix groups: {}", user, failed.getMessage());
        }
        lookedUpNanos.values().removeIf(at -> now - at >= CACHE_NANOS);
        lookedUpNanos.put(user, System.nanoTime());
    }

    /// Writes groups that have changed. Of too many, those that queues name are kept.
    ///
    /// @return false if this controller does not lead; the leader then identifies the caller again
    /// @throws NotAllowedException if the write fails, since admission would read the old groups
    boolean store(String user, boolean ofIssuer, List<String> groups) {
        Set<String> named = groupsOfQueues().collect(Collectors.toSet());
        List<String> kept =
                groups.stream()
                        .filter(group -> group.length() <= MAX_GROUP_NAME)
                        .distinct()
                        .sorted(Comparator.comparing(group -> !named.contains(group)))
                        .limit(User.MAX_GROUPS)
                        .sorted()
                        .toList();
        User known = controller.views().user(user);
        if (known.withGroups(ofIssuer, kept).equals(known)) {
            return true;
        }
        try {
            return mayWrite()
                    && !(controller
                                    .propose(at ->
                                            new UserCommand.SetUserGroups(at, user, ofIssuer, kept))
                                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                    .join()
                            instanceof Outcome.NotLeader);
        } catch (CompletionException failed) {
            LOG.warn(
                    "the groups of {} were not stored: {}",
                    user,
                    String.valueOf(failed.getCause()));
            throw new NotAllowedException(
                    "the groups of %s have changed and could not be stored; try again"
                            .formatted(user));
        }
    }

    /// A follower passes every change to the leader, which identifies the caller again.
    private boolean mayWrite() {
        return controller.views().ready();
    }

    private Stream<String> groupsOfQueues() {
        return controller.views().queues().stream()
                .map(QueueSpec::admission)
                .filter(rules -> !rules.members().isEmpty())
                .flatMap(rules -> rules.groups().stream());
    }

    private Stream<String> owners() {
        Views views = controller.views();
        return Stream.concat(
                        views.schedules().stream().map(one -> one.spec().job().user()),
                        views.services().stream().map(one -> one.spec().template().job().user()))
                .distinct();
    }
}
