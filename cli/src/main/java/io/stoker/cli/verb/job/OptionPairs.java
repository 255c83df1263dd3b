package io.stoker.cli.verb.job;

import io.stoker.cli.core.CliFailure;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads repeated options of the form `NAME=VALUE`.
final class OptionPairs {
    private OptionPairs() {}

    static Optional<Json> of(List<String> words, String option, Map<String, String> inherited) {
        Map<String, Json> pairs = new LinkedHashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            String key = equals < 0 ? word : word.substring(0, equals);
            if (equals < 0 && !inherited.containsKey(word) || key.isEmpty()) {
                String hint = equals < 0 ? Suggestions.hint(word, inherited.keySet()) : "";
                throw CliFailure.usage(
                        "%s: expected NAME=VALUE, found %s%s".formatted(option, word, hint));
            }
            String value =
                    equals < 0 ? inherited.getOrDefault(word, "") : word.substring(equals + 1);
            pairs.put(key, Json.of(value));
        }
        return pairs.isEmpty() ? Optional.empty() : Optional.of(new Json.Obj(pairs));
    }

    /// {@return the value of the job key `inputs`}
    static Optional<Json> inputs(List<String> words) {
        return words.equals(List.of("none"))
                ? Optional.of(Json.of("none"))
                : of(words, "--inputs", Map.of());
    }
}
