package io.stoker.client;

import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.Trees;
import io.stoker.spec.json.JsonWriter;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// One URL of the API.
record Endpoint(ServerClient server, String path) {
    private static final String JSON = "application/json";

    Endpoint at(String segment) {
        // An unset shell variable would otherwise address the whole collection.
        if (segment.isEmpty()) {
            throw new ClientException(
                    ClientException.Kind.INVALID, "expected a name or id, found an empty one");
        }
        return new Endpoint(server, path + "/" + ServerClient.encode(segment));
    }

    Endpoint with(Query query) {
        return query.text().isEmpty() ? this : new Endpoint(server, path + "?" + query.text());
    }

    <T> Reply<T> get(Class<T> type) {
        return Reply.of(server.call("GET", path, JSON, ""), type);
    }

    <T> Reply<T> await(Class<T> type, String goal, long millis) {
        return Reply.of(server.await(path, goal, millis), type);
    }

    /// {@return one page of a list}
    <T> Items<T> page(Class<T> type) {
        return Items.of(server.get(path), type);
    }

    /// {@return the pages of a list, up to `max` items}
    <T> Items<T> list(Class<T> type, int max) {
        return Items.of(server.list(path, max).whole(), type);
    }

    <T> void pages(
            Class<T> type,
            int max,
            Map<String, String> headers,
            BiConsumer<Items<T>, List<byte[]>> each) {
        server.pages(path, max, headers, (page, csv) -> each.accept(Items.of(page, type), csv));
    }

    <T> Reply<T> send(String method, Object body, Class<T> type) {
        try {
            return Reply.of(
                    server.call(method, path, JSON, JsonWriter.line(RecordJson.write(body))), type);
        } catch (ClientException refused) {
            throw refused.withoutPositions();
        }
    }

    /// Sends a file as it was written, so that a refusal names its lines.
    <T> Reply<T> post(String file, Class<T> type) {
        return Reply.of(
                server.call(
                        "POST",
                        path,
                        Trees.formatOf(file) == Format.JSON ? JSON : "application/yaml",
                        file),
                type);
    }

    <T> Reply<T> delete(Class<T> type) {
        return Reply.of(server.call("DELETE", path, JSON, ""), type);
    }

    void delete() {
        server.call("DELETE", path, JSON, "");
    }
}
