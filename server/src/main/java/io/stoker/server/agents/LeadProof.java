package io.stoker.server.agents;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does things only after a majority of the controllers has agreed that this one leads, and did so
/// after it was asked. A leader that was paused or cut off may have been replaced without knowing
/// it: what it would say by itself then must not count.
///
/// One round of questions at a time; whatever comes meanwhile waits for the next one. Safe for use
/// by several threads.
final class LeadProof {
    private static final Logger LOG = LoggerFactory.getLogger(LeadProof.class);

    private final Supplier<CompletableFuture<Void>> round;
    private List<Runnable> waiting = new ArrayList<>();
    private boolean asking;

    /// @param round asks the others; completes when a majority agreed, fails when this controller
    ///   does not lead
    LeadProof(Supplier<CompletableFuture<Void>> round) {
        this.round = round;
    }

    /// Does something once it is proved that this controller led at a moment after this call; never
    /// when it did not.
    void then(Runnable work) {
        synchronized (this) {
            waiting.add(work);
            if (asking) {
                return;
            }
            asking = true;
        }
        ask();
    }

    private void ask() {
        for (List<Runnable> batch = next(); !batch.isEmpty(); batch = next()) {
            CompletableFuture<Void> answer = begin();
            if (!answer.isDone()) {
                List<Runnable> held = batch;
                answer.whenComplete((_, refused) -> {
                    finish(held, refused == null);
                    ask();
                });
                return;
            }
            finish(batch, !answer.isCompletedExceptionally());
        }
    }

    /// Whatever goes wrong in one round, the next one must begin: all leases hang on it.
    private CompletableFuture<Void> begin() {
        try {
            return round.get();
        } catch (RuntimeException closed) {
            return CompletableFuture.failedFuture(closed);
        }
    }

    private synchronized List<Runnable> next() {
        List<Runnable> batch = waiting;
        waiting = new ArrayList<>();
        asking = !batch.isEmpty();
        return batch;
    }

    private static void finish(List<Runnable> batch, boolean leads) {
        if (!leads) {
            return;
        }
        for (Runnable work : batch) {
            try {
                work.run();
            } catch (RuntimeException violation) {
                LOG.error(
                        "an action that waited for the confirmation of leadership failed",
                        violation);
            }
        }
    }
}
