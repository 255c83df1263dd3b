package io.stoker.dist.assembly;

import io.stoker.cli.verb.access.RecoverTokenVerb;
import io.stoker.model.edge.Periodic;
import io.stoker.server.shell.LiveShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers `stoker token recover`. Whoever can write to the data directory owns the cluster, so a
/// file there is the request. Its deletion is the answer.
final class TokenRecovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TokenRecovery.class);

    private final Path data;
    private final LiveShell shell;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("token-recovery").factory());

    TokenRecovery(Path data, LiveShell shell) {
        this.data = data;
        this.shell = shell;
        Periodic.schedule(timer, this::answer, 1, 1, TimeUnit.SECONDS);
    }

    private void answer() {
        Path request = data.resolve(RecoverTokenVerb.REQUEST);
        try {
            if (Files.exists(request) && AdminToken.replace(data, shell)) {
                Files.deleteIfExists(request);
            }
        } catch (IOException failed) {
            LOG.warn("{} was not replaced: {}", AdminToken.file(data), failed.getMessage());
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
