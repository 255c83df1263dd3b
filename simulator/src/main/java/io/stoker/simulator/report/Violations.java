package io.stoker.simulator.report;

import io.stoker.model.JobState;
import java.util.ArrayList;
import java.util.List;

/// Counts violated invariants, and keeps the first messages.
final class Violations {
    private static final int MAX_KEPT = 20;

    private final List<String> messages = new ArrayList<>();
    private long count;

    /// The overloads avoid an array and boxes for each check that holds.
    void require(boolean holds, String message, long first, long second) {
        if (!holds) {
            require(false, message, (Object) first, second);
        }
    }

    void require(boolean holds, String message, long jobId, JobState state) {
        if (!holds) {
            require(false, message, (Object) jobId, state);
        }
    }

    void require(boolean holds, String message, Object... details) {
        if (!holds && count++ < MAX_KEPT) {
            messages.add(message.formatted(details));
        }
    }

    List<String> messages() {
        return List.copyOf(messages);
    }

    long count() {
        return count;
    }
}
