package io.stoker.server.api.resource;

import io.stoker.server.http.Route;
import java.util.List;

/// Everything that the HTTP API knows about one kind of resource: its routes with their roles and
/// replies, its events, and its topics on the live stream. `HttpFaces` lists all kinds.
public interface ResourceApi {
    List<Route> routes();

    /// {@return the families of events that this kind describes; each has exactly one owner}
    default List<EventFamily<?>> events() {
        return List.of();
    }

    default List<Topic> topics() {
        return List.of();
    }
}
