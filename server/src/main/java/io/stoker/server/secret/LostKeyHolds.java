package io.stoker.server.secret;

import io.stoker.model.JobState;
import io.stoker.model.PrivateVariables;
import io.stoker.model.command.Command;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.image.JobImage;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the waiting jobs whose private variables a new leader cannot decrypt, as after a restore
/// without the key. One that is placed all the same fails before its program starts.
public record LostKeyHolds(
        Views views,
        VariableCipher cipher,
        Function<LongFunction<Command>, CompletableFuture<?>> propose)
        implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(LostKeyHolds.class);
    private static final int AT_ONCE = 500;

    @Override
    public void run() {
        List<Long> ids = views.jobs().stream().filter(this::lacksKey).map(JobImage::id).toList();
        if (!ids.isEmpty()) {
            LOG.warn(
                    "waiting jobs are held, because ca/ lacks the key of their private variables: {}. Restore it from a backup that was made with --authority, and release them",
                    ids.size());
        }
        ids.stream().gather(Gatherers.windowFixed(AT_ONCE)).forEach(this::hold);
    }

    private void hold(List<Long> ids) {
        CompletableFuture<?>[] answers =
                ids.stream()
                        .map(id ->
                                propose.apply(
                                        at -> new Command.HoldJob(at, id, AutomaticHold.LOST_KEY)))
                        .toArray(CompletableFuture<?>[]::new);
        // The next leader tries again.
        CompletableFuture.allOf(answers).exceptionally(_ -> null).join();
    }

    /// One key has encrypted all values of a job.
    private boolean lacksKey(JobImage job) {
        PrivateVariables needed = job.spec().privateVariables().ofWorkers();
        if (needed.isEmpty()
                || !job.heldBy().isEmpty()
                || job.state().terminal()
                || job.state() != JobState.PENDING && job.spec().array().isEmpty()) {
            return false;
        }
        Map.Entry<String, String> first = needed.encrypted().firstEntry();
        return cipher.decrypted(first.getKey(), first.getValue()).isEmpty();
    }
}
