package io.stoker.dist.verb.simulate;

import static io.stoker.cli.output.Table.Heading.left;
import static io.stoker.cli.output.Table.Heading.right;

import io.stoker.api.table.CellText;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Table;
import io.stoker.model.text.Plural;
import io.stoker.simulator.edge.trace.BrokenRow;
import io.stoker.simulator.edge.trace.RequestTrace;
import io.stoker.simulator.profile.TraceProfile;
import io.stoker.simulator.report.Distribution;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleFunction;

/// Prints what a trace is like.
final class TraceText {

    private static final String BARS = "▁▂▃▄▅▆▇█";
    private static final int MOST_GROUPS = 12;
    private static final int MOST_REASONS = 5;
    private static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Session session;

    TraceText(Session session) {
        this.session = session;
    }

    void print(String name, String format, TraceProfile profile, List<BrokenRow> broken) {
        session.out()
                .printf(
                        "%s  %s, %s, %s%n%n",
                        session.ink().bold(name),
                        format,
                        Plural.of(profile.jobs(), "job"),
                        dates(profile));
        Table numbers = distributionTable();
        numbers.row(row("GPUs per job", profile.gpus(), SimulateVerb::number));
        numbers.row(row("run time", profile.runSeconds(), TraceText::span));
        numbers.row(row("time between jobs", profile.gapSeconds(), TraceText::span));
        numbers.print(session.out(), session.ink(), 0);
        String first = profile.pattern().firstDay();
        session.out()
                .printf(
                        "%nGPUs requested     %s on average, %s at peak, if every job could start at once%n",
                        profile.spanSeconds() == 0 ? "-" : number(profile.offeredGpus()),
                        number(profile.demand().peakGpus()));
        session.out()
                .printf(
                        "jobs by hour       %s  from %s%n",
                        bars(profile.pattern().hours()),
                        first.isEmpty() ? "the trace's time 0" : "midnight UTC");
        session.out()
                .printf(
                        "jobs by day        %s  from %s%n%n",
                        bars(profile.pattern().days()), first.isEmpty() ? "the first day" : first);
        groups("GPUS", profile.sizes());
        session.out().println();
        groups("USER", profile.users());
        leftOut(profile.jobs(), broken, format.equals("journal") ? "job" : "in line");
    }

    private static List<String> row(String what, Distribution of, DoubleFunction<String> words) {
        return List.of(
                what,
                words.apply(of.mean()),
                words.apply(of.p50()),
                words.apply(of.p90()),
                words.apply(of.p99()));
    }

    private void groups(String title, List<TraceProfile.Group> all) {
        double hours = all.stream().mapToDouble(TraceProfile.Group::gpuHours).sum();
        Table table =
                new Table(
                        List.of(
                                left(title),
                                right("JOBS"),
                                right("GPU-HOURS"),
                                right("SHARE"),
                                right("MEDIAN RUN"),
                                right("99% RUN")));
        double least =
                all.stream()
                        .mapToDouble(TraceProfile.Group::gpuHours)
                        .sorted()
                        .skip(Math.max(0, all.size() - MOST_GROUPS))
                        .findFirst()
                        .orElse(0);
        List<TraceProfile.Group> shown =
                all.stream().filter(group -> group.gpuHours() >= least).limit(MOST_GROUPS).toList();
        for (TraceProfile.Group group : shown) {
            table.row(
                    List.of(
                            group.name().isEmpty() ? "unknown" : group.name(),
                            Integer.toString(group.jobs()),
                            number(group.gpuHours()),
                            hours == 0 ? "-" : Math.round(100 * group.gpuHours() / hours) + " %",
                            span(group.runSeconds().p50()),
                            span(group.runSeconds().p99())));
        }
        table.print(session.out(), session.ink(), 0);
        if (all.size() > MOST_GROUPS) {
            session.out().printf("and %d more with less usage%n", all.size() - MOST_GROUPS);
        }
    }

    private void leftOut(int used, List<BrokenRow> broken, String where) {
        if (broken.isEmpty()) {
            return;
        }
        session.say("%d of %d rows left out:".formatted(broken.size(), broken.size() + used));
        List<BrokenRow.Reason> reasons = BrokenRow.reasons(broken);
        for (BrokenRow.Reason reason : reasons.subList(0, Math.min(MOST_REASONS, reasons.size()))) {
            session.say(
                    "%6d  first %s %d: %s"
                            .formatted(
                                    reason.rows(),
                                    where,
                                    reason.example().line(),
                                    reason.example().message()));
        }
        if (reasons.size() > MOST_REASONS) {
            session.say("        and " + Plural.of(reasons.size() - MOST_REASONS, "more reason"));
        }
    }

    /// Prints what requests to a service are like.
    static void print(String name, RequestTrace requests, Session session) {
        session.out()
                .printf("%s  %s%n", session.ink().bold(name), String.join(", ", facts(requests)));
        double[] perSecond = requests.rates().stream().mapToDouble(Double::doubleValue).toArray();
        Table numbers = distributionTable();
        numbers.row(row("requests per second", Distribution.of(perSecond), TraceText::number));
        requests.promptTokens()
                .ifPresent(
                        tokens -> numbers.row(row("tokens per prompt", tokens, TraceText::number)));
        requests.answerTokens()
                .ifPresent(tokens ->
                        numbers.row(row("tokens per response", tokens, TraceText::number)));
        numbers.print(session.out(), session.ink(), 0);
        session.say(
                "This trace has requests, not jobs; an experiment uses it as a service's load.");
        new TraceText(session)
                .leftOut((int) Math.min(requests.requests(), 1e9), requests.broken(), "in line");
    }

    static List<String> facts(RequestTrace requests) {
        return List.of(
                requests.source(),
                "%s requests in %s"
                        .formatted(
                                number(requests.requests()),
                                span(requests.slotSeconds() * requests.rates().size())));
    }

    /// {@return when the jobs were submitted}
    static String dates(TraceProfile profile) {
        String span = "over " + span(profile.spanSeconds());
        return profile.originAt() == 0
                ? span
                : "%s from %s UTC"
                        .formatted(span, MINUTE.format(Instant.ofEpochMilli(profile.originAt())));
    }

    private static String span(double seconds) {
        return seconds > 0 && seconds < 10
                ? number(seconds) + "s"
                : CellText.age(Math.round(seconds));
    }

    private static String number(double value) {
        return SimulateVerb.number(value >= 100 ? Math.rint(value) : value);
    }

    /// {@return a bar a value, the tallest for the greatest}
    private static String bars(List<Double> values) {
        double most = values.stream().mapToDouble(Double::doubleValue).max().orElse(0);
        StringBuilder bars = new StringBuilder();
        for (double value : values) {
            int tall = most == 0 ? 0 : (int) Math.round((BARS.length() - 1) * value / most);
            bars.append(BARS.charAt(tall));
        }
        return bars.toString();
    }

    private static Table distributionTable() {
        return new Table(
                List.of(left(""), right("MEAN"), right("MEDIAN"), right("90%"), right("99%")));
    }
}
