package io.stoker.server.api.access;

import io.stoker.model.SecretEvent;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Route;
import java.util.List;

/// `/api/v1/secrets`.
public record SecretRoutes(Asking asking) implements ResourceApi {

    @Override
    public List<Route> routes() {
        return List.of();
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(new EventFamily<>(SecretEvent.class, SecretRoutes::describe));
    }

    private static EventText describe(SecretEvent event) {
        EventText text =
                switch (event) {
                    case SecretEvent.SecretSet e ->
                            EventText.of("%s set the secret %s", e.owner(), e.name()).by(e.owner());
                    case SecretEvent.SecretDeleted e ->
                            EventText.of(
                                            "secret %s of %s was deleted by %s",
                                            e.name(), e.owner(), e.by())
                                    .by(e.by());
                };
        return text.about("Secret", null, event.name());
    }
}
