package io.stoker.simulator.edge.page;

import io.stoker.simulator.plan.BackTest;
import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.pool.PoolResult;
import io.stoker.simulator.report.Detail;
import io.stoker.simulator.report.Distribution;
import io.stoker.simulator.report.HeldShare;
import io.stoker.simulator.report.Interruption;
import io.stoker.simulator.report.JobRow;
import io.stoker.simulator.report.Measures;
import io.stoker.simulator.report.PowerPoint;
import io.stoker.simulator.report.TimelineRow;
import io.stoker.simulator.serve.ServiceResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/// One finished run as a page that needs nothing but a browser. Everything on it is simulated, and
/// it says so.
public final class ReportPage {

    private static final int MOST_CURVE_POINTS = 400;

    private final Markup out = new Markup();
    private final Measures measures;
    private final Detail detail;
    private final double endSeconds;

    private ReportPage(Measures measures, Detail detail) {
        this.measures = measures;
        this.detail = detail;
        List<TimelineRow> rows = measures.timeline();
        this.endSeconds = rows.isEmpty() ? 1 : Math.max(1, rows.getLast().seconds());
    }

    /// What stands above the figures.
    ///
    /// @param title the experiment's name
    /// @param facts such as `seed 42`, one after the other
    /// @param notices what people should know about the inputs
    /// @param files written beside the page, with the numbers of its pictures
    public record Head(String title, List<String> facts, List<String> notices, List<String> files) {
        public Head {
            facts = List.copyOf(facts);
            notices = List.copyOf(notices);
            files = List.copyOf(files);
        }
    }

    /// {@return the page of a run with services or pools}
    public static String html(
            Head head,
            Measures measures,
            Detail detail,
            List<ServiceResult> services,
            List<PoolResult> pools) {
        return new ReportPage(measures, detail).page(head, services, pools);
    }

    private String page(Head head, List<ServiceResult> services, List<PoolResult> pools) {
        out.begin(head.title() + " · Stoker, simulated");
        out.element("h1", "", head.title());
        out.element("p", "class=\"muted\"", "Simulated. " + String.join(" · ", head.facts()));
        head.notices().forEach(notice -> out.element("p", "class=\"muted\"", "Note: " + notice));
        measures.violations().forEach(each -> out.element("p", "", "Violation: " + each));
        Optional<BackTest> backTest =
                measures.recordedWaitSeconds().map(_ -> BackTest.of(measures.jobs()));
        backTest.ifPresent(test -> out.element("p", "class=\"lead\"", test.ranges()));
        figures();
        out.raw("<div class=\"charts\">");
        ServiceSections.draw(out, services);
        PoolSections.draw(out, pools);
        overTime();
        distributions();
        WaitSections.draw(out, measures);
        backTest.ifPresent(test -> WaitSections.backTest(out, test));
        heldTime();
        interruptions();
        users();
        if (!detail.heat().rows().isEmpty()) {
            wide("GPUs held, place by place");
            HeatChart.draw(out, detail.heat());
            out.raw("</section>");
        }
        if (!detail.gangs().isEmpty()) {
            wide("The jobs that ran most GPU time");
            GangChart.draw(out, detail.gangs(), endSeconds);
            out.raw("</section>");
        }
        out.raw("</div><p class=\"muted\">The numbers behind it: ");
        for (String file : head.files()) {
            out.raw("<a href=\"").text(file).raw("\">").text(file).raw("</a> ");
        }
        return out.raw("</p></main></body></html>\n").toString();
    }

