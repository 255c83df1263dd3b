package io.stoker.server.upload;

import io.stoker.model.JobSpec;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedResult;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.UploadStore;
import io.stoker.protocol.result.Exchange;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.access.LocalTokens;
import io.stoker.server.http.pipeline.OtherControllers;
import io.stoker.server.port.Controller;
import io.stoker.server.port.Members;
import io.stoker.server.result.ResultRelay;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A controller's store of uploads: knows which ones are needed, and serves them to nodes.
public final class Uploads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Uploads.class);
    private static final long CHECK_SECONDS = 10;
    private static final int CHECKS_PER_SWEEP = 30;
    private static final long MAX_VIEW_AGE_MILLIS = 10_000;

    /// Each holds about 3 MiB of heap; further nodes wait.
    private static final int MAX_SENDING = 16;

    private final Controller controller;
    private final UploadStore store;
    private final Thread sweeper;
    private final UploadOwner owner;
    private final InputRelay inputs;
    private final ResultRelay results;
    private final OtherControllers others;
    private final Semaphore sending = new Semaphore(MAX_SENDING, true);

    /// It is fetched once after the start, so that what a full store deletes does not return. The
    /// sweeper's thread owns this.
    private boolean hasCodeOfResults;

    public Uploads(Path folder, Controller controller, OtherControllers others) {
        this.controller = controller;
        this.others = others;
        this.inputs = new InputRelay(controller);
        this.results = new ResultRelay(controller);
        this.owner = new UploadOwner(folder);
        this.store =
                new UploadStore(folder, UploadStore.Limits.DEFAULT, this::needed, this::ofResults);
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
        try {
            owner.check(members.status().cluster(), views.index(), views.ready());
        } catch (IOException failed) {
            LOG.warn(
                    "no uploads are deleted, because their cluster cannot be checked: {}",
                    failed.toString());
            return Optional.empty();
        }
        var needed = new HashSet<>(NeededUploads.of(views));
        needed.addAll(
                NeededUploads.ofResults(views.resources(NamedResult.KIND, NamedResult.class)));
        return Optional.of(needed);
    }

    private Set<UploadStore.Key> ofResults() {
        return NeededUploads.ofResults(
                controller.views().resources(JobResult.KIND, JobResult.class));
    }

    private void sweep() {
        var unavailable = new HashSet<UploadStore.Key>();
        long checkedIndex = -1;
        for (long check = 1; !Thread.currentThread().isInterrupted(); check++) {
            try {
                if (check % CHECKS_PER_SWEEP == 0) {
                    unavailable.clear();
                    checkedIndex = -1;
                    store.sweep(UploadStore.KEEP_MILLIS);
                }
                long index = controller.views().index();
                if (index != checkedIndex
                        && (Files.exists(store.root()) || controller.members().several())
                        && fetchMissing(unavailable)) {
                    checkedIndex = index;
                }
            } catch (IOException | RuntimeException failed) {
                LOG.warn("uploads could not be checked: {}", failed.toString());
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(CHECK_SECONDS));
        }
    }

    /// Gets the uploads that were made while this controller was away or not yet a member.
    ///
    /// @param unavailable those that every other controller has said it lacks
    /// @return false when it must be repeated
    private boolean fetchMissing(Set<UploadStore.Key> unavailable) {
        Optional<Set<UploadStore.Key>> needed = needed();
        boolean done = needed.isPresent();
        for (UploadStore.Key key : needed.orElse(Set.of())) {
            if (!Files.exists(store.list(key)) && !unavailable.contains(key)) {
                done &= fetch(key, unavailable);
            }
        }
        if (done && !hasCodeOfResults && controller.members().several()) {
            for (UploadStore.Key key : ofResults()) {
                if (done && !Files.exists(store.list(key)) && !unavailable.contains(key)) {
                    done = fetch(key, unavailable);
                }
            }
            hasCodeOfResults = done;
        }
        return done;
    }

    private boolean fetch(UploadStore.Key key, Set<UploadStore.Key> unavailable) {
        Members members = controller.members();
        boolean allAnswered = true;
        String path =
                "/api/v1/uploads/%s?user=%s"
                        .formatted(key.id(), URLEncoder.encode(key.user(), StandardCharsets.UTF_8));
        for (JournalStatus.Seen other : members.status().members()) {
            if (other.member().name().equals(members.self()) || other.member().http().isEmpty()) {
                continue;
            }
            String token = LocalTokens.ofController(controller.views().access(), controller.now());
            try (Frames frames = Frames.over(others.tunnel(path, token, other.member()))) {
                frames.closeAfter(UploadStore.MAX_TRANSFER);
                if (frames.read().type() == Frames.Type.READY
                        && store.receive(key.user(), frames).equals(key)) {
                    return true;
                }
            } catch (IOException failed) {
                LOG.debug(
                        "controller {} did not send an upload: {}",
                        other.member().name(),
                        failed.toString());
                allAnswered = false;
            }
        }
        if (allAnswered) {
            unavailable.add(key);
        }
        return allAnswered;
    }

    /// Answers a node's `START` with a job's number: by `READY` and the chunks, or by `END` with
    /// the addresses of all controllers when the upload is not here. With further words, the node
    /// asks for results that this job needs.
    ///
    /// @param node its name by its certificate; empty without TLS
    public void serve(Duplex connection, Optional<String> node, List<String> controllers) {
        try (Frames frames = Frames.over(connection)) {
            try {
                List<String> words = ChunkSender.expect(frames, Frames.Type.START).words();
                JobSpec job = job(words.getFirst(), node);
                Optional<UploadStore.Key> key = NeededUploads.key(job);
                if (words.size() == 2 && words.get(1).equals(Exchange.KIND)) {
                    results.serve(
                            new Exchange(frames), Long.parseLong(words.getFirst()), isOn(node));
                } else if (words.size() > 2) {
                    inputs.serve(frames, job, words.get(1), node.orElse(words.get(2)));
                } else if (key.isPresent() && store.touch(key.get())) {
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

    private Predicate<WorkerImage> isOn(Optional<String> node) {
        return worker ->
                node.isEmpty()
                        || controller
                                .views()
                                .node(worker.allocation().nodeId())
                                .map(one -> one.spec().name())
                                .equals(node);
    }

    private JobSpec job(String number, Optional<String> node) throws IOException {
        Views views = controller.views();
        Predicate<WorkerImage> asks = isOn(node);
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
