package io.stoker.control.route;

import java.math.BigDecimal;
import java.math.MathContext;

/// What a limit of requests a second allows at once, and how messages name it.
public final class Rates {
    private static final double ROUNDING = 1e-6;
    private static final int MAX_SLOW_BURST = 10;

    private Rates() {}

    /// {@return one second's requests; at low rates one minute's, up to 10} From 5 an hour it is at
    /// least 2.
    public static double burst(double perSecond) {
        int min = perSecond * 3_600 + ROUNDING < 5 ? 1 : 2;
        return Math.max(
                perSecond, Math.clamp(Math.ceil(perSecond * 60 - ROUNDING), min, MAX_SLOW_BURST));
    }

    /// {@return such as "1000 requests an hour", in the shortest unit that gives a whole number}
    public static String text(double perSecond) {
        int seconds = whole(perSecond) ? 1 : whole(perSecond * 60) ? 60 : 3_600;
        String count =
                new BigDecimal(perSecond * seconds, new MathContext(10))
                        .stripTrailingZeros()
                        .toPlainString();
        return count
                + (count.equals("1") ? " request " : " requests ")
                + (seconds == 1 ? "a second" : seconds == 60 ? "a minute" : "an hour");
    }

    private static boolean whole(double count) {
        return count > 0.5 && Math.abs(count - Math.rint(count)) < ROUNDING;
    }
}
