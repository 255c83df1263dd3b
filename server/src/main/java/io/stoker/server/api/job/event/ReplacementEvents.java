package io.stoker.server.api.job.event;

import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.event.ReplacementEvent.GangResumed;
import io.stoker.model.event.ReplacementEvent.GangWaiting;
import io.stoker.model.event.ReplacementEvent.JoinReportsBegan;
import io.stoker.model.event.ReplacementEvent.ReplacementCancelled;
import io.stoker.model.event.ReplacementEvent.ReplacementPlaced;
import io.stoker.model.event.ReplacementEvent.ReplacementRequested;
import io.stoker.model.event.ReplacementEvent.WorkerReplaced;
import io.stoker.model.worker.Replacement;
import io.stoker.server.api.resource.EventText;
import java.util.Locale;

/// The events of worker replacement, as sentences and fields.
public final class ReplacementEvents {
    private ReplacementEvents() {}

    public static EventText describe(String job, ReplacementEvent event) {
        EventText text =
                switch (event) {
                    case ReplacementRequested(_, _, Replacement one) ->
                            about(
                                            job,
                                            one,
                                            (one.isMove() ? "moves" : "needs a replacement")
                                                    + EventText.tail(one.reason()))
                                    .warning(!one.isMove());
                    case ReplacementPlaced(_, _, Replacement one) ->
                            about(
                                    job,
                                    one,
                                    "has a place for its new worker, member " + one.successor());
                    case WorkerReplaced(_, _, Replacement one) ->
                            about(
                                    job,
                                    one,
                                    "was replaced by member " + one.successor() + cost(one));
                    case ReplacementCancelled(_, _, Replacement one, String reason) ->
                            about(job, one, "was not replaced" + cost(one) + EventText.tail(reason))
                                    .warning(true);
                    case GangWaiting _ ->
                            EventText.of("%s has too few workers, and waits for replacements", job)
                                    .warning(true);
                    case GangResumed e ->
                            EventText.of(
                                            "%s goes on after waiting %.1f s",
                                            job, e.waitedMillis() / 1000.0)
                                    .with("waitedSeconds", e.waitedMillis() / 1000.0);
                    case JoinReportsBegan _ ->
                            EventText.of("%s reports when its workers have joined", job);
                };
        return text.with("epoch", event.epoch());
    }

    private static String cost(Replacement one) {
        return String.format(
                Locale.ROOT,
                " (%.1f s, %.1f GPU-seconds lost)",
                (one.closedAt() - one.requestedAt()) / 1000.0,
                one.lostGpuMillis() / 1000.0);
    }

    private static EventText about(String job, Replacement one, String what) {
        return EventText.of("rank %d of %s %s", one.rank(), job, what)
                .with("rank", one.rank())
                .with("memberNumber", one.member())
                .with("successor", one.isPlaced() ? one.successor() : null)
                .with("cause", one.exit().cause().name())
                .with("lostGpuSeconds", one.closedAt() == 0 ? null : one.lostGpuMillis() / 1000.0);
    }
}