    private void figures() {
        out.raw("<div class=\"figures\">");
        figure("jobs completed", measures.jobsCompleted() + " of " + measures.jobsSubmitted());
        percent("GPUs held", measures.gpuAllocatedRatio());
        percent("GPUs running", measures.utilizationRatio());
        percent("goodput", measures.goodputRatio());
        percent("useful, of elapsed time", measures.usefulTimeRatio());
        time("mean wait", measures.waitSeconds().map(Distribution::mean));
        time("99 % wait at most", measures.waitSeconds().map(Distribution::p99));
        time("mean completion time", measures.jctSeconds().map(Distribution::mean));
        percent("deadlines missed", measures.deadlineMissRatio());
        measures.jainIndex().ifPresent(it -> figure("Jain's index of users", Plain.number(it)));
        figure("back into the queue", Plain.number(measures.restarts()));
        figure("nodes lost", Plain.number(measures.nodeLosses()));
        percent("node time lost", measures.nodeDownRatio());
        measures.energyKwh()
                .ifPresent(it -> figure("energy of the GPUs", Plain.number(it) + " kWh"));
        measures.totalEnergyKwh()
                .ifPresent(it -> figure("energy with hosts", Plain.number(it) + " kWh"));
        measures.idleGpuHours()
                .ifPresent(it -> {
                    figure("idle GPU-hours", Plain.number(it));
                    figure("idle jobs stopped", Plain.number(measures.jobsReclaimed()));
                });
        measures.costDollars()
                .ifPresent(it -> figure("held GPU time costs", "$" + Plain.number(it)));
        measures.carbonKg().ifPresent(it -> figure("carbon dioxide", Plain.number(it) + " kg"));
        measures.wearHours()
                .ifPresent(it -> figure("GPU-hours aged, as at 60 °C", Plain.number(it)));
        out.raw("</div>");
    }

    private void percent(String what, OptionalDouble ratio) {
        ratio.ifPresent(value -> figure(what, Plain.number(100 * value) + " %"));
    }

    private void time(String what, Optional<Double> seconds) {
        seconds.ifPresent(value -> figure(what, Plain.span(value)));
    }

    private void figure(String what, String value) {
        out.figure(what, value);
    }

    private void section(String title) {
        out.raw("<section>").element("h2", "", title);
    }

    private void wide(String title) {
        out.raw("<section class=\"wide\">").element("h2", "", title);
    }

    private void overTime() {
        List<TimelineRow> rows = measures.timeline();
        double[] at = column(rows, TimelineRow::seconds);
        double capacity = measures.gpuCapacity();
        chart(
                "GPUs over time",
                Math.max(1, capacity),
                List.of(
                        new LineChart.Curve(
                                "held", at, column(rows, TimelineRow::allocatedGpus), true, true),
                        new LineChart.Curve(
                                "free, of no use to the work that comes",
                                at,
                                column(rows, TimelineRow::fragmentedGpus),
                                true,
                                false)));
        double[] pending = column(rows, TimelineRow::pendingJobs);
        double[] running = column(rows, TimelineRow::runningJobs);
        chart(
                "Jobs over time",
                Math.max(most(pending), most(running)),
                List.of(
                        new LineChart.Curve("run", at, running, true, true),
                        new LineChart.Curve("wait", at, pending, true, false)));
        if (measures.nodeLosses() > 0) {
            double[] up = column(rows, TimelineRow::nodesUp);
            chart("Nodes up", most(up), List.of(new LineChart.Curve("up", at, up, true, true)));
        }
        List<PowerPoint> power = detail.power();
        if (power.size() > 1) {
            double[] watts = power.stream().mapToDouble(PowerPoint::kilowatts).toArray();
            double[] seconds = power.stream().mapToDouble(PowerPoint::seconds).toArray();
            chart(
                    "Power of the GPUs, kW",
                    most(watts),
                    List.of(new LineChart.Curve("kW", seconds, watts, false, true)));
            if (power.getFirst().carbonKgPerHour().isPresent()) {
                double[] carbon =
                        power.stream()
                                .mapToDouble(point -> point.carbonKgPerHour().orElse(0))
                                .toArray();
                chart(
                        "Carbon dioxide of the GPUs, kg an hour",
                        most(carbon),
                        List.of(new LineChart.Curve("kg/h", seconds, carbon, false, true)));
            }
        }
        double[] dollars = column(rows, TimelineRow::costDollars);
        if (most(dollars) > 0) {
            chart(
                    "Cost so far, $",
                    most(dollars),
                    List.of(new LineChart.Curve("$", at, dollars, false, true)));
        }
    }

    private void chart(String title, double most, List<LineChart.Curve> curves) {
        section(title);
        new LineChart(Scale.upTo(endSeconds), Scale.upTo(most), true, Plain::number)
                .draw(out, title, curves);
        out.raw("</section>");
    }

