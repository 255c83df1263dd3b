package io.stoker.scheduler.rule;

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
        out.windows(
                context.windows()
                        .index(true)
                        .during(run.fromAt(), context.untilAt(run), context.now()));
    }

    @Override
    public void exclusionEnds(long at, LongConsumer times) {
        windows(at).mapToLong(ReservationImage::endAt).forEach(times);
    }

    private Stream<ReservationImage> windows(long at) {
        return context.windowsAfter(at).stream().filter(window -> window.spec().maintenance());
    }
}
