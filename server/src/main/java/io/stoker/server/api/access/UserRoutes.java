package io.stoker.server.api.access;

import io.stoker.model.User;
import io.stoker.model.UserEvent;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Route;
import java.util.List;

/// `/api/v1/users`.
public record UserRoutes(Asking asking) implements ResourceApi {

    @Override
    public List<Route> routes() {
        return List.of();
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
                    case UserEvent.UserEnabled e ->
                            EventText.of("user %s was enabled by %s", user.name(), e.by())
                                    .by(e.by());
                };
        return text.about("User", null, user.name());
    }
}
