package io.stoker.agent.files;

import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.WindowsScripts;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Periodic;
import io.stoker.model.files.JobFiles;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.UploadStore;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The uploads of a node's jobs: fetched from a controller before a start, and cached, so that
/// retries and other workers fetch nothing, and a changed folder only its changes.
public final class NodeUploads {
    private static final Logger LOG = LoggerFactory.getLogger(NodeUploads.class);
    private static final int TRIES = 3;

    /// Shorter than on controllers, from which a node can fetch an upload again.
    private static final long KEEP_MILLIS = TimeUnit.HOURS.toMillis(24);

    private final UploadStore store;
    private final Map<UploadStore.Key, CompletableFuture<Boolean>> fetching =
            new ConcurrentHashMap<>();

    /// How an agent calls controllers for an upload.
    public interface Source {
        Frames leader() throws IOException;

        Frames other(String address);
    }

    public NodeUploads(Directories directories, ScheduledExecutorService timer) {
        this.store =
                new UploadStore(
                        directories.workers().resolveSibling("uploads"),
                        UploadStore.Limits.DEFAULT,
                        () -> Optional.of(Set.of()));
        Periodic.schedule(timer, this::sweep, 10, 10, TimeUnit.MINUTES);
    }

    private void sweep() {
        try {
            store.sweep(KEEP_MILLIS);
        } catch (IOException | UncheckedIOException failed) {
            LOG.warn("old uploads could not be deleted: {}", failed.toString());
        }
    }

    private static Optional<UploadStore.Key> key(JobSpec job) {
        return JobFiles.upload(job).map(id -> new UploadStore.Key(job.user(), id));
    }

    /// {@return completes when the job's upload is here, or no controller has it; fails when one
    /// that may have it does not answer}
    public CompletableFuture<Boolean> fetch(long jobId, JobSpec job, Source source) {
        Optional<UploadStore.Key> key = key(job);
        if (key.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> own = new CompletableFuture<>();
        // After the fetch before it, whose job may have ended meanwhile.
        CompletableFuture<Boolean> before = fetching.put(key.get(), own);
        Thread.startVirtualThread(() -> {
            try {
                if (before != null) {
                    before.exceptionally(_ -> false).join();
                }
                own.complete(store.touch(key.get()) || fetchWithRetries(jobId, key.get(), source));
            } catch (IOException | InterruptedException | RuntimeException failed) {
                own.completeExceptionally(failed);
            } finally {
                fetching.remove(key.get(), own);
            }
        });
        return own;
    }

    private boolean fetchWithRetries(long jobId, UploadStore.Key key, Source source)
            throws IOException, InterruptedException {
        for (int tried = 1; ; tried++) {
            try {
                return fetchFromAny(jobId, key, source);
            } catch (IOException failed) {
                if (tried == TRIES) {
                    throw new IOException(ArchiveReader.describe(failed), failed);
                }
                TimeUnit.SECONDS.sleep(tried);
            }
        }
    }

    /// A leader that was down during the upload lacks it, and names the others.
    private boolean fetchFromAny(long jobId, UploadStore.Key key, Source source)
            throws IOException {
        Optional<List<String>> all = ask(source.leader(), jobId, key);
        if (all.isEmpty()) {
            return true;
        }
        Optional<IOException> failure = Optional.empty();
        for (String address : all.get().stream().skip(1).toList()) {
            try {
                if (ask(source.other(address), jobId, key).isEmpty()) {
                    return true;
                }
            } catch (IOException failed) {
                failure = Optional.of(failed);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
        return false;
    }

    /// {@return the addresses of all controllers when this one lacks the upload}
    private Optional<List<String>> ask(Frames frames, long jobId, UploadStore.Key key)
            throws IOException {
        try (frames) {
            frames.write(Frames.Type.START, Long.toString(jobId));
            Frames.Frame answer = frames.read();
            if (answer.type() == Frames.Type.END) {
                return Optional.of(answer.words());
            }
            ChunkSender.require(answer, Frames.Type.READY);
            if (!store.receive(key.user(), frames).equals(key)) {
                throw new IOException("the controller sent another upload");
            }
            return Optional.empty();
        }
    }

    /// Unpacks a job's upload into a worker's empty folder, with the rights of its user.
    public void unpack(
            JobSpec job, WorkerDirectory directory, Optional<JobUser> user, Runnable progress)
            throws IOException, Program.NotRunnable {
        Optional<UploadStore.Key> key = key(job);
        if (key.isEmpty()) {
            return;
        }
        if (!store.touch(key.get())) {
            throw Program.NotRunnable.onAnyNode(
                    126,
                    "upload: no controller has this folder for user '%s'; submit the job again"
                            .formatted(job.user()));
        }
        if (user.isPresent()) {
            user.get().take(directory, List.of());
        }
        List<Path> scripts = new ArrayList<>();
        BiFunction<Path, byte[], byte[]> converting =
                (file, content) -> {
                    Optional<byte[]> clean = WindowsScripts.converted(file.toString(), content);
                    clean.ifPresent(_ -> scripts.add(directory.work().relativize(file)));
                    return clean.orElse(content);
                };
        try (InputStream archive = observed(store.open(key.get()), progress)) {
            new ArchiveReader(archive, new UserRights(user), converting).unpack(directory.work());
        } catch (IOException failed) {
            // A damaged copy has been deleted, and is fetched again. That and a full disk are the
            // node's faults; a malformed upload would fail on every node.
            if (!store.touch(key.get())
                    || String.valueOf(failed.getMessage()).contains("No space left")) {
                throw failed;
            }
            throw Program.NotRunnable.onAnyNode(126, "upload: " + ArchiveReader.describe(failed));
        }
        if (!scripts.isEmpty()) {
            directory.explain(
                    "upload: scripts with CRLF or a byte order mark were converted for Linux: %s%s"
                            .formatted(
                                    scripts.getFirst(),
                                    scripts.size() > 1
                                            ? " and %d more".formatted(scripts.size() - 1)
                                            : ""));
        }
    }

    private static InputStream observed(InputStream source, Runnable progress) {
        return new FilterInputStream(source) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                progress.run();
                return super.read(bytes, offset, length);
            }
        };
    }

    /// {@return a number that grows while any upload arrives}
    public long progress() {
        return store.chunksWritten();
    }
}
