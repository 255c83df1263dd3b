package io.stoker.dist.assembly;

import io.stoker.cli.config.ControllerList;
import io.stoker.cli.config.LocalSignIn;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Periodic;
import io.stoker.trust.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the controllers' URLs and the authority in files for the users of this machine. With
/// several controllers they outlast this one, so that those users find the others.
final class LocalFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalFiles.class);

    private final Path data;
    private final Optional<Path> socket;
    private final Supplier<List<String>> urls;
    private final Optional<Credentials> credentials;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("local-files").factory());
    private boolean several;

    /// @param urls this controller's first
    LocalFiles(
            Path data,
            Optional<Path> socket,
            Supplier<List<String>> urls,
            Optional<Credentials> credentials) {
        this.data = data;
        this.socket = socket;
        this.urls = urls;
        this.credentials = credentials;
        write();
        Periodic.schedule(timer, this::write, 1, 1, TimeUnit.SECONDS);
    }

    private synchronized void write() {
        if (timer.isShutdown()) {
            return;
        }
        List<String> all = urls.get();
        several = all.size() > 1;
        String text = String.join("\n", all) + "\n";
        try {
            if (socket.isPresent()) {
                if (credentials.isPresent()) {
                    AtomicFile.publish(
                            LocalSignIn.authority(socket.get()),
                            credentials.get().trust().authoritiesPem());
                }
                AtomicFile.publish(LocalSignIn.controllers(socket.get()), text);
            }
            AtomicFile.publish(ControllerList.in(data), text);
        } catch (IOException failed) {
            // Repeated in a second. The journal reports a disk that is full or broken.
            LOG.debug("the controllers' addresses cannot be stored: {}", failed.toString());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        timer.shutdown();
        if (socket.isPresent() && !several) {
            Files.deleteIfExists(LocalSignIn.authority(socket.get()));
            Files.deleteIfExists(LocalSignIn.controllers(socket.get()));
        }
    }
}
