package io.stoker.server.api.lab;

import io.stoker.api.policy.LabChanges;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.Command;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

/// Collects what a file changes: the commands in the order in which they can succeed, and their
/// description. Belongs to one request.
final class LabPlan {

    /// Nodes are released before they are taken, and a queue is there before its reservation.
    enum Phase {
        RELEASE,
        SET,
        RESERVE,
        DELETE
    }

    final Views views;
    final long now;
    final String by;
    final boolean prune;
    final List<String> losses = new ArrayList<>();
    final List<String> notes = new ArrayList<>();
    final List<LabChanges.Change> changes = new ArrayList<>();

    private final Map<Phase, List<LongFunction<Command>>> parts = new EnumMap<>(Phase.class);

    LabPlan(Views views, long now, String by, boolean prune) {
        this.views = views;
        this.now = now;
        this.by = by;
        this.prune = prune;
    }

    void add(Phase phase, LongFunction<Command> part) {
        parts.computeIfAbsent(phase, _ -> new ArrayList<>()).add(part);
    }

    Command command(long at) {
        return new ApplySettings(
                at,
                parts.values().stream().flatMap(List::stream).map(part -> part.apply(at)).toList());
    }

    /// Describes a resource that is made or changed, by its keys in the file.
    ///
    /// @param unset what to show for a key that one side lacks
    void describe(
            String kind,
            String name,
            boolean created,
            Map<String, Object> before,
            Map<String, Object> after,
            UnaryOperator<String> unset) {
        var keys = new LinkedHashSet<>(after.keySet());
        keys.addAll(before.keySet());
        List<String> settings =
                keys.stream()
                        .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                        .map(key ->
                                key
                                        + ": "
                                        + (created
                                                ? ""
                                                : text(before.getOrDefault(key, unset.apply(key)))
                                                        + " -> ")
                                        + text(after.getOrDefault(key, unset.apply(key))))
                        .toList();
        changes.add(new LabChanges.Change(created ? "create" : "change", kind, name, settings));
    }

    /// {@return whether a resource that the file lacks is to be deleted}
    boolean deletes(String kind, String name) {
        if (prune) {
            changes.add(new LabChanges.Change("delete", kind, name, List.of()));
        } else {
            notes.add("%s %s is not in the file; --prune deletes it".formatted(kind, name));
        }
        return prune;
    }

    void keeps(String what, Collection<String> keys) {
        if (!keys.isEmpty()) {
            notes.add(
                    "%s keeps %s, which the file lacks; --prune resets that"
                            .formatted(what, String.join(", ", keys)));
        }
    }

    /// The weights of a learned order have many lines.
    private static String text(Object value) {
        String text = value.toString();
        return text.isEmpty()
                ? "none"
                : text.contains("\n") ? text.lines().findFirst().orElse("") + " ..." : text;
    }
}
