package io.stoker.client;

import java.util.Map;
import java.util.function.Consumer;

/// The resources of one kind. A subclass adds the kind's own operations.
public class Resources<T> {
    private final Endpoint collection;
    private final Class<T> type;

    Resources(Endpoint collection, Class<T> type) {
        this.collection = collection;
        this.type = type;
    }

    /// {@return those that match the filters, at most `max`}
    public final Items<T> list(Query filters, int max) {
        return collection.with(filters).list(type, max);
    }

    /// Hands over the same list page by page, in constant memory.
    public final void pages(Query filters, int max, Consumer<Items<T>> each) {
        collection.with(filters).pages(type, max, Map.of(), (page, _) -> each.accept(page));
    }

    /// {@return the one with this name or id}
    public final Reply<T> get(String name) {
        return collection.at(name).get(type);
    }

    final Endpoint collection() {
        return collection;
    }

    final Reply<T> action(String name, String action, Object body) {
        return collection.at(name).at(action).send("POST", body, type);
    }

    final Reply<T> action(String name, String action) {
        return action(name, action, Map.of());
    }

    final Reply<T> remove(String name) {
        return collection.at(name).delete(type);
    }
}
