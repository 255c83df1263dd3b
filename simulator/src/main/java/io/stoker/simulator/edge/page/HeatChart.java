package io.stoker.simulator.edge.page;

import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.report.HeatMap;
import java.util.List;

/// How full racks were over time, a row a rack, the fuller the stronger. Neighbouring cells of one
/// strength are drawn as one, so that a hundred racks stay a small file.
final class HeatChart {

    private static final int LEVELS = 10;
    private static final int WIDTH = 1_540;
    private static final int LEFT = 130;
    private static final int BOTTOM = 20;

    private HeatChart() {}

    static void draw(Markup out, HeatMap heat) {
        List<HeatMap.Row> rows = heat.rows();
        int columns = rows.getFirst().heldRatios().size();
        double cell = (double) (WIDTH - LEFT) / columns;
        int tall = Math.clamp(640 / rows.size(), 6, 18);
        int height = rows.size() * tall + BOTTOM;
        out.raw("<svg viewBox=\"0 0 " + WIDTH + " " + height + "\" role=\"img\" aria-label=\"");
        out.text("GPUs held by %d places over time".formatted(rows.size())).raw("\">");
        Markup[] levels = new Markup[LEVELS + 1];
        for (int level = 0; level <= LEVELS; level++) {
            levels[level] = new Markup();
        }
        int named = Math.max(1, (11 + tall - 1) / tall);
        for (int row = 0; row < rows.size(); row++) {
            List<Double> ratios = rows.get(row).heldRatios();
            for (int first = 0; first < columns; ) {
                int level = level(ratios.get(first));
                int next = first + 1;
                while (next < columns && level(ratios.get(next)) == level) {
                    next++;
                }
                levels[level]
                        .raw("M")
                        .at(LEFT + first * cell)
                        .raw(" " + row * tall + "H")
                        .at(LEFT + next * cell)
                        .raw("v" + (tall - 1) + "H")
                        .at(LEFT + first * cell)
                        .raw("Z");
                first = next;
            }
            if (row % named == 0) {
                out.raw("<text class=\"up\" x=\"" + (LEFT - 6) + "\" y=\"");
                out.raw(row * tall + Math.max(8, tall - 4) + "\">");
                out.text(shortened(rows.get(row).name())).raw("</text>");
            }
        }
        for (int level = 0; level <= LEVELS; level++) {
            String path = levels[level].toString();
            if (!path.isEmpty()) {
                out.raw("<path class=\"heat\" fill-opacity=\"" + (0.06 + 0.094 * level));
                out.raw("\" d=\"" + path + "\"><title>" + level * 10 + " % held</title></path>");
            }
        }
        Scale time = Scale.upTo(columns * heat.columnSeconds());
        for (double tick : time.ticks(true)) {
            out.raw("<text class=\"across\" x=\"").at(LEFT + time.place(tick) * (WIDTH - LEFT));
            out.raw("\" y=\"" + (height - 5) + "\">").text(Plain.span(tick)).raw("</text>");
        }
        out.raw("</svg>");
    }

    private static int level(double ratio) {
        return (int) Math.round(Math.clamp(ratio, 0, 1) * LEVELS);
    }

    private static String shortened(String name) {
        return name.length() <= 20 ? name : name.substring(0, 19) + "…";
    }
}
