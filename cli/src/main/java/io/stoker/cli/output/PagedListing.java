package io.stoker.cli.output;

import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.client.Items;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import io.stoker.spec.json.YamlWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Prints a list page by page, so that memory does not grow with its length.
public final class PagedListing<T> implements Consumer<Items<T>> {

    /// A table needs its rows to know its widths; a longer one is printed in parts.
    private static final int TABLE_ROWS = 10_000;

    private static final String ITEMS_END = "]\n}";

    private final Listing<T> listing;
    private final Session session;
    private final OutputFormat format;
    private final List<T> rows = new ArrayList<>();
    private long shown;
    private long total;
    private boolean begun;

    public PagedListing(Listing<T> listing, Session session, OutputFormat format) {
        this.listing = listing;
        this.session = session;
        this.format = format;
    }

    @Override
    public void accept(Items<T> page) {
        accept(page, List.of());
    }

    /// @param csv a header and rows, if the controller has written them in place of items
    public void accept(Items<T> page, List<byte[]> csv) {
        List<Json> items = page.json().at("items").items();
        total = Math.max(total, page.total());
        if (!begun && !page.json().at("metadata.warning").text().isEmpty()) {
            session.say("warning: " + page.json().at("metadata.warning").text());
        }
        switch (format) {
            case TABLE, WIDE -> {
                if (rows.size() >= TABLE_ROWS) {
                    table();
                }
                rows.addAll(page.values());
            }
            case CSV -> csv(page, csv);
            case JSON -> json(page.json(), items);
            case YAML -> yaml(page.json(), items);
            case JSONL -> items.forEach(item -> session.out().println(JsonWriter.line(item)));
            case NAME ->
                    page.values()
                            .forEach(item ->
                                    session.out()
                                            .println(
                                                    listing.kind()
                                                            + "/"
                                                            + listing.name().apply(item)));
        }
        shown += items.size();
        begun = true;
    }

    private void csv(Items<T> page, List<byte[]> written) {
        if (written.isEmpty()) {
            listing.csv(session, page.values(), !begun);
            return;
        }
        var lines = new StringBuilder();
        for (byte[] line : written.subList(begun ? 1 : 0, written.size())) {
            lines.append(new String(line, StandardCharsets.UTF_8)).append(System.lineSeparator());
        }
        session.out().print(lines);
        shown += written.size() - 1;
    }

    private void json(Json page, List<Json> items) {
        if (!begun) {
            String head = JsonWriter.pretty(with(page, List.of()));
            session.out().print(head.substring(0, head.length() - ITEMS_END.length()));
        }
        for (int i = 0; i < items.size(); i++) {
            session.out()
                    .print(
                            (shown + i == 0 ? "\n    " : ",\n    ")
                                    + JsonWriter.pretty(items.get(i)).replace("\n", "\n    "));
        }
        session.endOnError(ITEMS_END + "\n");
    }

    private void yaml(Json page, List<Json> items) {
        if (!begun && items.isEmpty()) {
            session.out().print(YamlWriter.write(page));
        }
        for (int i = 0; i < items.size(); i++) {
            boolean first = shown + i == 0;
            String text =
                    YamlWriter.write(
                            with(first ? page : new Json.Obj(Map.of()), items.subList(i, i + 1)));
            session.out().print(first ? text : text.substring(text.indexOf('\n') + 1));
        }
    }

    /// {@return the page with these items as its last member}
    private static Json with(Json page, List<Json> items) {
        Map<String, Json> members = new LinkedHashMap<>(page.fields());
        members.remove("items");
        members.put("items", new Json.Arr(items));
        return new Json.Obj(members);
    }

    private void table() {
        listing.table(session, format == OutputFormat.WIDE, rows);
        rows.clear();
    }

    /// Ends the list, and says on standard error if it was cut.
    public void finish() {
        if (!rows.isEmpty()) {
            table();
        }
        if (format == OutputFormat.JSON) {
            session.endOnError("");
            session.out().println((shown == 0 ? "" : "\n  ") + ITEMS_END);
        }
        Listing.noteCut(session, shown, total);
    }
}
