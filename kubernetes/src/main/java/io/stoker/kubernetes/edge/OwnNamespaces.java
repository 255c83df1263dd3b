package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.edge.log.PodLogs;
import io.stoker.kubernetes.object.OwnJobs;
import io.stoker.model.access.SigningKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Finds the namespace of a pod that Stoker made, on any controller and whatever its queue's
/// template says now.
final class OwnNamespaces {
    private static final int MAX_REMEMBERED = 10_000;
    private static final String LOG_QUERY =
            "/log?container=" + PodManifest.CONTAINER + "&timestamps=true";

    private final ApiServer api;
    private final String usual;
    private final Supplier<Optional<SigningKey>> key;
    private final Map<String, String> found = new ConcurrentHashMap<>();

    /// @param key empty while all pods are in the usual namespace
    OwnNamespaces(ApiServer api, String usual, Supplier<Optional<SigningKey>> key) {
        this.api = api;
        this.usual = usual;
        this.key = key;
    }

    CompletableFuture<ApiServer.Response> log(String name, PodLogs<?> reader) {
        return of(name).thenCompose(namespace ->
                api.read(Requests.path(namespace, name) + LOG_QUERY, reader::read));
    }

    private CompletableFuture<String> of(String name) {
        Optional<SigningKey> signing = key.get();
        if (signing.isEmpty() || found.containsKey(name)) {
            return CompletableFuture.completedFuture(found.getOrDefault(name, usual));
        }
        return api.send(
                        "GET",
                        "/api/v1/pods?resourceVersion=0&fieldSelector=metadata.name%3D" + name,
                        null)
                .thenApply(response ->
                        response.status() == 200 ? signed(response, signing.get(), name) : usual);
    }

    private String signed(ApiServer.Response list, SigningKey signing, String name) {
        try {
            for (JsonNode pod : list.json().path("items")) {
                String namespace = pod.at("/metadata/namespace").asText();
                if (pod.at("/metadata/labels")
                        .path(OwnJobs.SIGNATURE)
                        .asText()
                        .equals(OwnJobs.signature(signing, namespace, name))) {
                    if (found.size() >= MAX_REMEMBERED) {
                        found.clear();
                    }
                    found.put(name, namespace);
                    return namespace;
                }
            }
            return usual;
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}
