package io.stoker.simulator.edge.page;

import io.stoker.simulator.edge.trace.BrokenRow;
import io.stoker.simulator.edge.trace.RequestTrace;
import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.profile.TraceProfile;
import io.stoker.simulator.report.Distribution;
import io.stoker.simulator.workload.PlainRow;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// What a trace is like, as a page that needs nothing but a browser.
public final class TracePage {

    private static final int MOST_ROWS = 25;

    private final Markup out = new Markup();

    private TracePage() {}

    /// {@return the page of a trace of jobs}
    ///
    /// @param facts such as `sacct`, one after the other
    public static String html(
            String title,
            List<String> facts,
            List<PlainRow> jobs,
            TraceProfile profile,
            List<BrokenRow> broken) {
        TracePage page = new TracePage();
        page.begin(title, facts);
        page.figures(profile);
        page.out.raw("<div class=\"charts\">");
        page.demand(profile);
        page.pattern(profile);
        page.distributions(jobs);
        page.groups("Sizes: GPUs of a job", "size", profile.sizes());
        page.groups("Users", "user", profile.users());
        page.leftOut(broken);
        return page.end();
    }

    /// {@return the page of a trace of requests}
    public static String html(String title, List<String> facts, RequestTrace requests) {
        TracePage page = new TracePage();
        page.begin(title, facts);
        page.out.raw("<div class=\"charts\">");
        double[] rates = requests.rates().stream().mapToDouble(Double::doubleValue).toArray();
        double[] at =
                IntStream.range(0, rates.length)
                        .mapToDouble(i -> i * requests.slotSeconds())
                        .toArray();
        page.chart(
                "Requests a second",
                Scale.upTo(at[at.length - 1]),
                true,
                new LineChart.Curve("requests a second", at, rates, true, true));
        page.leftOut(requests.broken());
        return page.end();
    }

    private void begin(String title, List<String> facts) {
        out.begin(title + " · trace");
        out.element("h1", "", title);
        out.element("p", "class=\"muted\"", String.join(" · ", facts));
    }

    private String end() {
        return out.raw("</div></main></body></html>\n").toString();
    }

    private void figures(TraceProfile profile) {
        out.raw("<div class=\"figures\">");
        figure(Plain.number(profile.jobs()), "jobs");
        figure(Plain.span(profile.spanSeconds()), "from the first submission to the last");
        figure(Plain.number(profile.gpuHours()), "GPU-hours");
        figure(Plain.number(profile.offeredGpus()), "GPUs wanted on average");
        figure(Plain.number(profile.demand().peakGpus()), "GPUs wanted at once at most");
        figure(Plain.span(profile.runSeconds().p50()), "half of the jobs run at most");
        figure(Plain.span(profile.runSeconds().p99()), "99 % of the jobs run at most");
        out.raw("</div>");
    }

    private void figure(String value, String what) {
        out.raw("<div>").element("b", "", value).element("span", "", what).raw("</div>");
    }

    private void demand(TraceProfile profile) {
        double[] gpus = profile.demand().gpus().stream().mapToDouble(Double::doubleValue).toArray();
        double slot = profile.demand().slotSeconds();
        double[] at = IntStream.range(0, gpus.length).mapToDouble(i -> i * slot).toArray();
        chart(
                "GPUs at work if every job could start at once",
                Scale.upTo(gpus.length * slot),
                true,
                new LineChart.Curve("GPUs", at, gpus, true, true));
    }

    private void pattern(TraceProfile profile) {
        boolean dated = profile.originAt() != 0;
        rates(
                "Jobs an hour by hour of the day" + (dated ? " (UTC)" : ", from the trace's start"),
                profile.pattern().hours());
        String first = profile.pattern().firstDay();
        rates(
                "Jobs an hour by day of the week, from "
                        + (first.isEmpty() ? "the trace's first" : first)
                        + " on",
                profile.pattern().days());
    }

    private void rates(String title, List<Double> rates) {
        // The last value is drawn once more, so that its step has a width.
        double[] at = IntStream.rangeClosed(0, rates.size()).mapToDouble(i -> i).toArray();
        double[] values =
                IntStream.rangeClosed(0, rates.size())
                        .mapToDouble(i -> rates.get(Math.min(i, rates.size() - 1)))
                        .toArray();
        chart(
                title,
                Scale.upTo(rates.size()),
                false,
                new LineChart.Curve(title, at, values, true, true));
    }

    private void chart(String title, Scale across, boolean time, LineChart.Curve curve) {
        out.raw("<section>").element("h2", "", title);
        double most = Arrays.stream(curve.ys()).max().orElse(1);
        new LineChart(across, Scale.upTo(most), time, Plain::number)
                .draw(out, title, List.of(curve));
        out.raw("</section>");
    }

    private void distributions(List<PlainRow> jobs) {
        double[] runs = sorted(jobs, job -> job.durationMillis() / 1_000.0);
        out.raw("<section>").element("h2", "", "Share of jobs that run at most");
        new LineChart(
                        Scale.factors(
                                Math.max(0.1, runs[runs.length / 100]), runs[runs.length - 1]),
                        Scale.upTo(1),
                        true,
                        share -> Math.round(100 * share) + " %")
                .draw(
                        out,
                        "cumulative distribution of run times",
                        List.of(ReportPage.shares("run time", runs)));
        out.raw("</section>");
    }

    private static double[] sorted(List<PlainRow> jobs, ToDoubleFunction<PlainRow> of) {
        return jobs.stream().mapToDouble(of).sorted().toArray();
    }

    private void groups(String title, String what, List<TraceProfile.Group> groups) {
        double hours = groups.stream().mapToDouble(TraceProfile.Group::gpuHours).sum();
        out.raw("<section>").element("h2", "", title).raw("<table><tr>");
        for (String heading :
                List.of(what, "jobs", "GPU-hours", "share", "half run at most", "99 % at most")) {
            out.element("th", "", heading);
        }
        out.raw("</tr>");
        for (TraceProfile.Group group : groups.subList(0, Math.min(MOST_ROWS, groups.size()))) {
            Distribution run = group.runSeconds();
            out.raw("<tr>");
            out.element("td", "", group.name().isEmpty() ? "unknown" : group.name());
            out.element("td", "", Integer.toString(group.jobs()));
            out.element("td", "", Plain.number(group.gpuHours()));
            out.element(
                    "td",
                    "",
                    hours == 0 ? "" : Plain.number(100 * group.gpuHours() / hours) + " %");
            out.element("td", "", Plain.span(run.p50())).element("td", "", Plain.span(run.p99()));
            out.raw("</tr>");
        }
        out.raw("</table>");
        if (groups.size() > MOST_ROWS) {
            out.element("p", "class=\"muted\"", "and %d more".formatted(groups.size() - MOST_ROWS));
        }
        out.raw("</section>");
    }

    private void leftOut(List<BrokenRow> broken) {
        if (broken.isEmpty()) {
            return;
        }
        out.raw("<section>").element("h2", "", broken.size() + " rows left out");
        out.raw("<table><tr><th>expected</th><th>rows</th><th>first in line</th></tr>");
        for (BrokenRow.Reason reason : BrokenRow.reasons(broken)) {
            out.raw("<tr>").element("td", "", reason.what());
            out.element("td", "", Integer.toString(reason.rows()));
            out.element("td", "", Long.toString(reason.example().line())).raw("</tr>");
        }
        out.raw("</table></section>");
    }
}
