package io.stoker.server.api.lab;

import io.stoker.model.command.Command;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.reservation.ReservationSpec;
import io.stoker.model.reservation.ReservationSpecBuilder;
import io.stoker.model.schedule.CronRule;
import io.stoker.server.api.node.PoolNodes;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.jobfile.ReservationFields;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The section `reservations`. A reservation is replaced as a whole, in one command.
final class ReservationSection {

    private final LabPlan plan;
    private final SubmitterClock clock;
    private final PoolSection pools;
    private final SortedMap<String, ReservationSpec> before = new TreeMap<>();

    ReservationSection(LabPlan plan, SubmitterClock clock, PoolSection pools) {
        this.plan = plan;
        this.clock = clock;
        this.pools = pools;
        plan.views.reservations().forEach(one -> before.put(one.spec().name(), one.spec()));
    }

    static Map<String, Object> write(ReservationSpec spec) {
        var keys = new LinkedHashMap<String, Object>();
        keys.put("kind", spec.maintenance() ? "maintenance" : "");
        keys.put("start", Instant.ofEpochMilli(spec.startAt()).toString());
        keys.put(
                "duration",
                spec.durationMillis() == 0 ? "" : Quantities.durationText(spec.durationMillis()));
        keys.put("cron", spec.cron().map(CronRule::expression).orElse(""));
        keys.put("zone", spec.cron().map(CronRule::zone).orElse(""));
        keys.put("nodes", spec.place().nodes());
        keys.put("block", spec.place().block());
        keys.put("rack", spec.place().rack());
        keys.put("gpus", spec.place().gpus());
        keys.put("queues", spec.queues());
        keys.put("users", spec.users());
        keys.put("note", spec.note());
        keys.values().removeAll(List.of("", List.of(), 0));
        return keys;
    }

    void read(Map<String, Fields> reservations) {
        for (String name : before.keySet()) {
            if (!reservations.containsKey(name) && plan.deletes("reservation", name)) {
                delete(name);
                if (!before.get(name).maintenance()) {
                    plan.losses.add(
                            "reservation %s is deleted: its nodes are open to all".formatted(name));
                }
            }
        }
        reservations.forEach(this::want);
    }

    /// {@return the `spec` of a reservation as the API shows it, with the keys of the file}
    static Tree.Entries asWritten(Tree.Entries shown) {
        var entries = new ArrayList<Tree.Entry>();
        for (Tree.Entry entry : shown.values()) {
            if (!(entry.value() instanceof Tree.Scalar value)) {
                entries.add(entry);
            } else if (entry.key().equals("durationSeconds")) {
                Quantities.number(value.text())
                        .ifPresent(seconds ->
                                entries.add(
                                        new Tree.Entry(
                                                "duration",
                                                entry.keyMark(),
                                                Trees.of(
                                                        Quantities.durationText(
                                                                Math.round(
                                                                        seconds.doubleValue()
                                                                                * 1_000))))));
            } else if (!entry.key().equals("gpus") || !value.text().equals("0")) {
                entries.add(entry);
            }
        }
        return new Tree.Entries(entries, shown.mark());
    }

    void want(String name, Fields fields) {
        ReservationSpec known = before.get(name);
        if (!(ReservationFields.read(Optional.of(name), fields, clock).orElse(null)
                instanceof ReservationFields.Read read)) {
            return;
        }
        // Without `start` it began when it was first applied.
        ReservationSpec wanted =
                known == null || fields.has("start")
                        ? read.spec()
                        : ReservationSpecBuilder.builder(read.spec())
                                .startAt(known.startAt())
                                .build();
        long firstAt =
                wanted.cron()
                        .map(rule -> rule.nextAfter(Math.max(wanted.startAt(), plan.now) - 1))
                        .orElse(wanted.startAt());
        if (wanted.equals(known)) {
            return;
        }
        if (known == null && wanted.endOf(firstAt) <= plan.now) {
            plan.notes.add("reservation %s has ended; remove it from the file".formatted(name));
            return;
        }
        if (known != null) {
            delete(name);
            noteLosses(known, wanted);
        }
        numberNodes(wanted);
        plan.add(
                LabPlan.Phase.RESERVE,
                at -> new Command.CreateReservation(at, wanted, firstAt, plan.by));
        plan.describe(
                "reservation",
                name,
                known == null,
                known == null ? Map.of() : write(known),
                write(wanted),
                _ -> "");
    }

    private void delete(String name) {
        plan.add(LabPlan.Phase.RELEASE, at -> new Command.DeleteReservation(at, name, plan.by));
    }

    /// A node of a pool may be reserved before it has ever joined.
    private void numberNodes(ReservationSpec wanted) {
        Set<String> unknown =
                PoolNodes.withoutNumbers(
                        plan.views,
                        wanted.place().nodes().stream()
                                .map(node -> node.split(":", 2)[0])
                                .toList());
        for (PoolSpec pool : pools.wanted()) {
            List<String> own = pool.nodeNames().stream().filter(unknown::contains).toList();
            if (!own.isEmpty()) {
                plan.add(
                        LabPlan.Phase.RESERVE,
                        at -> new PoolCommand.NumberPoolNodes(at, pool.name(), own));
            }
        }
    }

    private void noteLosses(ReservationSpec known, ReservationSpec wanted) {
        List<String> lost =
                Stream.concat(
                                known.users().stream().filter(user -> !wanted.admits("", user)),
                                known.queues().stream()
                                        .filter(queue -> !wanted.admits(queue, ""))
                                        .map(queue -> "queue " + queue))
                        .toList();
        if (known.admits("", "") && !wanted.admits("", "")) {
            plan.losses.add("reservation %s is no longer open to all".formatted(known.name()));
        } else if (!lost.isEmpty()) {
            plan.losses.add(
                    "reservation %s no longer names %s"
                            .formatted(known.name(), String.join(", ", lost)));
        }
    }
}
