package io.stoker.dist.verb.simulate;

import io.stoker.api.table.CellText;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Spans;
import io.stoker.control.forecast.RunTimeBasis;
import io.stoker.simulator.whatif.Measure;
import io.stoker.simulator.whatif.Outlook;
import io.stoker.spec.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;

/// Prints courses of a cluster side by side.
///
/// @param jobs whose starts are shown
/// @param asItIs the course without a change
/// @param changed the others
record WhatIfTable(WhatIfSource source, List<Long> jobs, Outlook asItIs, List<Outlook> changed) {

    private static final String PRICES = "prices that neither you nor the cluster gave are assumed";

    /// Measures that are absent when it never comes to that.
    private static final Set<Measure> ENDS = Set.of(Measure.QUEUE_EMPTY, Measure.WORK_DONE);

    /// One line: a measure or the start of a job.
    ///
    /// @param value of a run
    private record Line(
            String key,
            String words,
            Measure.Unit unit,
            String absent,
            Function<Outlook.Run, OptionalDouble> value) {}

    void print(Session session, OutputFormat format) {
        boolean people = format.forPeople();
        List<Listing.Column<Json>> columns = new ArrayList<>();
        columns.add(Listing.Column.left("", row -> row.at(people ? "words" : "key").text()));
        columns.add(Listing.Column.right("as it is", row -> cell(row, "asItIs", people)));
        for (int i = 0; i < changed.size(); i++) {
            String key = "change" + i;
            columns.add(
                    Listing.Column.right(changed.get(i).title(), row -> cell(row, key, people)));
            if (people) {
                String chance = "chance" + i;
                columns.add(
                        Listing.Column.right(
                                "", row -> difference(row, key, row.at(chance).truth())));
            }
        }
        new Listing<Json>("measure", row -> row.at("key").text(), columns)
                .print(session, format, json(), rows());
        if (people) {
            session.out().flush(); // What is said goes below the table.
            notes().forEach(session::say);
        }
    }

    private List<Line> lines() {
        List<Line> lines = new ArrayList<>();
        for (Measure each : Measure.values()) {
            lines.add(
                    new Line(
                            each.key(),
                            each.words(),
                            each.unit(),
                            ENDS.contains(each) ? "never" : "-",
                            run -> run.measure(each)));
        }
        for (long job : jobs) {
            lines.add(
                    new Line(
                            "startSeconds." + job,
                            "job %d starts after".formatted(job),
                            Measure.Unit.SECONDS,
                            "never",
                            run -> run.start(job)));
        }
        return lines;
    }

    private List<Json> rows() {
        List<Json> rows = new ArrayList<>();
        for (Line line : lines()) {
            Map<String, Json> row = new LinkedHashMap<>();
            row.put("key", Json.of(line.key()));
            row.put("words", Json.of(line.words()));
            row.put("unit", Json.of(line.unit().name()));
            row.put("absent", Json.of(line.absent()));
            row.put("asItIs", number(asItIs.mean(line.value())));
            for (int i = 0; i < changed.size(); i++) {
                row.put("change" + i, number(changed.get(i).mean(line.value())));
                row.put(
                        "chance" + i,
                        Json.of(changed.get(i).mayDifferByChance(asItIs, line.value())));
            }
            rows.add(new Json.Obj(row));
        }
        return rows;
    }

    private static Json number(OptionalDouble value) {
        return value.isPresent() ? new Json.Num(text(value.getAsDouble())) : Json.NULL;
    }

    private static String text(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : String.format(Locale.ROOT, "%.6f", value);
    }

    private static String cell(Json row, String key, boolean people) {
        Json value = row.at(key);
        if (!people) {
            return value.text();
        }
        return value.absent()
                ? row.at("absent").text()
                : shown(Measure.Unit.valueOf(row.at("unit").text()), value.number());
    }

