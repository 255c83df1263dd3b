package io.stoker.model.measure;

import java.util.Locale;
import java.util.stream.Stream;

/// What follows when all GPUs of a job have been idle for its queue's time.
public enum IdleAction {
    WARN,
    REQUEUE,
    CANCEL;

    public static final String CHOICES = "warn, requeue or cancel";

    public static IdleAction of(String word) {
        return Stream.of(values())
                .filter(one -> one.word().equals(word))
                .findAny()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "idleAction: expected %s, found %s".formatted(CHOICES, word)));
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
