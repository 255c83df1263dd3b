package io.stoker.gateway.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// An engine's answer to `GET /v1/models`.
///
/// @param bases the names that are no adapters, in the engine's order
/// @param single whether all of those name one model
record ModelList(Set<String> names, List<String> bases, boolean single) {
    static final ModelList NONE = new ModelList(Set.of(), List.of(), false);
    static final int MAX_BYTES = 1 << 20;
    static final int MAX_NAMES = 1_000;

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Pattern NAME = Pattern.compile("\\P{Cc}{1,256}");

    /// {@return empty for another kind of answer}
    static Optional<ModelList> parse(Buffer body) {
        try {
            return Optional.of(MAPPER.readTree(body.getBytes()).path("data"))
                    .filter(JsonNode::isArray)
                    .map(ModelList::of);
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    /// vLLM and SGLang give an adapter a `parent`, and all names of one model the same `root`.
    private static ModelList of(JsonNode models) {
        Set<String> names = new HashSet<>();
        Set<String> roots = new HashSet<>();
        List<String> bases = new ArrayList<>();
        for (JsonNode model : models) {
            String id = model.path("id").asText("");
            if (names.size() < MAX_NAMES
                    && NAME.matcher(id).matches()
                    && names.add(id)
                    && !model.hasNonNull("parent")) {
                bases.add(id);
                roots.add(model.path("root").asText(id));
            }
        }
        return new ModelList(names, bases, roots.size() == 1);
    }
}
