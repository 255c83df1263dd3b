package io.stoker.agent.files;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.EffectiveAccess;
import io.stoker.agent.os.Trees;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ArchiveWriter;
import io.stoker.protocol.files.FileRights;
import io.stoker.protocol.files.FolderEntry;
import io.stoker.protocol.files.FrameOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Sends what a running or ended worker has made, read with its user's rights.
///
/// Only folders that the agent has made are read, and no link is followed. A `workdir` of the job's
/// choice could lead to `/proc/self`, which opens the agent's own files to any of its threads.
public record WorkerOutputs(Directories directories, Enclosure enclosure) {
    private static final int MAX_NOTES = 20;

    /// The argument of the tunnel, after the job's user.
    private record Asked(String outputs, String path) {
        static Asked of(String argument) {
            String[] words = argument.split("\0", 3);
            return new Asked(words[1], words[2]);
        }
    }

    /// {@return the job's `STOKER_OUTPUT_DIR`}
    public Path folder(String argument) {
        return directories.outputs().resolve(Asked.of(argument).outputs());
    }

    /// {@return the path of that folder, and if it is missing a second word that says why}
    public String[] locate(String argument) {
        Path folder = folder(argument);
        if (!Files.notExists(folder)) {
            return new String[] {folder.toString()};
        }
        String why = directories.deletions().explain(folder).orElse("the folder does not exist");
        return new String[] {folder.toString(), why};
    }

    /// Deletes the job's `STOKER_OUTPUT_DIR` and its workers' own working directories, and returns
    /// the former's path.
    public Path delete(WorkerKey key, String argument) throws IOException {
        List<Path> folders = new ArrayList<>(List.of(folder(argument)));
        try (var workers = Files.newDirectoryStream(directories.workers(), key.jobId() + ".*")) {
            workers.forEach(one -> folders.add(new WorkerDirectory(one).work()));
        }
        for (Path folder : folders) {
            if (Files.exists(folder)) {
                directories
                        .deletions()
                        .note(folder, "the job's outputs", "as `stoker delete-outputs` asked");
                Trees.delete(folder);
            }
        }
        return folders.getFirst();
    }

    /// Sends an archive as `DATA`, and then `EXIT` with the paths that it has left out.
    public void send(WorkerKey key, String argument, Frames frames) throws IOException {
        Asked asked = Asked.of(argument);
        WorkerDirectory directory = WorkerDirectory.of(directories.workers(), key);
        FileRights rights = new UserRights(user(directory, argument));
        Path path = Path.of(asked.path()).normalize();
        Path outputs = folder(argument);
        List<Path> roots =
                asked.path().isEmpty() ? List.of(outputs) : List.of(outputs, directory.work());
        var written = new WrittenFiles(directory, rights);
        List<String> skipped = new ArrayList<>();
        for (Path root : roots) {
            if (path.isAbsolute() && !path.startsWith(root)) {
                continue;
            }
            String below = (path.isAbsolute() ? root.relativize(path) : path).toString();
            boolean merges = root.equals(outputs) && !path.isAbsolute();
            try {
                new ArchiveWriter(
                                new FrameOutput(frames),
                                rights,
                                (_, _) -> true,
                                one -> {
                                    if (skipped.size() < MAX_NOTES) {
                                        skipped.add(one);
                                    }
                                })
                        .write(
                                root,
                                below,
                                directory.work(),
                                (entry, _) -> merges && written.includes(below, entry));
            } catch (NoSuchFileException notHere) {
                continue;
            } catch (IOException failed) {
                throw new IOException(ArchiveReader.describe(failed), failed);
            }
            if (asked.path().isEmpty()) {
                deleted(key, argument)
                        .ifPresent(why -> skipped.add(FolderEntry.deletion(why).word()));
            }
            frames.write(Frames.Type.EXIT, skipped.toArray(String[]::new));
            return;
        }
        String missing =
                "there is no '%s' in its outputs (%s) or its own working folder; "
                        .formatted(asked.path(), outputs);
        throw new IOException(
                deleted(key, argument)
                        .map(why -> asked.path().isEmpty() ? why : missing + why)
                        .orElse(
                                missing
                                        + "a job keeps results by writing them to $STOKER_OUTPUT_DIR"));
    }

    /// {@return when and why the node deleted places where the asked path may have been}
    public Optional<String> deleted(WorkerKey key, String argument) {
        String path = Asked.of(argument).path();
        Path work = WorkerDirectory.of(directories.workers(), key).work();
        return Stream.of(folder(argument), work)
                .flatMap(root ->
                        Stream.of(root.resolve(path).normalize())
                                .filter(one -> one.startsWith(root)))
                .flatMap(one -> directories.deletions().explain(one).stream())
                .distinct()
                .reduce((outputs, own) -> outputs + "; " + own);
    }

    /// {@return the entries of a folder in the job's outputs and of what it wrote into its own
    /// directory, as words, after one for a deletion}
    public String[] list(WorkerKey key, String argument) throws IOException {
        Optional<String> deleted = deleted(key, argument);
        Stream<String> entries;
        try {
            entries = entries(key, argument);
        } catch (IOException failed) {
            throw new IOException(
                    ArchiveReader.describe(failed) + deleted.map(why -> "; " + why).orElse(""),
                    failed);
        }
        return Stream.concat(deleted.map(why -> FolderEntry.deletion(why).word()).stream(), entries)
                .toArray(String[]::new);
    }

    private Stream<String> entries(WorkerKey key, String argument) throws IOException {
        Asked asked = Asked.of(argument);
        if (!Files.exists(folder(argument))) {
            return Stream.empty();
        }
        WorkerDirectory directory = WorkerDirectory.of(directories.workers(), key);
        FileRights rights = new UserRights(user(directory, argument));
        var written = new WrittenFiles(directory, rights);
        var reader =
                new ArchiveWriter(OutputStream.nullOutputStream(), rights, (_, _) -> true, _ -> {});
        boolean hasOwn =
                rights.run(() ->
                        Files.isDirectory(
                                directory.work().resolve(asked.path()), LinkOption.NOFOLLOW_LINKS));
        Map<String, String> words = new TreeMap<>();
        if (!hasOwn
                || rights.run(
                        () -> EffectiveAccess.exists(folder(argument).resolve(asked.path())))) {
            reader.list(folder(argument), asked.path(), FolderEntry.MAX_LISTED + 1)
                    .forEach(one -> words.put(one.name(), one.word()));
        }
        if (hasOwn) {
            for (FolderEntry one :
                    reader.list(directory.work(), asked.path(), ArchiveWriter.MAX_ENTRIES)) {
                if (written.includes(asked.path(), one.name())) {
                    words.putIfAbsent(one.name(), one.word());
                }
            }
        }
        return words.values().stream().limit(FolderEntry.MAX_LISTED + 1);
    }

    /// Outputs are read as their owner. They may be kept for longer than the worker's directory,
    /// and may have been handed to another account since the worker ran.
    private Optional<JobUser> user(WorkerDirectory directory, String argument) throws IOException {
        Optional<JobUser> recorded = enclosure.user(directory);
        Path outputs = folder(argument);
        Optional<JobUser> owner =
                Files.isDirectory(outputs)
                        ? UserFiles.ofOwner(outputs).account().map(enclosure.users()::user)
                        : Optional.empty();
        if (owner.isEmpty() || recorded.filter(one -> one.uid() == owner.get().uid()).isPresent()) {
            return recorded;
        }
        owner.get().inherit(directory);
        return owner;
    }
}
