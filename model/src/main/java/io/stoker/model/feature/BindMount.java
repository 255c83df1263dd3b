package io.stoker.model.feature;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A file or folder of the node inside a container: an entry of `mounts` or `nodeMounts`.
public record BindMount(String source, String target, boolean writable) {
    /// The variable that holds a job's entries, joined by commas.
    public static final String VARIABLE = "STOKER_MOUNTS";

    public static final int MAX_MOUNTS = 64;
    private static final String PATH = "(/[^:,\\p{Cntrl}]{0,1023})";
    private static final Pattern ENTRY = Pattern.compile(PATH + "(?::" + PATH + ")?(?::(ro|rw))?");

    /// Reads entries of the form `SOURCE[:TARGET][:ro]`.
    ///
    /// @throws IllegalArgumentException that names `field`
    public static List<BindMount> parse(String field, List<String> entries) {
        if (entries.size() > MAX_MOUNTS || String.join(",", entries).length() > 16_384) {
            throw new IllegalArgumentException(
                    "%s: expected at most %d entries and 16384 characters, found %d entries; mount a folder above them"
                            .formatted(field, MAX_MOUNTS, entries.size()));
        }
        var byTarget = new LinkedHashMap<String, BindMount>();
        for (String entry : entries) {
            Matcher parts = ENTRY.matcher(entry);
            if (!parts.matches()) {
                throw wrong(
                        field,
                        "SOURCE[:TARGET][:ro] with absolute paths of at most 1024 characters and no comma, such as /models:/models:ro",
                        entry);
            }
            String source = normalized(parts.group(1));
            String target = parts.group(2) == null ? source : normalized(parts.group(2));
            if ((source + target + "/").contains("/../")) {
                throw wrong(field, "paths without ..", entry);
            }
            if (target.matches("(?s)/|/(proc|sys|dev)(/.*)?")) {
                throw wrong(field, "a target below / and outside /proc, /sys and /dev", entry);
            }
            if (byTarget.put(target, new BindMount(source, target, !"ro".equals(parts.group(3))))
                    != null) {
                throw wrong(field, "each target only once", entry);
            }
        }
        return List.copyOf(byTarget.values());
    }

    private static String normalized(String path) {
        return Stream.of(path.split("/"))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .collect(Collectors.joining("/", "/", ""));
    }

    private static IllegalArgumentException wrong(String field, String expected, String found) {
        return new IllegalArgumentException(
                "%s: expected %s, found '%.200s'".formatted(field, expected, found));
    }

    /// {@return the mounts in a job's variables; none for a malformed value, of which submission
    /// warns}
    public static List<BindMount> of(Map<String, String> variables) {
        String text = variables.get(VARIABLE);
        try {
            return text == null ? List.of() : parse("mounts", List.of(text.split(",", -1)));
        } catch (IllegalArgumentException malformed) {
            return List.of();
        }
    }

    /// {@return the entry in its shortest form}
    public String text() {
        return source + (target.equals(source) ? "" : ":" + target) + (writable ? "" : ":ro");
    }
}
