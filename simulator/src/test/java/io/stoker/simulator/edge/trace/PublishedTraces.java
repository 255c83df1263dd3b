package io.stoker.simulator.edge.trace;

import org.junit.jupiter.api.Assumptions;

/// Skips a test whose published trace has not been downloaded, and says how to get it.
public final class PublishedTraces {

    private PublishedTraces() {}

    public static void assumePresent(TraceFolder folder, String file) {
        Assumptions.assumeTrue(folder.has(file), missing(file));
    }

    static String missing(String trace) {
        return "needs %s; examples/traces/README.md says how to get it".formatted(trace);
    }
}
