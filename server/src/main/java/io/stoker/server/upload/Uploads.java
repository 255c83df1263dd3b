package io.stoker.server.upload;

import io.stoker.model.JobImage;
import io.stoker.model.JobSpec;
import io.stoker.model.WorkerImage;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.model.files.JobFiles;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.port.Controller;
import io.stoker.server.port.Members;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A controller's store of uploads: knows which ones are needed, and serves them to nodes.
public final class Uploads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Uploads.class);
    private static final long SWEEP_MINUTES = 5;
    private static final long MAX_VIEW_AGE_MILLIS = 10_000;

    /// Each holds about 3 MiB of heap; further nodes wait.
    private static final int MAX_SENDING = 16;

    private final Controller controller;
    private final UploadStore store;
    private final Thread sweeper;
    private final Semaphore sending = new Semaphore(MAX_SENDING, true);

    public Uploads(Path folder, Controller controller) {
        this.controller = controller;
        this.store = new UploadStore(folder, UploadStore.Limits.DEFAULT, this::needed);
        this.sweeper = Thread.startVirtualThread(this::sweep);
    }

    public UploadStore store() {
        return store;
    }

    /// A controller that lags may not know the job that needs an upload.
    private Optional<Set<UploadStore.Key>> needed() {
        Members members = controller.members();
        Views views = controller.views();
        if (!views.ready()
                && (members.replaying()
                        || members.leader().isEmpty()
                        || members.heardMillis() > MAX_VIEW_AGE_MILLIS)) {
            return Optional.empty();
        }
        return Optional.of(
                Stream.of(
                                views.jobs().stream()
                                        .filter(job -> !job.state().terminal())
                                        .map(JobImage::spec),
                                views.schedules().stream().map(one -> one.spec().job()),
                                views.services().stream()
                                        .flatMap(one -> one.revisions().stream())
                                        .map(one -> one.template().job()))
                        .flatMap(specs -> specs)
                        .flatMap(spec -> key(spec).stream())
                        .collect(Collectors.toSet()));
    }

    private static Optional<UploadStore.Key> key(JobSpec job) {
        return JobFiles.upload(job).map(id -> new UploadStore.Key(job.user(), id));
    }

    private void sweep() {
        while (true) {
            try {
                TimeUnit.MINUTES.sleep(SWEEP_MINUTES);
                store.sweep(UploadStore.KEEP_MILLIS);
            } catch (IOException | UncheckedIOException failed) {
                LOG.warn("old uploads could not be deleted: {}", failed.toString());
            } catch (InterruptedException closed) {
                return;
            }
        }
    }

    /// Answers a node's `START` with a job's number: by `READY` and the chunks, or by `END` with
    /// the addresses of all controllers when the upload is not here.
    ///
    /// @param node its name by its certificate; empty without TLS
    public void serve(Duplex connection, Optional<String> node, List<String> controllers) {
        try (Frames frames = Frames.over(connection)) {
            try {
                Optional<UploadStore.Key> key =
                        key(job(ChunkSender.expect(frames, Frames.Type.START).text(), node));
                if (key.isPresent() && store.touch(key.get())) {
                    frames.write(Frames.Type.READY);
                    send(key.get(), frames);
                } else {
                    frames.write(Frames.Type.END, controllers.toArray(String[]::new));
                }
            } catch (IOException failed) {
                frames.write(Frames.Type.FAILED, ArchiveReader.describe(failed));
            }
            frames.drain();
        } catch (IOException closed) {
            // The node reports it as the failure of its worker.
        }
    }

    private void send(UploadStore.Key key, Frames frames) throws IOException {
        sending.acquireUninterruptibly();
        try {
            frames.closeAfter(UploadStore.MAX_TRANSFER);
            store.send(key, frames);
        } finally {
            sending.release();
        }
    }

    private JobSpec job(String number, Optional<String> node) throws IOException {
        Views views = controller.views();
        Predicate<WorkerImage> asks =
                worker ->
                        node.isEmpty()
                                || views.node(worker.allocation().nodeId())
                                        .map(one -> one.spec().name())
                                        .equals(node);
        return Optional.of(number)
                .filter(text -> text.matches("\\d{1,18}"))
                .flatMap(text -> views.job(Long.parseLong(text)))
                .filter(job ->
                        job.liveAttempt()
                                .filter(live -> live.workers().stream().anyMatch(asks))
                                .isPresent())
                .orElseThrow(() -> new IOException("the job has no worker on this node"))
                .spec();
    }

    @Override
    public void close() {
        sweeper.interrupt();
    }
}
