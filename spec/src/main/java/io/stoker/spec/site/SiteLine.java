package io.stoker.spec.site;

import io.stoker.spec.sbatch.SlurmTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// One line of `Key=value` pairs. It remembers which of them were used.
final class SiteLine {

    private static final class Pair {
        private final String origin;
        private final String key;
        private final String value;
        private boolean used;
        private String note = "";

        Pair(String origin, String key, String value) {
            this.origin = origin;
            this.key = key;
            this.value = value;
        }
    }

    private final String origin;
    private final List<Pair> own = new ArrayList<>();
    private final Map<String, Pair> pairs = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /// @param origin such as `slurm.conf:12`
    SiteLine(String origin) {
        this.origin = origin;
    }

    void add(String key, String value) {
        own.add(new Pair(origin, key, value));
        pairs.put(key, own.getLast());
    }

    /// {@return whether its first key is this one}
    boolean is(String key) {
        return !own.isEmpty() && own.getFirst().key.equalsIgnoreCase(key);
    }

    /// Takes the values that it lacks from a line of defaults.
    SiteLine below(SiteLine defaults) {
        defaults.pairs.forEach(pairs::putIfAbsent);
        return this;
    }

    /// Takes all values of a later line.
    void merge(SiteLine later) {
        pairs.putAll(later.pairs);
    }

    private Optional<Pair> pair(String... keys) {
        return Stream.of(keys).flatMap(key -> Stream.ofNullable(pairs.get(key))).findFirst();
    }

    /// {@return the value of the first of these keys that it has, which now counts as used}
    Optional<String> take(String... keys) {
        pair(keys).ifPresent(pair -> pair.used = true);
        return pair(keys).map(pair -> pair.value).filter(value -> !value.isEmpty());
    }

    /// {@return the same as a number; empty for no limit}
    Optional<Long> number(String... keys) {
        Optional<String> text =
                take(keys).filter(value -> !value.matches("(?i)unlimited|infinite|-1"));
        if (text.filter(value -> !value.matches("\\d{1,12}")).isPresent()) {
            throw wrong("a whole number", keys);
        }
        return text.map(Long::valueOf);
    }

    /// {@return the same for a time, in whole minutes; empty for no limit}
    Optional<Long> minutes(String... keys) {
        return take(keys)
                .filter(value -> !value.matches("(?i)none|-1"))
                .map(value ->
                        SlurmTimes.limitSeconds(value)
                                        .orElseThrow(() ->
                                                wrong("a time such as 90 or 2-00:00:00", keys))
                                / 60)
                .filter(minutes -> minutes > 0);
    }

    /// Says how the result differs from a value.
    void note(String note, String... keys) {
        pair(keys).ifPresent(pair -> pair.note = note);
    }

    IllegalArgumentException wrong(String expected, String... keys) {
        return new IllegalArgumentException(
                pair(keys)
                        .map(pair ->
                                "%s: %s: expected %s, found '%.60s'"
                                        .formatted(pair.origin, pair.key, expected, pair.value))
                        .orElse("%s: expected %s".formatted(origin, expected)));
    }

    /// {@return a line for each value that was left out, or that the result only comes near}
    Stream<String> report() {
        return own.stream()
                .filter(pair -> !pair.used && !pair.value.isEmpty() || !pair.note.isEmpty())
                .map(pair ->
                        "%s: %s=%s: %s"
                                .formatted(
                                        origin,
                                        pair.key,
                                        pair.value,
                                        pair.note.isEmpty() ? Remedies.of(pair.key) : pair.note));
    }
}
