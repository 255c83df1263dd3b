package io.stoker.simulator.edge.page;

import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.serve.ServiceResult;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// The services in a run's report: one table, and each one's replicas over time.
final class ServiceSections {
    private static final List<String> COLUMNS =
            List.of(
                    "service",
                    "GPU-hours",
                    "late windows",
                    "reactive scale-ups",
                    "predictive scale-ups",
                    "requests",
                    "refused",
                    "latency p50",
                    "latency p99",
                    "first token p99",
                    "cache hits");

    private ServiceSections() {}

    static void draw(Markup out, List<ServiceResult> services) {
        if (services.isEmpty()) {
            return;
        }
        out.raw("<section class=\"wide\">").element("h2", "", "Services").raw("<table><tr>");
        COLUMNS.forEach(column -> out.element("th", "", column));
        for (ServiceResult one : services) {
            out.raw("</tr><tr>").element("td", "", one.name());
            DoubleStream.of(
                            one.gpuHours(),
                            one.lateWindows(),
                            one.reactiveScaleUps(),
                            one.predictiveScaleUps(),
                            Math.rint(one.requests()),
                            Math.rint(one.refused()))
                    .forEach(value -> out.element("td", "", Plain.number(value)));
            Stream.of(
                            one.latencySeconds().map(ServiceResult.Latency::p50),
                            one.latencySeconds().map(ServiceResult.Latency::p99),
                            one.firstTokenSeconds().map(ServiceResult.Latency::p99))
                    .forEach(seconds -> out.element("td", "", seconds.map(Plain::span).orElse("")));
            out.element(
                    "td",
                    "",
                    one.cacheHitRatio().isEmpty()
                            ? ""
                            : Plain.number(100 * one.cacheHitRatio().getAsDouble()) + " %");
        }
        out.raw("</tr></table></section>");
        services.stream().filter(one -> !one.timeline().isEmpty()).forEach(one -> chart(out, one));
    }

    private static void chart(Markup out, ServiceResult service) {
        List<ServiceResult.Point> points = service.timeline();
        double[] at = points.stream().mapToDouble(ServiceResult.Point::seconds).toArray();
        double highest =
                points.stream()
                        .mapToDouble(
                                one -> Math.max(one.needed(), Math.max(one.desired(), one.ready())))
                        .max()
                        .orElse(1);
        String title = "Replicas of " + service.name();
        out.raw("<section class=\"wide\">").element("h2", "", title);
        new LineChart(
                        Scale.upTo(at[at.length - 1]),
                        Scale.upTo(Math.max(1, highest)),
                        true,
                        Plain::number)
                .draw(
                        out,
                        title,
                        List.of(
                                new LineChart.Curve(
                                        "ready",
                                        at,
                                        points.stream()
                                                .mapToDouble(ServiceResult.Point::ready)
                                                .toArray(),
                                        false,
                                        true),
                                new LineChart.Curve(
                                        "needed at full capacity",
                                        at,
                                        points.stream()
                                                .mapToDouble(ServiceResult.Point::needed)
                                                .toArray(),
                                        false,
                                        false),
                                new LineChart.Curve(
                                        "desired",
                                        at,
                                        points.stream()
                                                .mapToDouble(ServiceResult.Point::desired)
                                                .toArray(),
                                        false,
                                        false)));
        out.raw("</section>");
    }
}
