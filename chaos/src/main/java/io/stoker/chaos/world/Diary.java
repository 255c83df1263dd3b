package io.stoker.chaos.world;

import java.util.function.Consumer;
import java.util.function.Supplier;

/// What happened in a trial, for people. Texts are made only where somebody reads them.
public final class Diary {

    private final Timeline time;
    private final Consumer<String> reader;
    private final boolean read;

    private Diary(Timeline time, Consumer<String> reader, boolean read) {
        this.time = time;
        this.reader = reader;
        this.read = read;
    }

    public static Diary unread(Timeline time) {
        return new Diary(time, _ -> {}, false);
    }

    public static Diary readBy(Timeline time, Consumer<String> reader) {
        return new Diary(time, reader, true);
    }

    public void note(Supplier<String> text) {
        if (read) {
            reader.accept("%9.3f s  %s".formatted(time.now() / 1_000.0, text.get()));
        }
    }
}
