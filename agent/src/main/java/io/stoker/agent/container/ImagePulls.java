package io.stoker.agent.container;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.edge.Periodic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Pulls images with podman, each once however many ask for it. Safe for any thread.
public final class ImagePulls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ImagePulls.class);
    private static final int MAX_RUNNING = 2;
    private static final int MAX_KNOWN = 256;
    private static final int MAX_ERROR_LENGTH = 400;
    private static final long MAX_PRUNE_INTERVAL_MILLIS = 600_000;
    private static final long DELETE_TIMEOUT_MILLIS = 300_000;
    private static final long LOOKUP_TIMEOUT_MILLIS = 30_000;

    /// The worker that the leader starts after a failed pull gets that failure at once.
    private static final long KEEP_FAILURE_SECONDS = 30;

    private final Registries registries;
    private final Path images;
    private final String searchPath;

    /// Also the lock that keeps an image from being deleted between its lookup and its use.
    private final PulledImages pulled;

    private final Optional<Path> podman;
    private final Semaphore slots = new Semaphore(MAX_RUNNING, true);
    private final Map<String, CompletableFuture<Optional<String>>> pulls =
            new ConcurrentHashMap<>();
    private final ExecutorService threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("stoker-pull").factory());

    /// @param images root file systems by name, which come before podman's
    /// @param notes where the pulled images are noted
    public ImagePulls(Registries registries, Path images, Path notes, String searchPath) {
        this.pulled = new PulledImages(notes);
        this.registries = registries;
        this.images = images;
        this.searchPath = searchPath;
        this.podman = Engine.program("podman", searchPath);
    }

    /// Like [#ensure(String)], and keeps the image while the worker runs.
    public CompletableFuture<Optional<String>> ensure(String image, WorkerKey worker) {
        if (image.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // The first note stops a deletion; the second is for an image that was pulled just now.
        return CompletableFuture.runAsync(() -> noteUse(image, worker), threads)
                .thenCompose(_ -> ensure(image))
                .whenCompleteAsync((_, _) -> noteUse(image, worker), threads);
    }

    /// {@return the longest time that a pull takes, with its lookups}
    public long timeoutMillis() {
        return registries.timeoutMillis() + 2 * LOOKUP_TIMEOUT_MILLIS;
    }

    public long cacheMib() {
        return registries.cacheMib();
    }

    /// Finds the image of a step or batch script on this node, or else pulls it.
    public CompletableFuture<ImageExport> export(ImageName name, WorkerKey worker) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return findOrPull(name, worker);
                    } catch (Image.Missing | IOException failed) {
                        throw new CompletionException(failed);
                    }
                },
                threads);
    }

    private ImageExport findOrPull(ImageName name, WorkerKey worker)
            throws Image.Missing, IOException {
        noteUse(name.full(), worker);
        try {
            return find(name.local(), name.full());
        } catch (Image.Missing notHere) {
            Optional<String> failure = ensure(name.full(), worker).join();
            if (failure.isPresent()) {
                throw new IOException(failure.get(), notHere);
            }
            return find(name.full(), name.full());
        }
    }

    private ImageExport find(String name, String fullName) throws Image.Missing, IOException {
        // Only root can mount podman's images.
        if (!Engine.root() && !Files.isDirectory(images.resolve(name))) {
            throw new IOException(
                    "image: found no '%s' in %s, and registries need an agent that runs as root; give the path of a .sqsh file"
                            .formatted(name, images));
        }
        Image image = Image.find(name, images, searchPath, true);
        if (image.root().startsWith(images)) {
            return new ImageExport(image, false, "", "");
        }
        // A short name may mean an image that the operator has built.
        boolean pullable =
                registries.allows(fullName) && (name.equals(fullName) || isImage(fullName, image));
        return ImageExport.ofPodman(podman.orElseThrow().toString(), name, image, pullable);
    }

    private boolean isImage(String name, Image image) throws IOException {
        try {
            return Image.find(name, images, searchPath, true).equals(image);
        } catch (Image.Missing another) {
            return false;
        }
    }

    private void noteUse(String image, WorkerKey worker) {
        synchronized (pulled) {
            try {
                pulled.used(image, worker.directoryName());
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    /// Deletes unused images from now on, if the operator has set `nodeImageKeep`.
    ///
    /// @param running a live view of the agent's workers
    public void pruneUnused(ScheduledExecutorService timer, Set<WorkerKey> running) {
        long millis = Math.min(registries.keepMillis(), MAX_PRUNE_INTERVAL_MILLIS);
        if (millis > 0 && podman.isPresent()) {
            Periodic.schedule(
                    timer,
                    () -> threads.execute(() -> prune(running)),
                    millis,
                    millis,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void prune(Set<WorkerKey> running) {
        synchronized (pulled) {
            Set<String> names =
                    running.stream().map(WorkerKey::directoryName).collect(Collectors.toSet());
            try {
                pulled.prune(registries.keepMillis(), names::contains, this::delete);
            } catch (IOException failed) {
                LOG.warn("unused images could not be deleted: {}", failed.toString());
            }
        }
    }

    /// Without `--force`, podman keeps an image that one of its own containers uses.
    private boolean delete(String image) {
        try {
            Optional<String> error = run(DELETE_TIMEOUT_MILLIS, "rmi", "--ignore", "--", image);
            LOG.info("unused image {}: {}", image, error.orElse("deleted"));
            return error.isEmpty();
        } catch (IOException | InterruptedException | TimeoutException failed) {
            LOG.warn("unused image {} could not be deleted: {}", image, failed.toString());
            return false;
        }
    }

    /// Pulls an image that is allowed and not here yet. Any other name succeeds at once, and is
    /// looked up when its worker starts.
    ///
    /// @return why it failed, if it did
    public synchronized CompletableFuture<Optional<String>> ensure(String image) {
        if (podman.isEmpty()
                || !registries.allows(image)
                || Files.isDirectory(images.resolve(image))) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<String>> known = pulls.get(image);
        if (known != null) {
            return known;
        }
        if (pulls.size() >= MAX_KNOWN) {
            return CompletableFuture.completedFuture(
                    failure(
                            image,
                            "%d other pulls wait or have just failed; try again later"
                                    .formatted(MAX_KNOWN)));
        }
        CompletableFuture<Optional<String>> pull =
                CompletableFuture.supplyAsync(() -> pull(image), threads);
        pulls.put(image, pull);
        pull.whenComplete((failure, bug) ->
                CompletableFuture.delayedExecutor(
                                bug == null && failure.isPresent() ? KEEP_FAILURE_SECONDS : 0,
                                TimeUnit.SECONDS)
                        .execute(() -> pulls.remove(image)));
        return pull;
    }

    private Optional<String> pull(String image) {
        long start = System.nanoTime();
        try {
            if (run(LOOKUP_TIMEOUT_MILLIS, "image", "exists", image).isEmpty()) {
                return Optional.empty();
            }
            if (!slots.tryAcquire(registries.timeoutMillis(), TimeUnit.MILLISECONDS)) {
                throw new TimeoutException();
            }
            try {
                LOG.info("pulling image {}", image);
                long leftMillis =
                        registries.timeoutMillis()
                                - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                // With the transport named, no part of the name can be taken for another one.
                Optional<String> error = run(leftMillis, "pull", "--quiet", "docker://" + image);
                if (error.isPresent()) {
                    return failure(
                            image,
                            error.get()
                                    + "; check the name and tag, and this node's `podman login`");
                }
                synchronized (pulled) {
                    pulled.pulled(image);
                }
                return Optional.empty();
            } finally {
                slots.release();
            }
        } catch (TimeoutException late) {
            return failure(
                    image,
                    "timeout after %d s; raise imagePullTimeout, or pull it by hand"
                            .formatted(registries.timeoutMillis() / 1_000));
        } catch (IOException | InterruptedException failed) {
            return failure(image, failed.toString());
        }
    }

    /// {@return podman's last line, when it fails}
    private Optional<String> run(long timeoutMillis, String... words)
            throws IOException, InterruptedException, TimeoutException {
        List<String> command = new ArrayList<>(List.of(podman.orElseThrow().toString()));
        command.addAll(List.of(words));
        Path errors = Files.createTempFile("stoker-pull", ".log");
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectInput(Path.of("/dev/null").toFile())
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(errors.toFile())
                            .start();
            try {
                if (!process.waitFor(timeoutMillis, TimeUnit.MILLISECONDS)) {
                    throw new TimeoutException();
                }
            } finally {
                process.destroyForcibly();
            }
            String text = new String(Files.readAllBytes(errors), StandardCharsets.UTF_8).strip();
            String last = text.substring(text.lastIndexOf('\n') + 1).replaceAll("\\p{Cntrl}", " ");
            return process.exitValue() == 0
                    ? Optional.empty()
                    : Optional.of(last.substring(Math.max(0, last.length() - MAX_ERROR_LENGTH)));
        } finally {
            Files.deleteIfExists(errors);
        }
    }

    private static Optional<String> failure(String image, String why) {
        return Optional.of("image: cannot pull '%s': %s".formatted(image, why));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
