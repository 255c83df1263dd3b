package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Sha256;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// When this controller last served a backup, by outcome. A file keeps that over a restart.
public final class BackupTimes {

    private static final Logger LOG = LoggerFactory.getLogger(BackupTimes.class);

    public enum Outcome {
        COMPLETE,
        /// It has the state, and lacks another part that was asked for.
        INCOMPLETE,
        FAILED
    }

    private final Map<Outcome, Long> times = new EnumMap<>(Outcome.class);
    private final Path file;

    /// @param data a controller's data directory
    public BackupTimes(Path data) {
        file = data.resolve("backup-times");
        try {
            String text = SmallFile.text(file, 1 << 10);
            for (String line : text.lines().limit(Outcome.values().length).toList()) {
                String[] words = line.split(" ");
                times.put(Outcome.valueOf(words[0]), Long.parseLong(words[words.length - 1]));
            }
            if (!text.equals(text())) {
                throw new IOException("its checksum is wrong");
            }
        } catch (NoSuchFileException noBackupYet) {
            // All times are 0.
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            LOG.warn("{} is damaged, so the last backup counts as failed; take another", file);
            times.clear();
            times.put(Outcome.FAILED, System.currentTimeMillis());
        }
    }

    /// {@return epoch ms; 0 for never}
    public synchronized long at(Outcome outcome) {
        return times.getOrDefault(outcome, 0L);
    }

    /// A backup has ended now.
    public void note(Outcome outcome) {
        synchronized (file) {
            synchronized (this) {
                times.put(outcome, System.currentTimeMillis());
            }
            try {
                AtomicFile.of(file).writeDurably(text());
            } catch (IOException failed) {
                LOG.warn("{} is not up to date: {}", file, failed.toString());
            }
        }
    }

    private String text() {
        String lines =
                Stream.of(Outcome.values())
                        .map(outcome -> outcome + " " + at(outcome) + "\n")
                        .collect(Collectors.joining());
        return lines + Sha256.hex(lines.getBytes(StandardCharsets.UTF_8)) + "\n";
    }

    void register(PrometheusRegistry registry) {
        GaugeWithCallback.builder()
                .name("stoker_backup_timestamp_seconds")
                .help(
                        "When this controller last served a backup that was complete, incomplete or failed; 0 for never")
                .labelNames("outcome")
                .callback(gauge -> {
                    for (Outcome outcome : Outcome.values()) {
                        gauge.call(at(outcome) / 1e3, outcome.name().toLowerCase(Locale.ROOT));
                    }
                })
                .register(registry);
    }
}
