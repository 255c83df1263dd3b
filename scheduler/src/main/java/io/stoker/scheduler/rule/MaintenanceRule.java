package io.stoker.scheduler.rule;

import io.stoker.model.PendingReason;
import io.stoker.model.ReservationImage;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// Nothing starts on a node that would still run when its maintenance begins.
record MaintenanceRule(RuleContext context) implements Rule {
    @Override
    public boolean restrictsPlaces() {
        return true;
    }

    @Override
    public void exclude(Run run, Exclusions out) {
        windows(run.fromAt())
                .forEach(window -> {
                    var reason =
                            new PendingReason.MaintenanceWindow(
                                    window.spec().name(), window.startAt(), window.endAt());
                    ReservationRule.excludeDuring(context, window, run, reason, out);
                });
    }

    @Override
    public void exclusionEnds(long at, LongConsumer times) {
        windows(at).mapToLong(ReservationImage::endAt).forEach(times);
    }

    private Stream<ReservationImage> windows(long at) {
        return context.windowsAfter(at).stream().filter(window -> window.spec().maintenance());
    }
}
