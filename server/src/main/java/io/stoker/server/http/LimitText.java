package io.stoker.server.http;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rewords the pending reasons for limits, quotas, budgets and reservations. The state stores them
/// with a job whose deadline cannot be guaranteed, so their source must not change.
final class LimitText {
    // `marker` spares most messages the regular expression.
    private record Rule(String marker, Pattern stored, Function<MatchResult, String> shown) {
        Rule(String marker, String stored, Function<MatchResult, String> shown) {
            this(marker, Pattern.compile(stored.replace("#", "(-?[0-9.]{1,24})")), shown);
        }

        static Rule of(String stored, String shown) {
            return new Rule(stored, Pattern.compile(Pattern.quote(stored)), _ -> shown);
        }
    }

    private static final List<Rule> RULES =
            List.of(
                    new Rule("at work", "has # jobs at work and may have #", LimitText::jobs),
                    new Rule(
                            "may hold",
                            "holds # ([A-Za-z/ ]{1,40}) and may hold #; this job wants",
                            LimitText::limit),
                    new Rule(
                            "its quota",
                            "holds # GPUs of its quota of #(?:, may borrow up to #)? and may take # more now; this job wants",
                            LimitText::quota),
                    new Rule(
                            "has spent",
                            "has spent (\\$?)# of its \\$?#( GPU-hours)? and runs jobs for \\$?# more; this job wants \\$?#; the next budget begins",
                            LimitText::budget),
                    new Rule(
                            "such jobs",
                            "has # GPUs left for such jobs, and this job wants",
                            LimitText::nonPreemptible),
                    Rule.of("room is kept by reservation", "nodes are held by reservation"),
                    Rule.of("room is in maintenance", "nodes are in maintenance"),
                    Rule.of("may start: say `time", "may start: set `time"),
                    Rule.of("; say `admission", "; set `admission"),
                    Rule.of("expected a time to come", "expected a time in the future"),
                    Rule.of("expected best-effort beside", "expected best-effort with"),
                    Rule.of(
                            "running jobs and promises to others hold its place",
                            "running jobs and other guaranteed deadlines take what it needs"));

    private LimitText() {}

    static String plain(String message) {
        String text = message;
        for (Rule rule : RULES) {
            if (text.contains(rule.marker())) {
                text =
                        rule.stored()
                                .matcher(text)
                                .replaceAll(found ->
                                        Matcher.quoteReplacement(rule.shown().apply(found)));
            }
        }
        return text;
    }

    private static String jobs(MatchResult found) {
        return "has %s; the limit is %s"
                .formatted(StoredText.amount(found.group(1), "running job"), found.group(2));
    }

    private static String limit(MatchResult found) {
        String max =
                found.group(2).equals("GPUs")
                        ? gpus(found.group(3))
                        : found.group(3) + " " + found.group(2);
        String used = isZero(found.group(1)) ? "" : ", with %s in use".formatted(found.group(1));
        return "has a limit of %s%s; this job needs".formatted(max, used);
    }

    private static String quota(MatchResult found) {
        String quota = isZero(found.group(2)) ? "no quota" : "a quota of " + gpus(found.group(2));
        String borrowing =
                found.group(3) == null
                        ? ""
                        : isZero(found.group(3))
                                ? " and may not borrow"
                                : " and may borrow " + found.group(3);
        String used = isZero(found.group(1)) ? "" : gpus(found.group(1)) + " in use and ";
        String available = isZero(found.group(4)) ? "no GPUs" : gpus(found.group(4));
        return "has %s%s, with %s%s available now; this job needs"
                .formatted(quota, borrowing, used, available);
    }

    private static String budget(MatchResult found) {
        String currency = found.group(1);
        List<String> used = new ArrayList<>();
        if (!isZero(found.group(2))) {
            used.add(currency + found.group(2) + " spent");
        }
        if (!isZero(found.group(5))) {
            used.add(currency + found.group(5) + " committed to running jobs");
        }
        return "has a budget of %s%s%s%s; the budget resets"
                .formatted(
                        currency + found.group(3),
                        found.group(4) == null ? "" : found.group(4),
                        used.isEmpty() ? "" : ", with " + String.join(" and ", used),
                        isZero(found.group(6))
                                ? ""
                                : "; this job needs " + currency + found.group(6));
    }

    private static String nonPreemptible(MatchResult found) {
        return "has %s left for such jobs, and this job needs"
                .formatted(isZero(found.group(1)) ? "no GPUs" : gpus(found.group(1)));
    }

    private static String gpus(String number) {
        return StoredText.amount(number, "GPU");
    }

    private static boolean isZero(String number) {
        return number.chars().allMatch(digit -> digit == '0' || digit == '.');
    }
}
