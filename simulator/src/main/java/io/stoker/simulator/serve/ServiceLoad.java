package io.stoker.simulator.serve;

import java.util.List;

/// The requests that a simulated service gets. Times count from the start of the run.
public sealed interface ServiceLoad permits RateSeries, ServiceLoad.Requests {
    /// {@return when the recording ends}
    long endMillis();

    /// @param blocks one number for each block of the prompt, equal where prompts are equal up to
    ///   there; empty when the trace does not say
    @SuppressWarnings("ArrayRecordComponent")
    record Request(long atMillis, int promptTokens, int outputTokens, long[] blocks) {
        /// As in Mooncake's traces.
        public static final int BLOCK_TOKENS = 512;
    }

    /// @param all at least one, in the order of arrival
    record Requests(List<Request> all) implements ServiceLoad {
        public Requests {
            all = List.copyOf(all);
        }

        @Override
        public long endMillis() {
            return all.getLast().atMillis() + 1;
        }
    }
}
