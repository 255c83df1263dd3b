package io.stoker.agent.machine;

import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// Reads files of `sys` and `proc`. One that is missing, unreadable or malformed gives no value.
public final class KernelFiles {
    private static final int MAX_BYTES = 1 << 20;

    private KernelFiles() {}

    /// {@return the text without the white space around it}
    public static String text(Path file) {
        return raw(file).strip();
    }

    /// {@return the lines, without a last one that was cut off}
    public static List<String> lines(Path file) {
        String text = raw(file);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    public static OptionalLong number(Path file) {
        return parse(text(file));
    }

    /// {@return the values of lines such as `simd_count 1216` or `ue: 0`}
    public static Map<String, Long> table(Path file) {
        Map<String, Long> values = new HashMap<>();
        for (String line : lines(file)) {
            String[] words = line.strip().split("[:\\s]+", -1);
            if (words.length == 2) {
                parse(words[1]).ifPresent(value -> values.put(words[0], value));
            }
        }
        return values;
    }

    /// {@return the matching entries of a folder, with `node2` before `node10`}
    public static List<Path> list(Path folder, String glob) {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
            found.forEach(entries::add);
        } catch (IOException | DirectoryIteratorException absent) {
            return List.of();
        }
        entries.sort(
                Comparator.comparingInt((Path one) -> one.toString().length())
                        .thenComparing(Comparator.naturalOrder()));
        return entries;
    }

    /// {@return false inside a container, whose `proc` has no kernel threads}
    static boolean showsAllProcesses(Path root) {
        return text(root.resolve("proc/2/comm")).equals("kthreadd");
    }

    private static OptionalLong parse(String text) {
        try {
            return OptionalLong.of(
                    text.startsWith("0x")
                            ? Long.parseUnsignedLong(text.substring(2), 16)
                            : Long.parseUnsignedLong(text));
        } catch (NumberFormatException malformed) {
            return OptionalLong.empty();
        }
    }

    private static String raw(Path file) {
        try {
            return SmallFile.regularText(file, MAX_BYTES);
        } catch (IOException unreadable) {
            return "";
        }
    }
}
