package io.stoker.client;

import io.stoker.client.wire.ServerClient;
import io.stoker.spec.json.Json;

/// A successful reply.
///
/// @param json what the server sent, with the fields that `value` does not know
/// @param status the HTTP status
/// @param replayed whether an earlier request with the same idempotency key had made the change
public record Reply<T>(T value, Json json, int status, boolean replayed) {
    static <T> Reply<T> of(ServerClient.Reply reply, Class<T> type) {
        return new Reply<>(
                RecordJson.read(reply.body(), type),
                reply.body(),
                reply.status(),
                reply.replayed());
    }
}
