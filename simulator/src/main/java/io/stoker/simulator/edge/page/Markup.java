package io.stoker.simulator.edge.page;

import java.util.List;

/// Writes HTML and SVG. Text is always escaped; only this package's own words are markup.
final class Markup {

    private final StringBuilder out = new StringBuilder(1 << 16);

    /// Adds markup as it stands.
    Markup raw(String markup) {
        out.append(markup);
        return this;
    }

    /// Adds text of others, such as a job's name.
    Markup text(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '&' -> out.append("&amp;");
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '"' -> out.append("&quot;");
                case '\'' -> out.append("&#39;");
                default -> out.append(c < ' ' && c != '\n' ? ' ' : c);
            }
        }
        return this;
    }

    /// Adds an element that holds nothing but text.
    Markup element(String tag, String attributes, String text) {
        raw("<" + tag + (attributes.isEmpty() ? "" : " " + attributes) + ">").text(text);
        return raw("</" + tag + ">");
    }

    /// Begins a page, up to its content.
    Markup begin(String title) {
        raw("<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">");
        raw("<meta name=\"viewport\" content=\"width=device-width\">").element("title", "", title);
        return raw("<style>").raw(ReportPage.style()).raw("</style></head><body><main>");
    }

    Markup table(List<String> headings, List<List<String>> rows) {
        raw("<table><tr>");
        headings.forEach(heading -> element("th", "", heading));
        for (List<String> row : rows) {
            raw("</tr><tr>");
            row.forEach(cell -> element("td", "", cell));
        }
        return raw("</tr></table>");
    }

    Markup figure(String what, String value) {
        return raw("<div>").element("b", "", value).element("span", "", what).raw("</div>");
    }

    /// Adds a coordinate, with a tenth at most.
    Markup at(double value) {
        long tenths = Math.round(value * 10);
        out.append(tenths / 10);
        if (tenths % 10 != 0) {
            out.append('.').append(Math.abs(tenths % 10));
        }
        return this;
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
