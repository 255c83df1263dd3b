package io.stoker.spec.sbatch;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The value of `--export`, for `sbatch` and `srun`: `ALL`, `NONE` or `NIL` in any case, names, and
/// `NAME=VALUE`, with commas between. A value in quotes may hold commas.
///
/// @param all whether it lets the whole environment through
/// @param named the variables that it names, with their values
public record ExportList(boolean all, SortedMap<String, String> named) {
    private static final Pattern ITEM =
            Pattern.compile("([^,=]+)(?:=(?:\"([^\"]*)\"(?=,|$)|'([^']*)'(?=,|$)|([^,]*)))?");

    /// {@return what a value asks for}
    ///
    /// @param environment where names without a value are looked up
    public static ExportList of(String export, Map<String, String> environment) {
        boolean all = false;
        SortedMap<String, String> named = new TreeMap<>();
        Matcher item = ITEM.matcher(export);
        while (item.find()) {
            String name = item.group(1).strip();
            Optional<String> value =
                    Stream.of(item.group(2), item.group(3), item.group(4))
                            .filter(Objects::nonNull)
                            .findFirst();
            if (value.isEmpty() && name.matches("(?i)ALL|NONE|NIL")) {
                all |= name.equalsIgnoreCase("ALL");
            } else {
                value.or(() -> Optional.ofNullable(environment.get(name)))
                        .ifPresent(text -> named.put(name, text));
            }
        }
        return new ExportList(all, named);
    }
}
