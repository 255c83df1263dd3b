package io.stoker.spec.site;

import io.stoker.model.QueueAdmission;
import io.stoker.model.QueueSettings;
import io.stoker.model.QueueSpec;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.json.JsonWriter;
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

    private final Map<String, String> options = new LinkedHashMap<>();
    private long maxMinutes = Long.MAX_VALUE;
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

    /// A queue without members is open, so `nobody` stands for none.
    void members(Collection<String> names, SiteLine line, String... keys) {
        if (names.size() > QueueAdmission.MAX_MEMBERS) {
            line.note(
                    "the queue is open, because it can name at most %d members; give it a group with --members"
                            .formatted(QueueAdmission.MAX_MEMBERS),
                    keys);
        } else {
            set("--members", names.isEmpty() ? "nobody" : String.join(",", names));
        }
    }

    /// Sets the limits of an association or a QOS that hold for each user.
    void limitsOfUsers(SiteLine line) {
        line.minutes("MaxWallDurationPerJob", "MaxWall").ifPresent(this::maxTime);
        count(line, "--max-jobs-per-user", "MaxJobsPerUser", "MaxJobsPU", "MaxJobs");
        gpus(line, "MaxTRESPerUser", "MaxTRESPU")
                .ifPresent(gpus -> limit("--max-gpus-per-user", gpus));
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
        limitsOfUsers(line);
        count(line, "--max-jobs", "GrpJobs");
        gpus(line, "GrpTRES").ifPresent(gpus -> limit("--max-gpus", gpus));
    }

    /// @param parent whether accounts lie below it, which only a quota covers
    void limitsOfAccount(SiteLine line, boolean parent) {
        line.take("Fairshare", "Share", "Shares")
                .filter(share -> share.matches("[1-9]\\d{0,8}"))
                .map(Long::valueOf)
                .ifPresentOrElse(
                        share -> set("--weight", Math.min(share, QueueSpec.MAX_WEIGHT)),
                        () -> line.note("the weight is 1", "Fairshare", "Share", "Shares"));
        count(line, "--max-jobs", "GrpJobs");
        count(line, "--max-waiting-per-user", "MaxSubmitJobs", "MaxSubmit");
        line.note("running jobs do not count", "MaxSubmitJobs", "MaxSubmit");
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
                    set("--budget", Math.max(1, minutes / 60) + "/30d");
                    line.note(BUDGET_NOTE, "GrpTRESMins");
                });
        if (parent) {
            noteAccountsBelow(line);
        }
    }

    private static void noteAccountsBelow(SiteLine line) {
        String leftOut = "left out for the accounts below, which need limits of their own";
        line.note(leftOut, "GrpJobs");
        line.note(leftOut + "; for its own jobs " + BUDGET_NOTE, "GrpTRESMins");
        if (line.take("GrpTRES").filter(text -> !text.matches("gres/gpu=[1-9]\\d*")).isPresent()) {
            line.note(
                    "left out in part: only gres/gpu without a type and above 0 binds for the accounts below; mem and gres/gpu=0 bind for its own jobs",
                    "GrpTRES");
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
                    "left out in part: only gres/gpu without a type binds, and an account's mem",
                    keys);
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
                                && (row.inPlan() || option.equals("--priority")))
                .map(row -> row.experimentKey() + ": " + value.replace("/", ", budgetWindow: "));
    }
}
