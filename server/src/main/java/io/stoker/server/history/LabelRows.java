package io.stoker.server.history;

import io.stoker.model.feature.ReservedNames;
import java.util.Map;
import java.util.TreeMap;

/// The rows of `usage_sums` that repeat a booking for each label of its job. The span is followed
/// by the label's key, and the GPU type by its value. Earlier releases ask for other spans, so they
/// can share the database, and backups need no further table.
public final class LabelRows {

    private static final int MAX_LABELS = 16;

    /// PostgreSQL limits the size of a primary key.
    private static final int MAX_LENGTH = 128;

    private LabelRows() {}

    /// {@return whether usage is kept for labels with this key}
    public static boolean isKept(String key) {
        return !key.isEmpty() && key.length() <= MAX_LENGTH && ReservedNames.setter(key).isEmpty();
    }

    /// {@return those of a job's labels for which usage is kept}
    static Map<String, String> kept(Map<String, String> labels) {
        if (labels.isEmpty()) {
            return Map.of();
        }
        var kept = new TreeMap<String, String>();
        labels.forEach((key, value) -> {
            if (kept.size() < MAX_LABELS && isKept(key)) {
                int length = Math.min(MAX_LENGTH, value.codePointCount(0, value.length()));
                kept.put(key, value.substring(0, value.offsetByCodePoints(0, length)));
            }
        });
        return kept;
    }

    static String span(Span span, String key) {
        return span.name() + "/" + key;
    }

    static String gpuType(String gpuType, String value) {
        return gpuType + "\n" + value;
    }

    /// {@return the sum that such a row stands for}
    static UsageSums.Key read(UsageSums.Key row, String key) {
        String[] parts = row.gpuType().split("\n", 2);
        return new UsageSums.Key(
                row.startAt(), row.user(), row.queue(), parts[0], Map.of(key, parts[1]));
    }
}
