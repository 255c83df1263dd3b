package io.stoker.server.history.label;

import io.stoker.model.feature.ReservedNames;
import java.util.List;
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
    public static Map<String, String> kept(Map<String, String> labels) {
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

    public static String span(String span, String key) {
        return span + "/" + key;
    }

    public static String gpuType(String gpuType, String value) {
        return gpuType + "\n" + value;
    }

    /// {@return the GPU type and the value in such a column}
    public static List<String> split(String column) {
        return List.of(column.split("\n", 2));
    }
}
