package io.stoker.client;

import io.stoker.client.wire.ServerClient;
import org.jspecify.annotations.Nullable;

/// Query parameters, such as the filters of a list.
///
/// @param text URL-encoded, without the `?`
public record Query(String text) {
    public static final Query NONE = new Query("");

    /// {@return this query with one more parameter; unchanged when the value is null}
    public Query with(String name, @Nullable Object value) {
        return value == null ? this : flag(name + "=" + ServerClient.encode(value.toString()));
    }

    /// {@return this query with a parameter that has no value}
    public Query flag(String name) {
        return new Query(text.isEmpty() ? name : text + "&" + name);
    }
}
