package io.stoker.agent.use;

import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The operator's power limit of each GPU that the agent has lowered, and the agent's own, which
/// tells a change from outside. The file has lines of a key and milliwatts, as older agents expect.
final class EarlierLimits {
    private static final Logger LOG = LoggerFactory.getLogger(EarlierLimits.class);

    /// After a UUID: the limit that the agent left the GPU with, and the one that it asked for.
    private static final String LEFT = "/left";

    private static final String ASKED = "/asked";

    private final Path file;
    private Map<String, Long> milliwatts = new TreeMap<>();

    /// GPUs that may have the limit asked for, although a crash or a full disk kept it off the
    /// file.
    private final Set<String> unconfirmed;

    EarlierLimits(Path file) throws IOException {
        this.file = file;
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            if (!line.matches("\\S+ \\d{1,12}")) {
                throw new IOException(
                        "%s: expected a GPU's UUID and milliwatts, found %s; set the GPUs' power limits by hand, and delete the file"
                                .formatted(file, line));
            }
            milliwatts.put(line.split(" ")[0], Long.valueOf(line.split(" ")[1]));
        }
        unconfirmed = new HashSet<>(milliwatts.keySet());
    }

    boolean has(String uuid) {
        return milliwatts.containsKey(uuid);
    }

    /// {@return the newest limit that the agent did not set}
    long operatorsLimit(String uuid, long present) {
        long left = milliwatts.getOrDefault(uuid + LEFT, present);
        boolean asked =
                unconfirmed.remove(uuid) && present == milliwatts.getOrDefault(uuid + ASKED, left);
        if (present == left || asked || !has(uuid)) {
            return milliwatts.getOrDefault(uuid, present);
        }
        LOG.info(
                "the power limit of {} was changed from {} W to {} W outside Stoker; no job gets"
                        + " more, and it stays when the GPU is free",
                uuid,
                left / 1_000,
                present / 1_000);
        return present;
    }

    void remember(String uuid, long operators, long left, long asked) throws IOException {
        var next = new TreeMap<>(milliwatts);
        next.putAll(Map.of(uuid, operators, uuid + LEFT, left, uuid + ASKED, asked));
        unconfirmed.add(uuid);
        store(next);
        unconfirmed.remove(uuid);
    }

    void forget(String uuid) throws IOException {
        var next = new TreeMap<>(milliwatts);
        List.of(uuid, uuid + LEFT, uuid + ASKED).forEach(next::remove);
        store(next);
    }

    private void store(Map<String, Long> next) throws IOException {
        if (next.equals(milliwatts)) {
            return;
        }
        List<String> lines =
                next.entrySet().stream().map(one -> one.getKey() + " " + one.getValue()).toList();
        try {
            AtomicFile.secret(file).writeDurably(to -> Files.write(to, lines));
        } catch (IOException full) {
            throw new IOException(
                    "%s cannot be written: %s".formatted(file, full.getMessage()), full);
        }
        milliwatts = next;
    }
}