    private void distributions() {
        double[] waits =
                measures.jobs().stream()
                        .mapToDouble(JobRow::waitSeconds)
                        .filter(seconds -> seconds >= 0)
                        .sorted()
                        .toArray();
        double[] took =
                measures.jobs().stream()
                        .filter(job -> job.state().equals("COMPLETED"))
                        .mapToDouble(job -> job.finishedSeconds() - job.submittedSeconds())
                        .sorted()
                        .toArray();
        if (waits.length == 0) {
            return;
        }
        double least = took.length == 0 ? 1 : Math.max(0.1, took[took.length / 100]);
        double most =
                Math.max(waits[waits.length - 1], took.length == 0 ? 1 : took[took.length - 1]);
        section("Share of jobs that waited, or were done, within");
        new LineChart(
                        Scale.factors(Math.min(1, least), Math.max(10, most)),
                        Scale.upTo(1),
                        true,
                        share -> Math.round(100 * share) + " %")
                .draw(
                        out,
                        "cumulative distributions of waits and completion times",
                        List.of(shares("waited", waits), shares("done after submission", took)));
        out.raw("</section>");
    }

    /// {@return which part of the values is at most x; few points are enough for the eye}
    static LineChart.Curve shares(String name, double[] sorted) {
        int points = Math.min(sorted.length, MOST_CURVE_POINTS);
        double[] xs = new double[points];
        double[] ys = new double[points];
        for (int i = 0; i < points; i++) {
            int place = (int) ((long) (i + 1) * sorted.length / points) - 1;
            xs[i] = sorted[place];
            ys[i] = (place + 1.0) / sorted.length;
        }
        return new LineChart.Curve(name, xs, ys, true, false);
    }

    private void heldTime() {
        double whole = detail.heldTime().stream().mapToDouble(HeldShare::gpuHours).sum();
        if (whole == 0) {
            return;
        }
        section("Where held GPU time went");
        out.raw("<table><tr><th>use</th><th>GPU-hours</th><th>share</th><th></th></tr>");
        for (HeldShare share : detail.heldTime()) {
            double percent = 100 * share.gpuHours() / whole;
            out.raw("<tr>").element("td", "", share.use());
            out.element("td", "", Plain.number(share.gpuHours()));
            out.element("td", "", Plain.number(percent) + " %");
            out.raw("<td class=\"bar\"><i style=\"width:").at(percent).raw("%\"></i></td></tr>");
        }
        out.raw("</table></section>");
    }

    private void interruptions() {
        if (detail.interruptions().isEmpty()) {
            return;
        }
        section("What stopped jobs, and how soon they ran again");
        out.raw("<table><tr><th>cause</th><th>attempts</th><th>half within</th>");
        out.raw("<th>90 % within</th><th>99 % within</th></tr>");
        for (Interruption each : detail.interruptions()) {
            out.raw("<tr>").element("td", "", each.cause());
            out.element("td", "", Integer.toString(each.attempts()));
            for (ToDoubleFunction<Distribution> of :
                    List.<ToDoubleFunction<Distribution>>of(
                            Distribution::p50, Distribution::p90, Distribution::p99)) {
                out.element(
                        "td",
                        "",
                        each.backSeconds()
                                .map(found -> Plain.span(of.applyAsDouble(found)))
                                .orElse("never"));
            }
            out.raw("</tr>");
        }
        out.raw("</table></section>");
    }

    private void users() {
        List<UserLine> users = UserLine.of(measures.jobs());
        if (users.size() < 2) {
            return;
        }
        section("Users");
        out.raw("<table><tr><th>user</th><th>jobs</th><th>GPU-hours run</th><th>mean wait</th>");
        out.raw("<th>run time of completion time</th></tr>");
        for (UserLine user : users.subList(0, Math.min(20, users.size()))) {
            out.raw("<tr>").element("td", "", user.name());
            out.element("td", "", Integer.toString(user.jobs()));
            out.element("td", "", Plain.number(user.gpuHours()));
            out.element("td", "", Plain.span(user.meanWaitSeconds()));
            out.element("td", "", Plain.number(100 * user.runShare()) + " %").raw("</tr>");
        }
        out.raw("</table>");
        if (users.size() > 20) {
            out.element("p", "class=\"muted\"", "and %d more".formatted(users.size() - 20));
        }
        out.raw("</section>");
    }

    private static double[] column(List<TimelineRow> rows, ToDoubleFunction<TimelineRow> of) {
        return rows.stream().mapToDouble(of).toArray();
    }

    private static double most(double[] values) {
        return Arrays.stream(values).max().orElse(1);
    }

    static String style() {
        try (InputStream css = ReportPage.class.getResourceAsStream("report.css")) {
            if (css == null) {
                throw new IllegalStateException("the style of the report is not in the jar");
            }
            return new String(css.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
