package io.stoker.agent.machine;

import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What earlier agents saw of this machine, so that a restart forgets no lost link and no request
/// for a reset. The file has a key and a number on each line. Any thread may call.
public final class Baseline {
    /// The file's name in the agent's directory.
    public static final String FILE = "hardware";

    private static final Logger LOG = LoggerFactory.getLogger(Baseline.class);

    private final Path file;
    private final TreeMap<String, Long> values;

    public Baseline(Path directory) {
        this.file = directory.resolve(FILE);
        this.values = new TreeMap<>(KernelFiles.table(file));
    }

    /// {@return 0 for an unknown key}
    public synchronized long get(String key) {
        return values.getOrDefault(word(key), 0L);
    }

    /// {@return the rest of each key that starts with the prefix}
    public synchronized List<String> keys(String prefix) {
        return values.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> key.substring(prefix.length()))
                .toList();
    }

    /// {@return the maximum that the key has had, this value included}
    public synchronized long maximum(String key, long value) {
        put(key, Math.max(value, get(key)));
        return get(key);
    }

    /// @param value 0 removes the key
    public synchronized void put(String key, long value) {
        if (get(key) == value) {
            return;
        }
        values.put(word(key), value);
        values.remove(word(key), 0L);
        StringBuilder text = new StringBuilder();
        values.forEach((name, number) -> text.append(name).append(' ').append(number).append('\n'));
        try {
            AtomicFile.of(file).write(text.toString());
        } catch (IOException failed) {
            LOG.warn("{} could not be written: {}", file, failed.toString());
        }
    }

    static String word(String key) {
        return key.replaceAll("[:\\s]", "-");
    }
}
