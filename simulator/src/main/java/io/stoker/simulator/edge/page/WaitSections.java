package io.stoker.simulator.edge.page;

import io.stoker.simulator.plan.BackTest;
import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.report.Distribution;
import io.stoker.simulator.report.Measures;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Who waited and why, and the recorded waits beside the simulated ones.
final class WaitSections {
    private static final int MAX_QUEUES = 20;

    private WaitSections() {}

    static void draw(Markup out, Measures measures) {
        if (!measures.waitReasonRatios().isEmpty()) {
            out.raw("<section><h2>Why jobs waited</h2>")
                    .table(
                            List.of("reason", "share of all waiting"),
                            largestFirst(measures.waitReasonRatios())
                                    .map(one ->
                                            List.of(
                                                    one.getKey(),
                                                    Plain.measure("Ratio", one.getValue())))
                                    .toList())
                    .raw("</section>");
        }
        Map<String, Distribution> queues = measures.waitSecondsByQueue();
        if (queues.size() > 1) {
            out.raw("<section><h2>Queues</h2>")
                    .table(
                            List.of(
                                    "queue",
                                    "jobs",
                                    "GPU-hours run",
                                    "mean wait",
                                    "95 % wait at most"),
                            largestFirst(measures.gpuHoursByQueue())
                                    .limit(MAX_QUEUES)
                                    .map(one -> {
                                        Distribution waits =
                                                Objects.requireNonNull(queues.get(one.getKey()));
                                        return List.of(
                                                one.getKey(),
                                                Integer.toString(waits.count()),
                                                Plain.number(one.getValue()),
                                                Plain.span(waits.mean()),
                                                Plain.span(waits.p95()));
                                    })
                                    .toList());
            more(out, queues.size()).raw("</section>");
        }
    }

    static void backTest(Markup out, BackTest test) {
        out.raw("<section class=\"wide\"><h2>Back-test: recorded and simulated waits</h2>")
                .element("p", "", "The " + test.verdict() + ".");
        List<BackTest.Line> queues =
                test.byQueue().stream()
                        .sorted(Comparator.comparingInt(line -> -line.recorded().count()))
                        .limit(test.byQueue().size() > 1 ? MAX_QUEUES : 0)
                        .toList();
        out.table(
                BackTest.HEADINGS,
                Stream.of(
                                List.of(test.overall()),
                                test.byHalf().stream().limit(2).toList(),
                                test.bySize(),
                                queues)
                        .flatMap(List::stream)
                        .map(BackTest.Line::cells)
                        .toList());
        more(out, test.byQueue().size()).raw("</section>");
        List<BackTest.Line> weeks = test.byWeek();
        if (weeks.size() > 1) {
            double[] at = IntStream.rangeClosed(1, weeks.size()).asDoubleStream().toArray();
            double[] recorded =
                    weeks.stream().mapToDouble(week -> week.recorded().mean()).toArray();
            double[] simulated =
                    weeks.stream().mapToDouble(week -> week.simulated().mean()).toArray();
            out.raw("<section><h2>Mean wait in each week with jobs</h2>");
            new LineChart(
                            new Scale(1, weeks.size(), false),
                            Scale.upTo(
                                    Stream.of(recorded, simulated)
                                            .flatMapToDouble(Arrays::stream)
                                            .max()
                                            .orElse(1)),
                            false,
                            Plain::span)
                    .ofTimes()
                    .draw(
                            out,
                            "mean wait by week",
                            List.of(
                                    new LineChart.Curve("recorded", at, recorded, false, true),
                                    new LineChart.Curve("simulated", at, simulated, false, false)));
            out.raw("<details><summary>as a table</summary>")
                    .table(BackTest.HEADINGS, weeks.stream().map(BackTest.Line::cells).toList())
                    .raw("</details></section>");
        }
    }

    private static Stream<Map.Entry<String, Double>> largestFirst(Map<String, Double> values) {
        return values.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()));
    }

    private static Markup more(Markup out, int queues) {
        return queues <= MAX_QUEUES
                ? out
                : out.element(
                        "p",
                        "class=\"muted\"",
                        "and %d more queues, which the JSON has".formatted(queues - MAX_QUEUES));
    }
}