    private static String shown(Measure.Unit unit, double value) {
        return switch (unit) {
            case SECONDS -> CellText.age(Math.round(value));
            case RATIO -> String.format(Locale.ROOT, "%.1f %%", value * 100);
            case COUNT ->
                    value == Math.rint(value)
                            ? Long.toString((long) value)
                            : String.format(Locale.ROOT, "%.1f", value);
            case GPU_HOURS -> String.format(Locale.ROOT, "%.1f GPU-h", value);
            case DOLLARS -> String.format(Locale.ROOT, "$%.2f", value);
        };
    }

    private static String difference(Json row, String key, boolean chance) {
        if (row.at(key).absent() || row.at("asItIs").absent()) {
            return row.at(key).absent() == row.at("asItIs").absent() ? "=" : "";
        }
        Measure.Unit unit = Measure.Unit.valueOf(row.at("unit").text());
        double more = row.at(key).number() - row.at("asItIs").number();
        String size = shown(unit, Math.abs(more));
        if (size.equals(shown(unit, 0)) || size.equals("0.0")) {
            return "=";
        }
        String points = unit == Measure.Unit.RATIO ? size.replace(" %", " points") : size;
        return (chance ? "~" : "") + (more > 0 ? "+" : "-") + points;
    }

    private List<String> notes() {
        long now = source.outset().now();
        String from = Spans.time(Instant.ofEpochMilli(now));
        List<String> notes = new ArrayList<>();
        notes.add(
                "simulated: the scheduler ran on a copy of the state at %s, %s"
                        .formatted(
                                from,
                                asItIs.runs() == 1
                                        ? "once per column"
                                        : asItIs.runs() + " times per column"));
        notes.add(basis());
        notes.add("future jobs: " + source.load());
        if (changed.stream().anyMatch(each -> !byChance(each).isEmpty())) {
            notes.add("~ this difference may be due to chance: other seeds could reverse it");
        }
        if (asItIs.cutShort() || changed.stream().anyMatch(Outlook::cutShort)) {
            notes.add(
                    "note: a run reached the step limit and ended early, so its results are partial");
        }
        return notes;
    }

    /// {@return lines whose difference may be chance}
    private List<Line> byChance(Outlook change) {
        return lines().stream()
                .filter(line -> change.mayDifferByChance(asItIs, line.value()))
                .toList();
    }

    private String basis() {
        return "run times: %s; %s; %s".formatted(runTimes(), asItIs.basis(), PRICES);
    }

    private String runTimes() {
        List<String> parts = new ArrayList<>();
        for (Map.Entry<RunTimeBasis, Integer> each : asItIs.bases().entrySet()) {
            parts.add("%d by %s".formatted(each.getValue(), each.getKey().words()));
        }
        return parts.isEmpty() ? "as recorded" : String.join(", ", parts);
    }

    private Json json() {
        Map<String, Json> members = new LinkedHashMap<>();
        members.put("kind", Json.of("WhatIf"));
        members.put("from", Json.of(Instant.ofEpochMilli(source.outset().now()).toString()));
        members.put("simulated", Json.of(true));
        members.put("runs", Json.of(asItIs.runs()));
        members.put("load", Json.of(source.load()));
        members.put("basis", Json.of(basis()));
        members.put("asItIs", json(asItIs));
        members.put("changes", new Json.Arr(changed.stream().map(this::json).toList()));
        return new Json.Obj(members);
    }

    private Json json(Outlook outlook) {
        Map<String, Json> members = new LinkedHashMap<>();
        if (!outlook.title().isEmpty()) {
            members.put("change", Json.of(outlook.title()));
        }
        if (outlook != asItIs) {
            members.put(
                    "mayBeChance",
                    new Json.Arr(
                            byChance(outlook).stream().map(each -> Json.of(each.key())).toList()));
        }
        members.put("cutShort", Json.of(outlook.cutShort()));
        Map<String, Json> measures = new LinkedHashMap<>();
        for (Line line : lines()) {
            measures.put(line.key(), number(outlook.mean(line.value())));
        }
        members.put("measures", new Json.Obj(measures));
        return new Json.Obj(members);
    }
}
