package io.stoker.model.worker;

import java.util.List;

/// What a worker must know about results when it starts.
///
/// @param run the run whose folder it writes into
/// @param hasEarlierFiles whether the run has files already
/// @param emptyInputs the inputs that are known to have no file for it
public record ResultStart(int run, boolean hasEarlierFiles, List<Long> emptyInputs) {

    public static final ResultStart FIRST = new ResultStart(1, false, List.of());

    public ResultStart {
        emptyInputs = List.copyOf(emptyInputs);
    }
}
