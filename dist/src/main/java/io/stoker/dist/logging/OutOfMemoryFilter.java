package io.stoker.dist.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/// Finds a full heap among the causes of log calls, before levels are checked.
final class OutOfMemoryFilter extends TurboFilter {
    /// Causes may form a cycle.
    private static final int MAX_CAUSES = 10;

    private final Consumer<Throwable> report;

    OutOfMemoryFilter(Consumer<Throwable> report) {
        this.report = report;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        Throwable cause = thrown;
        if (cause == null
                && arguments != null
                && arguments.length > 0
                && arguments[arguments.length - 1] instanceof Throwable last) {
            cause = last;
        }
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            // Not a limit of threads or direct buffers, which clients can reach without harm.
            if (cause instanceof OutOfMemoryError
                    && String.valueOf(cause.getMessage()).startsWith("Java heap space")) {
                report.accept(cause);
            }
        }
        return FilterReply.NEUTRAL;
    }
}
