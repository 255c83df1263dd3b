package io.stoker.agent.container;

import io.stoker.agent.os.Trees;
import io.stoker.model.edge.ClockSteps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Notes which images the agent has pulled and which workers use them, so that only its own unused
/// images are deleted. Each image has a folder with its name and an empty file for each worker; the
/// folder's modification time is the last use.
record PulledImages(Path folder) {
    private static final String NAME = "name";

    void pulled(String image) throws IOException {
        Files.writeString(Files.createDirectories(notes(image)).resolve(NAME), image);
    }

    /// Does nothing for an image that somebody else has pulled.
    void used(String image, String worker) throws IOException {
        if (Files.isDirectory(notes(image))) {
            Files.writeString(notes(image).resolve(worker), "");
        }
    }

    /// Deletes the images that no worker has used for `keepMillis`.
    ///
    /// @param runs whether the worker of this name still runs
    /// @param delete deletes an image, and says whether it is gone
    void prune(long keepMillis, Predicate<String> runs, Predicate<String> delete)
            throws IOException {
        long now = System.currentTimeMillis();
        for (Path notes : Files.isDirectory(folder) ? list(folder) : List.<Path>of()) {
            for (Path note : list(notes)) {
                String name = String.valueOf(note.getFileName());
                if (runs.test(name)) {
                    Files.setLastModifiedTime(notes, FileTime.fromMillis(now));
                } else if (!name.equals(NAME)) {
                    Files.delete(note);
                }
            }
            long idleMillis = now - Files.getLastModifiedTime(notes).toMillis();
            if (idleMillis > ClockSteps.SYSTEM.extend(keepMillis)
                    && Files.exists(notes.resolve(NAME))
                    && delete.test(Files.readString(notes.resolve(NAME)))) {
                Trees.deleteIfPossible(notes);
            }
        }
    }

    private Path notes(String image) {
        return folder.resolve(
                UUID.nameUUIDFromBytes(image.getBytes(StandardCharsets.UTF_8)).toString());
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
