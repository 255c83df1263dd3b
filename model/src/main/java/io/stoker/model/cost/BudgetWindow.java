package io.stoker.model.cost;

import io.stoker.model.key.BudgetPeriod;

/// The window of a budget, stored as a number: [#MONTH], or a length in milliseconds whose windows
/// follow each other from the epoch on.
public final class BudgetWindow {

    /// The calendar month in UTC; -1 in the seconds of the HTTP API.
    public static final long MONTH = -1_000;

    public static final String MONTH_WORD = "month";
    public static final long MAX_MILLIS = 366L * 86_400_000;
    private static final long LONGEST_MONTH_MILLIS = 31L * 86_400_000;

    private BudgetWindow() {}

    /// {@return when the window around `at` began}
    public static long start(long window, long at) {
        return window == MONTH ? BudgetPeriod.MONTH.startAt(at) : at - Math.floorMod(at, window);
    }

    public static long end(long window, long at) {
        return window == MONTH ? BudgetPeriod.MONTH.endAt(at) : start(window, at) + window;
    }

    public static long longestMillis(long window) {
        return window == MONTH ? LONGEST_MONTH_MILLIS : window;
    }
}
