package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.PendingReason;
import io.stoker.model.ReservationImage;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.LongConsumer;

/// A job that names a reservation starts only there, while it is open. Other jobs must be gone
/// before it begins.
record ReservationRule(RuleContext context) implements Rule {
    static String scope(JobSpec job) {
        return job.reservation().orElse("");
    }

    @Override
    public Optional<PendingReason> refuses(Run run) {
        if (run.spec().reservation().isEmpty()) {
            return Optional.empty();
        }
        String name = run.spec().reservation().get();
        Optional<ReservationImage> own = context.windows().find(name);
        if (own.isEmpty()) {
            return Optional.of(new PendingReason.ReservationGone(name));
        }
        boolean open =
                run.fromAt() >= own.get().startAt()
                        && run.fromAt() + run.delayMillis() < own.get().endAt();
        return open
                ? Optional.empty()
                : Optional.of(new PendingReason.ReservationNotOpen(name, own.get().startAt()));
    }

    @Override
    public boolean restrictsPlaces() {
        return context.windows().anyReserved();
    }

    @Override
    public void exclude(Run run, Exclusions out) {
        refuses(run).ifPresent(reason -> out.nodes(allNodes(), reason));
        for (ReservationImage window : context.windowsAfter(run.fromAt())) {
            String name = window.spec().name();
            if (name.equals(scope(run.spec()))) {
                var reason = new ReservedNodesBusy(name);
                BitSet others = allNodes();
                window.nodes().forEach(others::clear);
                out.nodes(others, reason);
                context.windows()
                        .singleGpus(window)
                        .forEach((node, mask) -> out.gpus(node, ~mask, reason));
            } else if (!window.spec().maintenance()) {
                excludeDuring(
                        context,
                        window,
                        run,
                        new PendingReason.ReservedForOthers(name, window.startAt(), window.endAt()),
                        out);
            }
        }
    }

    private BitSet allNodes() {
        var all = new BitSet();
        all.set(0, context.free().nodeLimit());
        return all;
    }

    /// Excludes a window's nodes and GPUs if the run overlaps it in time.
    static void excludeDuring(
            RuleContext context,
            ReservationImage window,
            Run run,
            PendingReason reason,
            Exclusions out) {
        if (window.startAt() < run.untilAt() && window.endAt() > run.fromAt()) {
            var whole = new BitSet();
            window.nodes().forEach(whole::set);
            context.windows()
                    .singleGpus(window)
                    .forEach((node, mask) -> {
                        whole.clear(node);
                        out.gpus(node, mask, reason);
                    });
            out.nodes(whole, reason);
        }
    }

    @Override
    public void exclusionEnds(long at, LongConsumer times) {
        for (ReservationImage window : context.windowsAfter(at)) {
            if (!window.spec().maintenance()) {
                times.accept(window.startAt());
                times.accept(window.endAt());
            }
        }
    }

    record ReservedNodesBusy(String name) implements PendingReason.Further {
        @Override
        public String code() {
            return "ReservedNodesBusy";
        }

        @Override
        public String message() {
            return "there is room only outside its reservation " + name;
        }
    }
}
