package io.stoker.simulator.edge.page;

import io.stoker.simulator.plan.Plain;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.DoubleFunction;

/// Curves over one axis, drawn as SVG that follows the width of the page.
final class LineChart {

    private static final int WIDTH = 760;
    private static final int HEIGHT = 230;
    private static final int LEFT = 52;
    private static final int RIGHT = 12;
    private static final int TOP = 10;
    private static final int BOTTOM = 26;

    /// One curve.
    ///
    /// @param xs rising
    /// @param steps whether a value holds until the next point
    /// @param filled whether the area below it is tinted
    record Curve(String name, double[] xs, double[] ys, boolean steps, boolean filled) {}

    private final Scale across;
    private final Scale up;
    private final boolean time;
    private final Markup marks = new Markup();
    private boolean timeUp;
    private OptionalDouble goal = OptionalDouble.empty();
    private final DoubleFunction<String> upWords;

    /// @param time whether `across` counts seconds
    /// @param upWords how values on the other axis are written
    LineChart(Scale across, Scale up, boolean time, DoubleFunction<String> upWords) {
        this.across = across;
        this.up = up;
        this.time = time;
        this.upWords = upWords;
    }

    /// The values are seconds.
    LineChart ofTimes() {
        timeUp = true;
        return this;
    }

    /// Draws this level as a dashed line, and each point as a dot.
    LineChart withGoal(double level) {
        goal = OptionalDouble.of(level);
        return this;
    }

    /// Marks one point that belongs to no curve.
    void mark(double at, double value, String label) {
        boolean left = across.place(at) > 0.5;
        marks.raw("<circle r=\"5\" fill=\"currentColor\" cx=\"")
                .at(x(at))
                .raw("\" cy=\"")
                .at(y(value));
        marks.raw("\"/><text text-anchor=\"" + (left ? "end" : "start") + "\" x=\"")
                .at(x(at) + (left ? -10 : 10));
        marks.raw("\" y=\"").at(y(value) + 2).raw("\">").text(label).raw("</text>");
    }

    /// Draws up to four curves, with a legend where there are several.
    ///
    /// @param summary what the picture shows, for those who cannot see it
    void draw(Markup out, String summary, List<Curve> curves) {
        out.raw("<svg viewBox=\"0 0 " + WIDTH + " " + HEIGHT + "\" role=\"img\" aria-label=\"")
                .text(summary)
                .raw("\">");
        axes(out);
        goal.ifPresent(level -> {
            out.raw("<path class=\"goal\" d=\"M" + LEFT + " ")
                    .at(y(level))
                    .raw("H" + (WIDTH - RIGHT));
            out.raw("\"/><text class=\"up\" x=\"" + (WIDTH - RIGHT) + "\" y=\"")
                    .at(y(level) - 4)
                    .raw("\">goal</text>");
        });
        for (int i = 0; i < curves.size(); i++) {
            curve(out, curves.get(i), "abcd".charAt(i % 4));
        }
        out.raw(marks + "</svg>");
        if (curves.size() > 1) {
            out.raw("<p class=\"legend\">");
            for (int i = 0; i < curves.size(); i++) {
                out.raw("<span><i class=\"" + "abcd".charAt(i % 4) + "\"></i>")
                        .text(curves.get(i).name())
                        .raw("</span>");
            }
            out.raw("</p>");
        }
    }

    private void axes(Markup out) {
        for (double tick : up.ticks(timeUp)) {
            double y = y(tick);
            out.raw("<path class=\"grid\" d=\"M" + LEFT + " ").at(y).raw("H" + (WIDTH - RIGHT));
            out.raw("\"/><text class=\"up\" x=\"" + (LEFT - 6) + "\" y=\"").at(y + 4).raw("\">");
            out.text(upWords.apply(tick)).raw("</text>");
        }
        for (double tick : across.ticks(time)) {
            double x = x(tick);
            out.raw("<path class=\"grid\" d=\"M").at(x).raw(" " + (HEIGHT - BOTTOM) + "v4\"/>");
            out.raw("<text class=\"across\" x=\"").at(x).raw("\" y=\"" + (HEIGHT - 8) + "\">");
            out.text(time ? Plain.span(tick) : Plain.number(tick)).raw("</text>");
        }
    }

    private void curve(Markup out, Curve curve, char colour) {
        int points = curve.xs().length;
        if (points == 0) {
            return;
        }
        Markup path = new Markup();
        for (int i = 0; i < points; i++) {
            double x = x(curve.xs()[i]);
            if (goal.isPresent()) {
                out.raw("<circle r=\"2.5\" class=\"line " + colour + "\" cx=\"")
                        .at(x)
                        .raw("\" cy=\"")
                        .at(y(curve.ys()[i]))
                        .raw("\"/>");
            }
            if (i > 0 && curve.steps()) {
                path.raw("H").at(x).raw("V").at(y(curve.ys()[i]));
            } else {
                path.raw(i == 0 ? "M" : "L").at(x).raw(" ").at(y(curve.ys()[i]));
            }
        }
        if (curve.filled()) {
            out.raw("<path class=\"fill " + colour + "\" d=\"" + path + "V");
            out.at(y(0)).raw("H").at(x(curve.xs()[0])).raw("Z\"/>");
        }
        out.raw("<path class=\"line " + colour + "\" d=\"" + path + "\"><title>");
        out.text(curve.name()).raw("</title></path>");
    }

    private double x(double value) {
        return LEFT + across.place(value) * (WIDTH - LEFT - RIGHT);
    }

    private double y(double value) {
        return HEIGHT - BOTTOM - up.place(value) * (HEIGHT - TOP - BOTTOM);
    }
}
