package io.stoker.client;

import io.stoker.spec.json.Json;
import java.util.List;

/// A list from the server, all pages in one.
///
/// @param json what the server sent, as if it had been one page
public record Items<T>(List<T> values, Json json) {
    /// {@return the `items` of a JSON object}
    public static <T> Items<T> of(Json json, Class<T> type) {
        return new Items<>(
                json.at("items").items().stream().map(item -> RecordJson.read(item, type)).toList(),
                json);
    }

    /// {@return how many items match, also beyond the limit of the request}
    public long total() {
        return Math.max(json.at("metadata.total").whole(), values.size());
    }
}
