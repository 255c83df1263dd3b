package io.stoker.cli.output;

import io.stoker.api.job.SizeRecommendation;
import io.stoker.api.table.CellText;
import java.util.ArrayList;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Measured use and recommended sizes, for jobs and services.
public final class UseText {

    private UseText() {}

    /// {@return a recommendation as keys of the job file}
    public static String recommended(SizeRecommendation size) {
        var keys = new ArrayList<String>();
        if (size.cpus() != null) {
            keys.add("cpus: " + plain(size.cpus()));
        }
        if (size.memoryMib() != null) {
            keys.add("memory: " + size.memoryMib() + "Mi");
        }
        if (size.gpus() != null) {
            keys.add("gpus: " + plain(size.gpus()));
        }
        return "recommended %s (measured for %s; %s)"
                .formatted(
                        String.join(", ", keys),
                        span(size.measuredSeconds()),
                        size.applies().isEmpty()
                                ? "`rightSize: true` applies it"
                                : "rightSize is on for " + String.join(", ", size.applies()));
    }

    public static String plain(double number) {
        return number == Math.rint(number)
                ? Long.toString((long) number)
                : String.format(Locale.ROOT, "%.2f", number);
    }

    public static String span(@Nullable Double seconds) {
        double value = seconds == null ? 0 : seconds;
        return value < 10
                ? String.format(Locale.ROOT, "%.1fs", value)
                : CellText.age(Math.round(value));
    }
}
