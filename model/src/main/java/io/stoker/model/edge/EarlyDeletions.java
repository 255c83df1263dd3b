package io.stoker.model.edge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// When a daemon last deleted files before their time, for its metric. Each subject has an empty
/// file with that time, which needs no block of a full disk and outlasts a restart. Safe for any
/// thread.
///
/// @param data the daemon's directory
public record EarlyDeletions(Path data) {

    /// What was deleted. All but results are caches.
    public enum Subject {
        /// Logs, working directories, outputs, and the checkpoint from which a job would resume.
        RESULTS,
        /// Temporary files and Python environments of ended workers.
        ENVIRONMENTS,
        SETUP,
        IMAGES,
        UPLOADS,
        /// Those that a newer one replaces, and those of completed or cancelled jobs.
        CHECKPOINTS;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public void note(Subject subject) {
        try {
            Files.createDirectories(file(subject).resolveSibling(""));
            Files.write(file(subject), new byte[0]);
        } catch (IOException full) {
            System.getLogger(EarlyDeletions.class.getName())
                    .log(System.Logger.Level.WARNING, "an early deletion has no metric: " + full);
        }
    }

    /// {@return epoch milliseconds by [Subject#label], for the subjects that were ever deleted}
    public Map<String, Long> times() {
        Map<String, Long> times = new TreeMap<>();
        for (Subject subject : Subject.values()) {
            long at = file(subject).toFile().lastModified();
            if (at > 0) {
                times.put(subject.label(), at);
            }
        }
        return times;
    }

    private Path file(Subject subject) {
        return data.resolve("deleted-early").resolve(subject.label());
    }
}
