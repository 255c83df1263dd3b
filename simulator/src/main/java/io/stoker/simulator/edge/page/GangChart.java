package io.stoker.simulator.edge.page;

import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.report.GangLine;
import java.util.List;

/// Jobs over time, a row a job: pale while it waits, tinted while it starts, full while it runs, a
/// mark where an attempt was cut short.
final class GangChart {

    private static final int WIDTH = 1_540;
    private static final int LEFT = 190;
    private static final int TALL = 14;
    private static final int BOTTOM = 20;

    private GangChart() {}

    static void draw(Markup out, List<GangLine> gangs, double endSeconds) {
        Scale time = Scale.upTo(endSeconds);
        int height = gangs.size() * TALL + BOTTOM;
        out.raw("<svg viewBox=\"0 0 " + WIDTH + " " + height + "\" role=\"img\" aria-label=\"");
        out.text("%d jobs over time".formatted(gangs.size())).raw("\">");
        for (int row = 0; row < gangs.size(); row++) {
            GangLine gang = gangs.get(row);
            int top = row * TALL;
            out.raw("<text class=\"up\" x=\"" + (LEFT - 6) + "\" y=\"" + (top + 10) + "\">");
            out.text("%s, %s GPUs".formatted(label(gang), Plain.number(gang.gpus())))
                    .raw("</text>");
            double waitsFrom = gang.submittedSeconds();
            for (GangLine.Run run : gang.attempts()) {
                bar(out, time, top, "waits", waitsFrom, run.placedSeconds(), "waits");
                double runsFrom =
                        run.startedSeconds() < 0 ? run.endedSeconds() : run.startedSeconds();
                bar(out, time, top, "starts", run.placedSeconds(), runsFrom, "starts");
                bar(out, time, top, "runs", runsFrom, run.endedSeconds(), run.ended());
                boolean cut = !run.ended().equals("done") && !run.ended().equals("runs on");
                if (cut) {
                    out.raw("<path class=\"cut\" d=\"M").at(x(time, run.endedSeconds()));
                    out.raw(" " + top + "v" + (TALL - 2) + "\"><title>").text(run.ended());
                    out.raw("</title></path>");
                }
                waitsFrom = run.endedSeconds();
            }
        }
        for (double tick : time.ticks(true)) {
            out.raw("<text class=\"across\" x=\"").at(x(time, tick));
            out.raw("\" y=\"" + (height - 5) + "\">").text(Plain.span(tick)).raw("</text>");
        }
        out.raw("</svg><p class=\"legend\"><span><i class=\"waits\"></i>waits</span>");
        out.raw("<span><i class=\"starts\"></i>starts</span><span><i class=\"a\"></i>runs</span>");
        out.raw("<span><i class=\"cut\"></i>cut short</span></p>");
    }

    private static String label(GangLine gang) {
        String name = gang.jobId() + " " + gang.name();
        return name.length() <= 20 ? name : name.substring(0, 19) + "…";
    }

    private static void bar(
            Markup out, Scale time, int top, String kind, double from, double to, String words) {
        double left = x(time, from);
        double wide = x(time, to) - left;
        if (to <= from || wide < 0.05) {
            return;
        }
        out.raw("<rect class=\"" + kind + "\" x=\"").at(left).raw("\" y=\"" + (top + 1));
        out.raw("\" width=\"").at(Math.max(0.5, wide)).raw("\" height=\"" + (TALL - 4));
        out.raw("\"><title>").text(words + ", " + Plain.span(to - from)).raw("</title></rect>");
    }

    private static double x(Scale time, double seconds) {
        return LEFT + time.place(seconds) * (WIDTH - LEFT - 4);
    }
}
