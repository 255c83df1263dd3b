package io.stoker.server.api.lab;

import io.stoker.model.command.PriceCommand;
import io.stoker.model.cost.Curve;
import io.stoker.model.cost.Prices;
import io.stoker.model.cost.Rate;
import io.stoker.server.api.cost.PriceBody;
import io.stoker.server.api.cost.PriceRoutes;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Tree;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The section `prices`: for each name a period, or a list of periods. Used time keeps its price,
/// so only the present and the future are written and compared.
final class PriceSection {

    private static final long DAY_MILLIS = 24 * Curve.HOUR_MILLIS;

    private PriceSection() {}

    static Map<String, Object> write(Prices prices, long now) {
        var all = new TreeMap<String, Object>();
        for (Rate rate : prices.rates()) {
            List<Map<String, Object>> periods = write(fromNow(rate.periods(), now), now);
            if (!periods.isEmpty()) {
                all.put(rate.name(), periods.size() == 1 ? periods.getFirst() : periods);
            }
        }
        return all;
    }

    static void read(Fields prices, List<String> names, LabPlan plan) {
        var known = new TreeMap<String, List<Rate.Period>>();
        plan.views.prices().rates().forEach(rate -> known.put(rate.name(), rate.periods()));
        var named = new TreeSet<String>();
        for (String given : names) {
            List<Fields> periods =
                    prices.tree(given).orElse(null) instanceof Tree.Items
                            ? prices.maps(given)
                            : prices.map(given).stream().toList();
            String name = PriceRoutes.name(given, plan.views);
            if (!named.add(name) || periods.isEmpty()) {
                prices.wrong(
                        given,
                        "expected %s once, with a price such as {value: 2.5}".formatted(name));
            }
            var before = fromNow(known.getOrDefault(name, List.of()), plan.now);
            var after =
                    set(
                            name,
                            before,
                            fromNow(
                                    periods.stream().map(one -> period(one, plan.now)).toList(),
                                    plan.now),
                            plan);
            if (!after.equals(before)) {
                plan.describe(
                        "price",
                        name,
                        write(before, plan.now).isEmpty(),
                        described(before, plan.now),
                        described(after, plan.now),
                        _ -> "");
            }
        }
        known.forEach((name, periods) -> {
            var before = fromNow(periods, plan.now);
            if (!named.contains(name)
                    && !write(before, plan.now).isEmpty()
                    && plan.deletes("price", name)) {
                set(name, before, new TreeMap<>(), plan);
            }
        });
        named.addAll(known.keySet());
        if (named.size() > Rate.MAX_RATES) {
            prices.wrong(
                    names.getLast(),
                    "expected at most %d prices, found %d; let * cover GPU types"
                            .formatted(Rate.MAX_RATES, named.size()));
        }
    }

    private static Rate.Period period(Fields fields, long now) {
        Rate.Period period = PriceBody.readOfFile(fields, now);
        fields.finish();
        return period;
    }

    /// {@return the periods afterwards} One that the file lacks cannot be removed, so pruning gives
    /// it the file's price of that time.
    private static NavigableMap<Long, Optional<Curve>> set(
            String name,
            NavigableMap<Long, Optional<Curve>> before,
            NavigableMap<Long, Optional<Curve>> wanted,
            LabPlan plan) {
        var after = new TreeMap<>(before);
        var times = new TreeSet<>(wanted.keySet());
        if (plan.prune) {
            times.addAll(before.keySet());
        }
        for (long fromAt : times) {
            Optional<Curve> curve = at(wanted, fromAt);
            if (!curve.equals(at(after, fromAt))) {
                after.put(fromAt, curve);
                plan.add(
                        LabPlan.Phase.SET,
                        at ->
                                new PriceCommand.SetRate(
                                        at, name, new Rate.Period(fromAt, curve), plan.by));
            }
        }
        return after;
    }

    private static Optional<Curve> at(NavigableMap<Long, Optional<Curve>> periods, long time) {
        return Optional.ofNullable(periods.floorEntry(time)).flatMap(Map.Entry::getValue);
    }

    /// {@return the curves by their start, which is `now` for the one in force}
    private static NavigableMap<Long, Optional<Curve>> fromNow(
            List<Rate.Period> periods, long now) {
        var curves = new TreeMap<Long, Optional<Curve>>();
        periods.stream()
                .sorted(Comparator.comparingLong(Rate.Period::fromAt))
                .forEach(period ->
                        curves.put(
                                Math.max(now, period.fromAt()),
                                period.curve()
                                        .map(curve ->
                                                curve.values().size() == 1
                                                        ? Curve.constant(curve.valueAt(0))
                                                        : curve)));
        return curves;
    }

    private static Map<String, Object> described(
            NavigableMap<Long, Optional<Curve>> periods, long now) {
        var keys = new LinkedHashMap<String, Object>();
        for (Map<String, Object> period : write(periods, now)) {
            String from = period.containsKey("from") ? " from " + period.remove("from") : "";
            period.forEach((key, value) -> keys.put(key + from, value));
        }
        return keys;
    }

    private static List<Map<String, Object>> write(
            NavigableMap<Long, Optional<Curve>> periods, long now) {
        var written = new ArrayList<Map<String, Object>>();
        periods.forEach((fromAt, curve) -> {
            if (!curve.equals(at(periods, fromAt - 1))) {
                written.add(write(fromAt, curve.orElse(null), now));
            }
        });
        return written;
    }

    private static Map<String, Object> write(long fromAt, @Nullable Curve curve, long now) {
        var keys = new LinkedHashMap<String, Object>();
        if (fromAt > now) {
            keys.put("from", Instant.ofEpochMilli(fromAt).toString());
        }
        if (curve == null || curve.values().size() == 1) {
            keys.put("value", curve == null ? PriceBody.UNSET : curve.valueAt(0));
        } else if (Math.abs(curve.originAt()) < DAY_MILLIS) {
            keys.put("hourly", curve.values());
            keys.put(
                    "utcOffset",
                    ZoneOffset.ofTotalSeconds((int) (-curve.originAt() / 1_000)).getId());
        } else {
            // A series counts its steps from its start, also when that has passed.
            keys.put("from", Instant.ofEpochMilli(curve.originAt()).toString());
            keys.put("series", curve.values());
            keys.put("step", Quantities.durationText(curve.stepMillis()));
        }
        return keys;
    }
}
