package io.stoker.agent.checkpoints;

import io.stoker.agent.store.Origin;
import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checkpoints that workers have saved and the store does not have yet: the newest of each series,
/// because who saves faster than the store can take needs no others. On the disk too, so that the
/// next agent goes on. Safe for use by several threads.
final class SavedQueue {
    private static final Logger LOG = LoggerFactory.getLogger(SavedQueue.class);

    /// A saved checkpoint.
    ///
    /// @param path the file or directory
    record Saved(Origin origin, Path path) {

        private String fileName() {
            return origin.jobId() + "." + origin.rank() + "." + origin.part();
        }
    }

    private final Path directory;
    private final Newest<Origin.Series, Saved> newest = new Newest<>();

    SavedQueue(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    /// {@return what the agent before this one did not get to}; each is in somebody's hands now
    synchronized List<Saved> left() throws IOException {
        List<Saved> left = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*[0-9]")) {
            for (Path file : files) {
                read(file).ifPresent(left::add);
            }
        }
        left.forEach(one -> newest.add(one.origin().series(), one));
        return left;
    }

    /// A damaged file costs its checkpoint, and must not keep the agent from starting.
    private static Optional<Saved> read(Path file) throws IOException {
        try {
            return Optional.of(parse(Files.readString(file)));
        } catch (CharacterCodingException | IllegalArgumentException damaged) {
            LOG.warn("{} is damaged, and its checkpoint is not kept: {}", file, damaged.toString());
            Files.delete(file);
            return Optional.empty();
        }
    }

    private static Saved parse(String text) {
        int end = text.indexOf('\n');
        String[] words = text.substring(0, Math.max(end, 0)).split(" ");
        if (words.length != 6 || !text.endsWith("\n") || end == text.length() - 1) {
            throw new IllegalArgumentException("expected a line of six numbers, and a path");
        }
        Origin origin =
                new Origin(
                        Long.parseLong(words[0]),
                        Long.parseLong(words[1]),
                        Integer.parseInt(words[2]),
                        Long.parseLong(words[3]),
                        Integer.parseInt(words[4]),
                        Integer.parseInt(words[5]));
        return new Saved(origin, Path.of(text.substring(end + 1, text.length() - 1)));
    }

    /// Adds a checkpoint.
    ///
    /// @return whether the caller has to see to it; otherwise somebody does already
    synchronized boolean add(Saved saved) {
        write(saved);
        return newest.add(saved.origin().series(), saved);
    }

    /// A checkpoint was seen to.
    ///
    /// @return the next one of its series, which the caller has to see to
    synchronized Optional<Saved> next(Saved done) {
        Optional<Saved> next = newest.next(done.origin().series());
        if (next.isEmpty()) {
            try {
                Files.deleteIfExists(directory.resolve(done.fileName()));
            } catch (IOException harmless) {
                LOG.debug("a checkpoint will be checked again", harmless);
            }
        }
        return next;
    }

    /// {@return all that wait, and those that are being taken}
    List<Saved> all() {
        return newest.all();
    }

    private void write(Saved saved) {
        Origin origin = saved.origin();
        try {
            AtomicFile.of(directory.resolve(saved.fileName()))
                    .write(
                            "%d %d %d %d %d %d%n%s%n"
                                    .formatted(
                                            origin.jobId(),
                                            origin.epoch(),
                                            origin.rank(),
                                            origin.step(),
                                            origin.part(),
                                            origin.parts(),
                                            saved.path()));
        } catch (IOException diskFull) {
            LOG.warn(
                    "{} will be lost when this agent exits: {}", saved.path(), diskFull.toString());
        }
    }
}
