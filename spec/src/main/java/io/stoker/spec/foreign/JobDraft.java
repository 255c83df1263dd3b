package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A job file in the making.
final class JobDraft {
    private final Map<String, Json> keys = new LinkedHashMap<>();

    JobDraft put(String key, Json value) {
        keys.put(key, value);
        return this;
    }

    JobDraft put(String key, String text) {
        return put(key, Json.of(text));
    }

    JobDraft put(String key, Optional<String> text) {
        text.ifPresent(value -> put(key, value));
        return this;
    }

    /// Sets a key of a map, such as `limit` of `time`.
    JobDraft putIn(String map, String key, Json value) {
        Map<String, Json> all = new LinkedHashMap<>(keys.getOrDefault(map, Json.NULL).fields());
        all.put(key, value);
        return put(map, new Json.Obj(all));
    }

    JobDraft putTexts(String key, List<String> texts) {
        return put(key, new Json.Arr(texts.stream().map(Json::of).toList()));
    }

    /// Sets a map of texts, unless it would be empty.
    JobDraft putPairs(String key, Map<String, String> pairs) {
        Map<String, Json> all = new LinkedHashMap<>();
        pairs.forEach((name, text) -> all.put(name, Json.of(text)));
        return all.isEmpty() ? this : put(key, new Json.Obj(all));
    }

    /// Sets a count, unless it is the one that holds anyway.
    JobDraft putCount(String key, long count, long usual) {
        return count == usual ? this : put(key, Json.of(count));
    }

    Json build() {
        return new Json.Obj(keys);
    }
}
