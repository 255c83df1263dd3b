package io.stoker.simulator.edge.page;

import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.pool.PoolResult;
import java.util.List;

/// The pools in a run's report: one table, and each one's nodes over time.
final class PoolSections {
    private static final List<String> COLUMNS =
            List.of(
                    "pool",
                    "node-hours",
                    "GPU-hours",
                    "peak nodes",
                    "resumes",
                    "failed resumes",
                    "suspends");

    private PoolSections() {}

    static void draw(Markup out, List<PoolResult> pools) {
        if (pools.isEmpty()) {
            return;
        }
        out.raw("<section class=\"wide\">").element("h2", "", "Pools").raw("<table><tr>");
        COLUMNS.forEach(column -> out.element("th", "", column));
        for (PoolResult pool : pools) {
            out.raw("</tr><tr>").element("td", "", pool.name());
            pool.numbers().values().forEach(value -> out.element("td", "", Plain.number(value)));
        }
        out.raw("</tr></table></section>");
        pools.forEach(pool -> chart(out, pool));
    }

    private static void chart(Markup out, PoolResult pool) {
        double[] at = pool.timeline().stream().mapToDouble(PoolResult.Point::seconds).toArray();
        double[] nodes = pool.timeline().stream().mapToDouble(PoolResult.Point::nodes).toArray();
        String title = "Nodes of " + pool.name();
        out.raw("<section class=\"wide\">").element("h2", "", title);
        new LineChart(
                        Scale.upTo(Math.max(1, at[at.length - 1])),
                        Scale.upTo(pool.max()),
                        true,
                        Plain::number)
                .draw(
                        out,
                        title,
                        List.of(new LineChart.Curve("booting or up", at, nodes, true, true)));
        out.raw("</section>");
    }
}
