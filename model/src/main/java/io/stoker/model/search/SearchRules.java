package io.stoker.model.search;

import java.util.Optional;

/// A job's `search`. The tasks of its array are the trials.
///
/// @param metric by which trials are compared; empty where the search only draws them
/// @param maximizes whether higher values are better
/// @param stops whether weak trials are stopped
/// @param trials how many are drawn from `matrix`; 0 for all combinations
public record SearchRules(String metric, boolean maximizes, boolean stops, int trials, long seed) {
    /// The state keeps a few values of each.
    public static final int MAX_TRIALS = 10_000;

    /// Agents take no longer name from a worker.
    private static final int MAX_METRIC_CHARS = 100;

    public SearchRules {
        if (metric.length() > MAX_METRIC_CHARS || metric.chars().anyMatch(one -> one <= ' ')) {
            throw new IllegalArgumentException(
                    "search.metric: expected a name of at most %d characters without spaces, such as eval_loss, found '%.120s'"
                            .formatted(MAX_METRIC_CHARS, metric));
        }
        if (trials < 0 || trials > MAX_TRIALS) {
            throw new IllegalArgumentException(
                    "search.trials: expected 1 to %d, found %d".formatted(MAX_TRIALS, trials));
        }
    }

    /// {@return whether it has a metric, and so a best trial}
    public boolean compares() {
        return !metric.isEmpty();
    }

    /// {@return the same for a job's key, which may be absent}
    public static boolean compares(Optional<SearchRules> search) {
        return search.isPresent() && search.get().compares();
    }

    /// {@return whether the combinations come in a random order} A grid often improves along its
    /// lists, and no trial stops while each beats the earlier ones.
    public boolean shuffles() {
        return stops || trials > 0 || seed != 0;
    }

    /// {@return a number that is lower for a better value} NaN and both infinities are the worst.
    public double score(double value) {
        return !Double.isFinite(value) ? Double.POSITIVE_INFINITY : maximizes ? -value : value;
    }

    /// {@return the same for other users, to whom the names of a job's metrics are not shown}
    public SearchRules withMetricHidden() {
        return compares() ? new SearchRules("hidden", maximizes, stops, trials, seed) : this;
    }
}
