package io.stoker.server.api.access;

import io.stoker.api.access.ClusterUser;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.User;
import io.stoker.model.command.UserCommand;
import io.stoker.model.event.UserEvent;
import io.stoker.server.access.Identity;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.access.UnixAccounts;
import io.stoker.server.access.UserGroups;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import java.io.IOException;
import java.util.List;

/// `/api/v1/users`.
public record UserRoutes(Asking asking, UserGroups groups) implements ResourceApi {

    private static final String PATH = "/api/v1/users";

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                PATH,
                                "access",
                                "Users, by name; all but cluster operators see only themselves",
                                this::list)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .paged()
                        .lists(ClusterUser.class),
                Route.post(
                                PATH + "/{name}/disable",
                                "access",
                                "Ends a user's sign-ins, shells and scheduled runs; jobs continue",
                                request -> setDisabled(request, true))
                        .needsClusterWide(AccessRole.ADMIN)
                        .replies(ClusterUser.class),
                Route.post(
                                PATH + "/{name}/enable",
                                "access",
                                "Enables a disabled user",
                                request -> setDisabled(request, false))
                        .needsClusterWide(AccessRole.ADMIN)
                        .replies(ClusterUser.class),
                Route.delete(
                                PATH + "/{name}",
                                "access",
                                "Deletes a user's tokens, keys, secrets, services, schedules and memberships",
                                this::delete)
                        .needsClusterWide(AccessRole.ADMIN));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(new EventFamily<>(UserEvent.class, UserRoutes::describe));
    }

    private static EventText describe(UserEvent event) {
        User user = event.user();
        EventText text =
                switch (event) {
                    case UserEvent.UserGroupsChanged _ ->
                            EventText.of("user %s has the groups %s", user.name(), user.groups());
                    case UserEvent.UserDisabled _ ->
                            EventText.of(
                                            "user %s was disabled by %s",
                                            user.name(), user.disabledBy())
                                    .by(user.disabledBy());
                    case UserEvent.UserDeleted _ ->
                            EventText.of(
                                            "user %s was deleted by %s",
                                            user.name(), user.disabledBy())
                                    .by(user.disabledBy());
                    case UserEvent.UserEnabled e ->
                            EventText.of("user %s was enabled by %s", user.name(), e.by())
                                    .by(e.by());
                };
        return text.about("User", null, user.name());
    }

    private Reply list(Request request) {
        Identity who = request.caller();
        var users = new UserList(asking.controller());
        boolean seesAll = who.everywhere() && who.role().includes(AccessRole.OPERATOR);
        List<String> names =
                Listing.search(
                        request, seesAll ? users.names() : List.of(who.user()), name -> name);
        return Listing.of(request.query())
                .page(
                        "UserList",
                        asking.controller().views().index(),
                        names,
                        name -> {
                            groups.refresh(name);
                            return users.shown(name);
                        });
    }

    private Reply setDisabled(Request request, boolean disabled) {
        String name = knownName(request);
        asking.ask(at -> new UserCommand.SetUserDisabled(at, name, disabled, Callers.by(request)));
        return Reply.json(new UserList(asking.controller()).shown(name));
    }

    private Reply delete(Request request) {
        String name = knownName(request);
        if (User.hostOf(request.caller().user()).equals(name)) {
            throw new NotAllowedException(
                    "%s is your own name; ask another administrator to delete it".formatted(name));
        }
        asking.ask(at -> new UserCommand.DeleteUser(at, name, Callers.by(request)));
        return Reply.empty(204);
    }

    private String knownName(Request request) {
        return requireKnown(asking, request.pathValue("name"));
    }

    /// {@return the name}
    ///
    /// @throws ProblemException for one that may be mistyped
    public static String requireKnown(Asking asking, String name) {
        if (!asking.controller().views().user(name).deleted()
                && !new UserList(asking.controller()).names().contains(name)
                && !hasAccount(name)) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNKNOWN_USER,
                            "user %s is not known here and has no Unix account; `stoker users` lists the users"
                                    .formatted(name)));
        }
        return name;
    }

    /// A local user may not have signed in yet. A failed lookup must not prevent disabling one.
    private static boolean hasAccount(String name) {
        if (name.length() > User.MAX_NAME) {
            return false;
        }
        try {
            return !UnixAccounts.groupsOf(name).isEmpty();
        } catch (IOException unknown) {
            return true;
        }
    }
}
