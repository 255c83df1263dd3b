package io.stoker.spec.site;

import io.stoker.spec.sbatch.SlurmTimes;
import io.stoker.spec.site.Finding.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One line of `Key=value` pairs. It remembers which of them were used.
final class SiteLine {

    private static final class Pair {
        private final String origin;
        private final String key;
        private final String value;
        private boolean used;
        private final List<Finding> notes = new ArrayList<>();

        /// The default or earlier value that this one replaces.
        private @Nullable Pair replaced;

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
        defaults.pairs.forEach((key, pair) -> pairs.merge(key, pair, SiteLine::replacing));
        return this;
    }

    /// Takes all values of a later line.
    void merge(SiteLine later) {
        later.pairs.forEach(
                (key, pair) -> pairs.merge(key, pair, (old, next) -> replacing(next, old)));
    }

    private static Pair replacing(Pair next, Pair old) {
        next.replaced = old;
        return next;
    }

    Optional<String> peek(String key) {
        return pair(key).map(pair -> pair.value).filter(value -> !value.isEmpty());
    }

    /// Counts all its own keys that match as used.
    void takeAll(String keys) {
        own.stream()
                .filter(pair -> pair.key.matches("(?i)" + keys))
                .forEach(pair -> pair.used = true);
    }

    /// {@return a switch, in any of Slurm's spellings}
    boolean isOn(String key) {
        return take(key).orElse("").matches("(?i)yes|up|true|1");
    }

    /// {@return the parts of a value in lower case; none for `ALL`}
    List<String> words(String key) {
        return names(key).stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
    }

    /// {@return the same as they are written}
    List<String> names(String key) {
        return take(key)
                .filter(text -> !text.equalsIgnoreCase("ALL"))
                .map(text -> List.of(text.split("\\s*,\\s*")))
                .orElse(List.of());
    }

    /// Its own value goes before a default under another spelling.
    private Optional<Pair> pair(String... keys) {
        return Stream.of(keys)
                .flatMap(key -> Stream.ofNullable(pairs.get(key)))
                .min(Comparator.comparing(pair -> !own.contains(pair)));
    }

    /// {@return the value of the first of these keys that it has, which now counts as used}
    Optional<String> take(String... keys) {
        for (String key : keys) {
            for (Pair pair = pairs.get(key); pair != null && !pair.used; pair = pair.replaced) {
                pair.used = true;
            }
        }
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
    void note(Kind kind, String note, String... keys) {
        if (take(keys).isPresent()) {
            Pair pair = pair(keys).orElseThrow();
            pair.notes.add(new Finding(kind, pair.origin, pair.key, pair.value, note));
        }
    }

    IllegalArgumentException wrong(String expected, String... keys) {
        return new IllegalArgumentException(
                pair(keys)
                        .map(pair ->
                                "%s: %s: expected %s, found '%.60s'"
                                        .formatted(pair.origin, pair.key, expected, pair.value))
                        .orElse("%s: expected %s".formatted(origin, expected)));
    }

    /// {@return each value that was left out, or that the result only comes near}
    Stream<Finding> report() {
        return own.stream()
                .flatMap(pair ->
                        pair.used || pair.value.isEmpty()
                                ? Stream.concat(
                                        pair.notes.stream(),
                                        Keywords.unknown(origin, pair.key, pair.value))
                                : Stream.of(Remedies.of(origin, pair.key, pair.value)));
    }
}
