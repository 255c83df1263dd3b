package io.stoker.model.key;

import io.soabase.recordbuilder.core.RecordBuilder;

/// Who called which model.
///
/// @param owner of the service
/// @param user empty where the gateway asks for no token
/// @param key its id; empty for any other token
@RecordBuilder
public record UsageLabels(
        String service, String queue, String owner, String model, String user, String key) {
    public static final int MAX_NAME = 256;

    /// {@return whether a text can be a label}
    public static boolean isName(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return false;
            }
        }
        return text.length() <= MAX_NAME;
    }

    static void requireName(String field, String text) {
        if (!isName(text)) {
            throw new IllegalArgumentException(
                    "%s: expected at most %d characters and no control characters, found %d characters"
                            .formatted(field, MAX_NAME, text.length()));
        }
    }

    public String id() {
        return String.join("\t", service, queue, owner, model, user, key);
    }
}
