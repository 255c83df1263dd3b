package io.stoker.spec.site;

import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.json.JsonWriter;
import io.stoker.spec.site.Finding.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A queue to be made, as the options of `stoker queue create`.
final class SiteQueue {
    private static final String BUDGET_NOTE =
            "only GPUs count, and the budget begins anew every 30 days";

    private static final String[] WALL = {"MaxWallDurationPerJob", "MaxWall"};
    private static final String[] JOBS = {"MaxJobsPerUser", "MaxJobsPU", "MaxJobs"};
    private static final String[] GPUS = {"MaxTRESPerUser", "MaxTRESPU"};
    private static final String[] SUBMIT = {"MaxSubmitJobs", "MaxSubmit"};

    private final Map<String, String> options = new LinkedHashMap<>();
    private long maxMinutes = QueueAdmission.MAX_TIME_MILLIS / 60_000;
    private boolean paused;

    void set(String option, Object value) {
        options.put(option, value.toString());
    }

    void pause() {
        paused = true;
    }

    boolean isPaused() {
        return paused;
    }

    boolean isEmpty() {
        return options.isEmpty();
    }

    List<String> words() {
        List<String> words = new ArrayList<>();
        options.forEach((option, value) -> words.addAll(List.of(option, value)));
        return words;
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    /// A queue without members is open, so `nobody` stands for none.
    void close() {
        set("--members", "nobody");
    }

    /// An access rule cannot be kept, so no job starts until an operator has decided.
    void lose(String why, SiteLine line, String... keys) {
        pause();
        line.note(
                Kind.ACCESS,
                "left out: "
                        + why
                        + ". The queue is paused; set its --members, then `stoker queue resume`",
                keys);
    }

    void members(Collection<String> names, SiteLine line, String... keys) {
        if (names.size() > QueueAdmission.MAX_MEMBERS) {
            lose(
                    "a queue names at most %d users or groups"
                            .formatted(QueueAdmission.MAX_MEMBERS),
                    line,
                    keys);
        } else if (names.isEmpty()) {
            close();
        } else {
            set("--members", String.join(",", names));
        }
    }

    /// Sets the limits for each user of an account. The nearest value holds, also a higher one.
    ///
    /// @param lines the account's, then those above it
    void inheritedLimits(List<SiteLine> lines) {
        nearest(lines, WALL).minutes(WALL).ifPresent(this::maxTime);
        count(nearest(lines, JOBS), "--max-jobs-per-user", JOBS);
        gpus(nearest(lines, GPUS), GPUS).ifPresent(gpus -> limit("--max-gpus-per-user", gpus));
        SiteLine submit = nearest(lines, SUBMIT);
        count(submit, "--max-waiting-per-user", SUBMIT);
        submit.note(Kind.LIMIT, "running jobs do not count", SUBMIT);
    }

    private static SiteLine nearest(List<SiteLine> lines, String... keys) {
        List<SiteLine> having =
                lines.stream()
                        .filter(line ->
                                line.take(keys).filter(value -> !value.equals("-1")).isPresent())
                        .toList();
        return (having.isEmpty() ? lines : having).getFirst();
    }

    void maxTime(long minutes) {
        maxMinutes = Math.min(maxMinutes, minutes);
        set("--max-time", maxMinutes + "m");
    }

    /// A default above the maximum would be refused.
    void defaultTime(long minutes) {
        set("--default-time", Math.min(minutes, maxMinutes) + "m");
    }

    /// Sets the limits of a QOS, which also serve a partition that names it.
    void limitsOfQos(SiteLine line) {
        line.minutes(WALL).ifPresent(this::maxTime);
        count(line, "--max-jobs-per-user", JOBS);
        gpus(line, GPUS).ifPresent(gpus -> limit("--max-gpus-per-user", gpus));
        count(line, "--max-jobs", "GrpJobs");
        gpus(line, "GrpTRES").ifPresent(gpus -> limit("--max-gpus", gpus));
    }

    void weight(SiteLine line) {
        line.take("Fairshare", "Share", "Shares")
                .filter(share -> share.matches("[1-9]\\d{0,8}"))
                .map(Long::valueOf)
                .ifPresentOrElse(
                        share -> set("--weight", Math.min(share, QueueSpec.MAX_WEIGHT)),
                        () ->
                                line.note(
                                        Kind.ORDER,
                                        "the weight is 1",
                                        "Fairshare",
                                        "Share",
                                        "Shares"));
    }

    /// @param parent whether accounts lie below it
    void limitsOfAccount(SiteLine line, boolean parent) {
        count(line, "--max-jobs", "GrpJobs");

        gpus(line, "GrpTRES").ifPresent(gpus -> limit(parent ? "--quota" : "--max-gpus", gpus));
        if (options.containsKey("--quota")) {
            set("--borrow", 0);
        }
        amount(line, "mem", "GrpTRES")
                .ifPresent(size ->
                        Quantities.memoryMib(size)
                                .ifPresent(mib -> set("--max-memory", mib + "Mi")));
        gpus(line, "GrpTRESMins")
                .ifPresent(minutes -> {
                    if (minutes == 0) {
                        pause();
                    }
                    set("--budget", Math.max(1, minutes / 60) + "/30d");
                    line.note(Kind.LIMIT, BUDGET_NOTE, "GrpTRESMins");
                });
        if (parent) {
            String stricter =
                    "it counts a user's jobs in the accounts below too, and they cannot raise it";
            line.note(Kind.LIMIT, stricter, JOBS);
            line.note(Kind.LIMIT, stricter, GPUS);
        }
    }

    /// An account below another has its own copy of these, which may be higher.
    void keepOwnMaxima() {
        String own =
                Stream.of("max-time", "max-waiting-per-user")
                        .filter(one -> has("--" + one))
                        .collect(Collectors.joining(","));
        if (!own.isEmpty()) {
            set("--no-inherit", own);
        }
    }

    private void count(SiteLine line, String option, String... keys) {
        line.number(keys).ifPresent(count -> limit(option, count));
    }

    /// Here 0 would mean no limit.
    private void limit(String option, long value) {
        if (value == 0) {
            pause();
        } else {
            set(option, value);
        }
    }

    private static Optional<Long> gpus(SiteLine line, String... keys) {
        if (line.take(keys).filter(text -> !text.matches("gres/gpu=\\d+")).isPresent()) {
            line.note(
                    Kind.LIMIT,
                    "left out in part: only gres/gpu without a type binds, and an account's mem",
                    keys);
        }
        if (amount(line, "gres/gpu", keys).equals(Optional.of("0"))) {
            line.note(Kind.LIMIT, "the queue is paused, also for jobs without GPUs", keys);
        }
        return amount(line, "gres/gpu", keys)
                .filter(count -> count.matches("\\d{1,9}"))
                .map(Long::valueOf);
    }

    private static Optional<String> amount(SiteLine line, String resource, String... keys) {
        return line.take(keys).stream()
                .flatMap(text -> List.of(text.split(",")).stream())
                .filter(part ->
                        part.regionMatches(true, 0, resource + "=", 0, resource.length() + 1))
                .map(part -> part.substring(resource.length() + 1))
                .findFirst();
    }

    /// {@return what an experiment can say of it, as the inside of a YAML map}
    String experimentKeys() {
        return options.entrySet().stream()
                .flatMap(option -> experimentKeys(option.getKey(), option.getValue()))
                .collect(Collectors.joining(", "));
    }

    /// Recorded jobs were accepted already, but they get their priority from the queue.
    private static Stream<String> experimentKeys(String option, String value) {
        if (option.equals("--nodes")) {
            return Stream.of("nodeSelector: " + JsonWriter.quoted("hostname=" + value));
        }
        return QueueSettings.TABLE.rows().stream()
                .filter(row ->
                        row.option().equals(option)
                                && !option.equals("--no-inherit")
                                && (row.inPlan() || option.equals("--priority")))
                .map(row -> row.experimentKey() + ": " + value.replace("/", ", budgetWindow: "));
    }
}
