package io.stoker.scheduler.rule;

import java.util.function.LongConsumer;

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
        context.windows()
                .index(true)
                .forEachAfter(at, context.now(), window -> times.accept(window.endAt()));
    }
}
