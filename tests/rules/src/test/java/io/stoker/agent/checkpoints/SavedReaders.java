package io.stoker.agent.checkpoints;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Lets the fuzz test reach readers that are not public.
public final class SavedReaders {

    private SavedReaders() {}

    public static Object left(Path folder, byte[] bytes) throws IOException {
        SavedQueue queue = new SavedQueue(folder);
        Files.write(folder.resolve("7.0.0"), bytes);
        return queue.left();
    }
}
