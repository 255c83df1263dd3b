package io.stoker.simulator.plan;

import io.stoker.simulator.report.MeanOverRuns;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A bound on the mean of a measure over the seeds.
///
/// @param operator `<`, `<=`, `>` or `>=`
public record Goal(String measure, String operator, double bound) {
    /// {@return whether lower values are better}
    public boolean isMaximum() {
        return operator.startsWith("<");
    }

    /// @param caution 0 judges the mean, 1 the worse end of its interval, and -1 the better end
    public boolean metBy(MeanOverRuns cell, int caution) {
        double margin = margin(cell) - caution * cell.halfWidth();
        return cell.runs() > 0 && (margin > 0 || margin == 0 && operator.endsWith("="));
    }

    /// {@return how far a mean is on the good side of the bound}
    public double margin(MeanOverRuns cell) {
        return isMaximum() ? bound - cell.mean() : cell.mean() - bound;
    }

    /// {@return a mean with its interval, in the measure's unit}
    public String text(MeanOverRuns cell) {
        return cell.runs() == 0
                ? "-"
                : Plain.measure(measure, cell.mean())
                        + (cell.halfWidth() <= 1e-9 * Math.abs(cell.mean())
                                ? ""
                                : " ± " + Plain.measure(measure, cell.halfWidth()));
    }

    /// {@return the goal as a clause for people}
    public String text() {
        String limit =
                switch (operator) {
                            case "<" -> "less than ";
                            case "<=" -> "at most ";
                            case ">" -> "more than ";
                            default -> "at least ";
                        }
                        + Plain.measure(measure, bound);
        Matcher wait =
                Pattern.compile("waitSeconds(?:ByQueue\\.(.+))?\\.(?:mean|p(\\d+))")
                        .matcher(measure);
        if (!wait.matches() || !isMaximum()) {
            return measure + " is " + limit;
        }
        String jobs = wait.group(1) == null ? "jobs" : "the jobs of " + wait.group(1);
        return wait.group(2) == null
                ? "%s wait %s on average".formatted(jobs, limit)
                : "%s %% of %s wait %s".formatted(wait.group(2), jobs, limit);
    }

    /// {@return the usual measures in words, and the others by their names}
    public String label() {
        return measure.replaceFirst("^waitSeconds\\.p(\\d+)$", "wait that $1 % of jobs stay within")
                .replaceFirst("^waitSeconds\\.mean$", "mean wait")
                .replace("usefulTimeRatio", "useful share of elapsed time");
    }
}
