package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.schedule.CronRule;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.schedule.ScheduleSpec.Overlap;
import io.stoker.model.workflow.Workflow;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.document.Tree;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads `schedule`: a cron rule as text, or `{cron, zone, overlap, paused}`.
public final class ScheduleFields {

    private static final CronRule ANY = CronRule.utc("@daily");

    private static final Pattern ZONED = Pattern.compile("(?:CRON_)?TZ=(\\S+)\\s(.*)");

    private ScheduleFields() {}

    private static CronRule rule(String text, SubmitterClock clock) {
        Matcher zoned = ZONED.matcher(text);
        return zoned.matches()
                ? new CronRule(zoned.group(2), zoned.group(1))
                : new CronRule(text, clock.cronZone());
    }

    /// {@return the schedule of this job, empty for a job that runs once}
    static Optional<ScheduleSpec> read(Fields fields, JobSpec job, SubmitterClock clock) {
        return read(
                fields,
                clock,
                (cron, overlap, paused) ->
                        new ScheduleSpec(job.name(), cron, overlap, paused, job));
    }

    public static Optional<ScheduleSpec> read(
            Fields fields, Workflow workflow, JobFile.Defaults defaults) {
        SubmitterClock clock = defaults.clock();
        return read(
                fields,
                clock,
                (cron, overlap, paused) ->
                        new ScheduleSpec(
                                workflow.name(),
                                cron,
                                overlap,
                                paused,
                                workflow.jobs().getFirst(),
                                Optional.of(workflow)));
    }

    private interface Maker {
        ScheduleSpec make(CronRule cron, Overlap overlap, boolean paused);
    }

    private static Optional<ScheduleSpec> read(Fields fields, SubmitterClock clock, Maker maker) {
        Optional<Tree> tree = fields.tree("schedule");
        if (tree.isEmpty()) {
            return Optional.empty();
        }
        if (tree.get() instanceof Tree.Scalar scalar) {
            CronRule cron = fields.made("schedule", ANY, () -> rule(scalar.text(), clock));
            return spec(fields, () -> maker.make(cron, Overlap.SKIP, false));
        }
        Optional<Fields> inner = fields.map("schedule");
        return inner.flatMap(more -> read(fields, more, clock, maker));
    }

    private static Optional<ScheduleSpec> read(
            Fields fields, Fields inner, SubmitterClock clock, Maker maker) {
        Optional<String> expression = inner.text("cron");
        if (expression.isEmpty()) {
            inner.missing("cron", "expected a rule such as \"0 6 * * 1-5\"");
        }
        String zone = inner.text("zone").orElse(CronRule.DEFAULT_ZONE);
        inner.made("zone", ANY, () -> new CronRule("@daily", zone));
        CronRule cron = inner.made("cron", ANY, () -> rule(expression.orElse("@daily"), clock));
        if (inner.has("zone") && ZONED.matcher(expression.orElse("")).matches()) {
            inner.wrong("zone", "the rule names a zone too; leave one of the two out");
        }
        Overlap overlap = inner.choice("overlap", overlaps()).orElse(Overlap.SKIP);
        boolean paused = inner.truth("paused").orElse(false);
        inner.finish();
        try {
            cron = inner.has("zone") ? new CronRule(cron.expression(), zone) : cron;
        } catch (IllegalArgumentException saidAboveAlready) {
            return Optional.empty();
        }
        CronRule zoned = cron;
        return spec(fields, () -> maker.make(zoned, overlap, paused));
    }

    private static Optional<ScheduleSpec> spec(Fields fields, Supplier<ScheduleSpec> maker) {
        return fields.made("schedule", Optional.empty(), () -> Optional.of(maker.get()));
    }

    private static Map<String, Overlap> overlaps() {
        Map<String, Overlap> overlaps = new LinkedHashMap<>();
        overlaps.put("skip", Overlap.SKIP);
        overlaps.put("queue", Overlap.QUEUE);
        return overlaps;
    }
}
