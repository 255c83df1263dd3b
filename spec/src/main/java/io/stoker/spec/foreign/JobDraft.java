package io.stoker.spec.foreign;

import io.stoker.spec.document.GpuNames;
import io.stoker.spec.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A job file in the making.
final class JobDraft {
    private final Map<String, Json> keys = new LinkedHashMap<>();
    private long limitSeconds = Long.MAX_VALUE;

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

    /// Sets `time.limit`, unless it is 0 or a shorter one is set.
    JobDraft putLimit(long seconds) {
        boolean shorter = seconds > 0 && seconds < limitSeconds;
        limitSeconds = shorter ? seconds : limitSeconds;
        return shorter ? putIn("time", "limit", Json.of(seconds + "s")) : this;
    }

    /// Sets `gpus` to so many of any of these types, which are spelled as other systems do.
    JobDraft putGpus(List<String> names, Json count) {
        List<String> types =
                names.stream()
                        .map(GpuNames::model)
                        .filter(type -> !type.isEmpty())
                        .distinct()
                        .toList();
        long memoryMib = names.stream().mapToLong(GpuNames::minMemoryMib).min().orElse(0);
        if (types.size() <= 1 && memoryMib == 0) {
            return put(
                    "gpus",
                    types.isEmpty() ? count : Json.of(types.getFirst() + ":" + count.text()));
        }
        List<Json> all = types.stream().map(Json::of).toList();
        putIn("gpus", "type", all.size() == 1 ? all.getFirst() : new Json.Arr(all));
        putIn("gpus", "count", count);
        return memoryMib == 0 ? this : putIn("gpus", "memory", Json.of(memoryMib + "MiB"));
    }

    /// Sets a duration in a map, unless it is 0.
    void putSeconds(String map, String key, long seconds) {
        if (seconds > 0) {
            putIn(map, key, Json.of(seconds + "s"));
        }
    }

    /// Sets a key of `retries`, beside the number that it has.
    void putInRetries(String key, Json value) {
        if (keys.get("retries") instanceof Json.Num max) {
            putIn("retries", "max", max);
        }
        putIn("retries", key, value);
    }

    /// Sets the exit codes after which the job restarts without using a retry, if there are any.
    void putRequeueCodes(List<Json> codes) {
        if (!codes.isEmpty()) {
            putInRetries("exitCodes", new JobDraft().put("requeue", new Json.Arr(codes)).build());
        }
    }

    Json get(String key) {
        return keys.getOrDefault(key, Json.NULL);
    }

    boolean has(String key) {
        return keys.containsKey(key);
    }

    Json build() {
        return new Json.Obj(keys);
    }
}
