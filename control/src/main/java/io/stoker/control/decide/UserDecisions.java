package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.User;
import io.stoker.model.access.UserSecret;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.SecretCommand;
import io.stoker.model.command.UserCommand;
import io.stoker.model.event.Event;
import io.stoker.model.event.SecretEvent;
import io.stoker.model.event.UserEvent;
import java.util.List;
import java.util.stream.Stream;

/// Decisions about users and their secrets.
final class UserDecisions {

    private UserDecisions() {}

    static Decision decide(ClusterState state, UserCommand command) {
        User user = state.users().named(command.name());
        return switch (command) {
            case UserCommand.SetUserGroups c -> setGroups(state, user, c);
            case UserCommand.DeleteUser c ->
                    isLastAdministrator(state, c)
                            ? lastAdministrator(c)
                            : new UserDeletion(state, c).decide();
            case UserCommand.SetUserDisabled c when c.disabled() == user.disabled() ->
                    Decision.done(List.of(), 0);
            case UserCommand.SetUserDisabled c ->
                    c.disabled()
                            ? disable(state, user, c)
                            : Decision.done(
                                    new UserEvent.UserEnabled(user.withDisabledBy(""), c.by()));
        };
    }

    static Decision decide(ClusterState state, SecretCommand command) {
        return switch (command) {
            case SecretCommand.PutSecret c -> put(state, c.secret());
            case SecretCommand.DeleteSecret c ->
                    state.secrets().containsKey(UserSecret.id(c.owner(), c.name()))
                            ? Decision.done(
                                    new SecretEvent.SecretDeleted(c.owner(), c.name(), c.by()))
                            : Decision.nothing(
                                    "%s has no secret %s".formatted(c.owner(), c.name()));
        };
    }

    private static Decision setGroups(ClusterState state, User user, UserCommand.SetUserGroups c) {
        User changed = user.withGroups(c.ofIssuer(), c.groups());
        if (changed.equals(user)) {
            return Decision.nothing("%s has these groups".formatted(user.name()));
        }
        return state.users().size() >= User.MAX_USERS && !state.users().containsKey(user.name())
                ? Decision.refused(
                        new Rejection.UpdateRefused(
                                "the cluster stores the groups of at most %d users"
                                        .formatted(User.MAX_USERS)))
                : Decision.done(new UserEvent.UserGroupsChanged(changed));
    }

    private static Decision disable(ClusterState state, User user, UserCommand.SetUserDisabled c) {
        return isLastAdministrator(state, c)
                ? lastAdministrator(c)
                : Decision.done(new UserEvent.UserDisabled(user.withDisabledBy(c.by())));
    }

    private static boolean isLastAdministrator(ClusterState state, UserCommand c) {
        List<String> administrators =
                state.tokens().values().stream()
                        .filter(token -> token.administersCluster(c.at()))
                        .map(AccessToken::user)
                        .filter(name -> !state.users().isDisabled(name))
                        .toList();
        return !administrators.isEmpty()
                && administrators.stream()
                        .allMatch(name ->
                                name.equals(c.name()) || User.hostOf(name).equals(c.name()));
    }

    private static Decision lastAdministrator(UserCommand c) {
        return Decision.refused(
                new Rejection.UpdateRefused(
                        "%s is the last administrator; first create another with `stoker token create NAME --role admin`"
                                .formatted(c.name())));
    }

    private static Decision put(ClusterState state, UserSecret secret) {
        String host = User.hostOf(secret.owner());
        int count = 1;
        long ownChars = secret.sealed().length();
        long allChars = ownChars;
        for (UserSecret other : state.secrets().values()) {
            if (!other.subject().equals(secret.subject())) {
                allChars += other.sealed().length();
                if (User.hostOf(other.owner()).equals(host)) {
                    count++;
                    ownChars += other.sealed().length();
                }
            }
        }
        if (count > UserSecret.MAX_PER_USER || ownChars > UserSecret.MAX_CHARS_PER_USER) {
            return Decision.refused(
                    new Rejection.ShareExceeded(
                            "secrets: expected at most %d of one user, with %d KiB when encrypted, found %d with %d KiB; delete one with `stoker secret delete`"
                                    .formatted(
                                            UserSecret.MAX_PER_USER,
                                            UserSecret.MAX_CHARS_PER_USER >> 10,
                                            count,
                                            Math.ceilDiv(ownChars, 1_024))));
        }
        return allChars > UserSecret.MAX_CHARS
                ? Decision.refused(
                        new Rejection.UpdateRefused(
                                "the cluster holds the maximum of %d MiB of secrets; delete some"
                                        .formatted(UserSecret.MAX_CHARS >> 20)))
                : Decision.done(
                        Stream.<Event>concat(
                                        Stream.of(new SecretEvent.SecretSet(secret)),
                                        MissingSecrets.releases(state, secret).stream())
                                .toList(),
                        0);
    }
}
