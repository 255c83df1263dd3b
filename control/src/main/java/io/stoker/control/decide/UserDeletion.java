package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.User;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.UserCommand;
import io.stoker.model.event.AccessEvent;
import io.stoker.model.event.Event;
import io.stoker.model.event.SecretEvent;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.event.UserEvent;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.reservation.ReservationSpec;
import io.stoker.model.reservation.ReservationSpecBuilder;
import io.stoker.model.result.NamedResult;
import io.stoker.model.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Deletes a user in one step, or nothing. The link to an issuer's person stays, so that another
/// person of that name cannot read the ended jobs.
record UserDeletion(ClusterState state, UserCommand.DeleteUser command) {

    Decision decide() {
        Optional<String> obstacle = unfinishedJobs().or(this::soleMembership).or(this::namedResult);
        if (obstacle.isPresent()) {
            return Decision.refused(new Rejection.UpdateRefused(obstacle.get()));
        }
        String by = command.by();
        List<Event> events = new ArrayList<>();
        state.schedules().values().stream()
                .filter(one -> owns(one.spec().job().user()))
                .forEach(one -> events.add(new Event.ScheduleDeleted(one.spec().name(), by)));
        state.services().values().stream()
                .filter(one -> owns(one.owner()))
                .forEach(one -> events.add(new ServiceEvent.ServiceDeleted(one, by)));
        state.secrets().values().stream()
                .filter(one -> owns(one.owner()))
                .forEach(one ->
                        events.add(new SecretEvent.SecretDeleted(one.owner(), one.name(), by)));
        state.tokens().values().stream()
                .filter(one ->
                        owns(one.user())
                                || state.tokens().get(one.madeBy()) instanceof AccessToken maker
                                        && owns(maker.user()))
                .forEach(one -> events.add(new AccessEvent.TokenRevoked(one.id(), one.user(), by)));
        state.queues().values().stream()
                .filter(queue -> namesUser(queue.admission().members()))
                .map(this::leave)
                .forEach(events::add);
        state.reservations().values().stream()
                .filter(one -> namesUser(one.spec().users()))
                .map(this::leave)
                .forEach(events::add);
        state.users().values().stream()
                .filter(guest -> owns(guest.name()) && !guest.name().equals(command.name()))
                .forEach(guest -> events.add(deleted(guest.name())));
        NamedResultDecisions.unshared(state, one -> !one.startsWith(NamedResult.QUEUE) && owns(one))
                .forEach(events::add);
        events.add(deleted(command.name()));
        return Decision.done(events, 0);
    }

    private Event deleted(String name) {
        return new UserEvent.UserDeleted(new User(name, List.of(), List.of(), command.by(), true));
    }

    private boolean owns(String user) {
        return user.equals(command.name()) || User.hostOf(user).equals(command.name());
    }

    private boolean namesUser(List<String> names) {
        return names.stream().map(QueueAdmission::userOf).anyMatch(this::owns);
    }

    private List<String> others(List<String> names) {
        return names.stream().filter(name -> !owns(QueueAdmission.userOf(name))).toList();
    }

    private Optional<String> unfinishedJobs() {
        List<String> users = new ArrayList<>();
        state.jobs()
                .forEach(job -> {
                    if (!job.state().terminal() && owns(job.spec().user())) {
                        users.add(job.spec().user());
                    }
                });
        return users.stream()
                .findFirst()
                .map(user ->
                        "%s has %s left; wait, or run `stoker user disable %s` and `stoker cancel --user %1$s`"
                                .formatted(
                                        user,
                                        Plural.of(
                                                users.stream().filter(user::equals).count(), "job"),
                                        command.name()));
    }

    /// Colleagues may rely on it, and the next user of that name must not get it.
    private Optional<String> namedResult() {
        return state.namedResults().values().stream()
                .filter(one -> owns(one.owner()) && !one.shown().isEmpty())
                .findFirst()
                .map(one ->
                        "%s has the result %s; run `stoker result delete %2$s`"
                                .formatted(one.owner(), one.subject().id()));
    }

    /// A queue without members is open to everybody.
    private Optional<String> soleMembership() {
        return state.queues().values().stream()
                .filter(queue ->
                        namesUser(queue.admission().members())
                                && others(queue.admission().members()).isEmpty())
                .findFirst()
                .map(queue ->
                        "%s is the only member of the queue %s; delete it, or run `stoker queue set %2$s --members NAME`"
                                .formatted(command.name(), queue.name()));
    }

    private Event leave(QueueSpec queue) {
        QueueAdmission rules = queue.admission();
        QueueSpec changed =
                queue.toBuilder().admission(rules.withMembers(others(rules.members()))).build();
        return new Event.QueueChanged(changed, Optional.of(queue), command.by());
    }

    private Event leave(ReservationImage now) {
        ReservationSpec spec = now.spec();
        List<String> users = others(spec.users());
        if (users.isEmpty() && spec.queues().isEmpty() && !spec.maintenance()) {
            return new Event.ReservationEnded(spec.name(), command.by());
        }
        var changed = ReservationSpecBuilder.builder(spec).users(users).build();
        return new Event.ReservationChanged(
                new ReservationImage(changed, now.startAt(), now.open(), now.nodes()),
                command.by());
    }
}
