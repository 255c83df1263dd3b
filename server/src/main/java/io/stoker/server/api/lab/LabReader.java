package io.stoker.server.api.lab;

import io.stoker.api.ApiVersion;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.document.Tree;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reads a whole file, or one resource as the API shows it, into a [LabPlan].
record LabReader(
        LabPlan plan,
        QueueSection queues,
        PoolSection pools,
        SubmitterClock clock,
        List<FileProblem> problems) {

    void read(Tree file) {
        Fields top = Fields.ofFile(file, problems);
        top.choice("apiVersion", Map.of(ApiVersion.V1, true));
        String kind = top.text("kind").orElse("");
        switch (kind) {
            case "Lab" -> readSections(top);
            case "Queue", "Reservation", "NodePool" -> readShown(kind, top);
            default -> {
                top.wrong(
                        "kind",
                        "expected Lab, Queue, Reservation or NodePool, found "
                                + (kind.isEmpty() ? "none" : kind));
                readSections(top);
            }
        }
        top.finish();
    }

    private void readSections(Fields top) {
        top.map("policy")
                .ifPresent(policy -> {
                    PolicySection.read(policy, plan);
                    policy.finish();
                });
        section(top, "queues", queues::read);
        top.map("prices")
                .ifPresent(prices -> PriceSection.read(prices, names(top, "prices"), plan));
        section(top, "pools", pools::read);
        section(top, "reservations", new ReservationSection(plan, clock, pools)::read);
    }

    private void section(Fields top, String key, Consumer<Map<String, Fields>> reader) {
        top.map(key)
                .ifPresent(section -> {
                    var entries = new TreeMap<String, Fields>();
                    for (String name : names(top, key)) {
                        // A name without a value has no settings.
                        entries.put(
                                name,
                                section.map(name)
                                        .orElseGet(() ->
                                                Fields.ofFile(
                                                        new Tree.Entries(
                                                                List.of(), section.mark(name)),
                                                        problems)));
                    }
                    reader.accept(entries);
                    entries.values().forEach(Fields::finish);
                });
    }

    private static List<String> names(Fields top, String key) {
        return top.tree(key).orElse(null) instanceof Tree.Entries section
                ? section.values().stream().map(Tree.Entry::key).toList()
                : List.of();
    }

    private void readShown(String kind, Fields top) {
        top.tree("status");
        Optional<String> name = top.map("metadata").flatMap(metadata -> metadata.text("name"));
        if (name.isEmpty() || !(top.tree("spec").orElse(null) instanceof Tree.Entries shown)) {
            top.tree("spec");
            top.missing(
                    name.isEmpty() ? "metadata" : "spec",
                    "expected metadata.name and spec, as -o yaml prints them");
            return;
        }
        Fields spec =
                Fields.ofFile(
                        kind.equals("Reservation") ? ReservationSection.asWritten(shown) : shown,
                        problems);
        switch (kind) {
            case "Queue" -> queues.readShown(name.get(), spec);
            case "NodePool" -> pools.readShown(name.get(), spec);
            default -> new ReservationSection(plan, clock, pools).want(name.get(), spec);
        }
        spec.finish();
    }
}
