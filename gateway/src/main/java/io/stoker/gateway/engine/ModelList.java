package io.stoker.gateway.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// An engine's answer to `GET /v1/models`.
///
/// @param bases the names that are no adapters, in the engine's order
/// @param single whether all of those name one model
/// @param prefix what SGLang needs before an adapter's name; empty for other engines
/// @param lengths `max_model_len` of the names that have one
record ModelList(
        Set<String> names,
        List<String> bases,
        boolean single,
        String prefix,
        Map<String, Long> lengths) {
    static final ModelList NONE = new ModelList(Set.of(), List.of(), false, "", Map.of());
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
        Map<String, Long> lengths = new HashMap<>();
        String prefix = "";
        for (JsonNode model : models) {
            String id = model.path("id").asText("");
            if (names.size() >= MAX_NAMES || !NAME.matcher(id).matches() || !names.add(id)) {
                continue;
            }
            if (model.path("max_model_len").isIntegralNumber()) {
                lengths.put(id, model.path("max_model_len").asLong());
            }
            if (!model.hasNonNull("parent")) {
                bases.add(id);
                roots.add(model.path("root").asText(id));
                // SGLang splits a name at its first colon.
                prefix =
                        model.path("owned_by").asText().equals("sglang")
                                ? id.replace(':', '_') + ":"
                                : prefix;
            }
        }
        for (String name : List.copyOf(names)) {
            if (!bases.contains(name) && !name.startsWith(prefix)) {
                names.add(prefix + name);
            }
        }
        return new ModelList(names, bases, roots.size() == 1, prefix, lengths);
    }

    boolean hasAdapter(String name) {
        return names.contains(name) && !bases.contains(name);
    }

    /// {@return the context length of a name, or else of the only base model; 0 if unknown}
    long length(String name) {
        return lengths.getOrDefault(name, single ? lengths.getOrDefault(bases.getFirst(), 0L) : 0);
    }
}
