package io.stoker.bench;

/// Work whose cost may grow with some size.
public interface GrowthCase {

    /// Prepares a cluster, calls [Steps#reset], and works.
    ///
    /// @param size nodes, queued jobs, queues or tasks, as the case says
    /// @return units of work done since the reset
    long run(int size);

    /// {@return a variant of this case, for cases that have some}
    default GrowthCase variant(String... names) {
        throw new UnsupportedOperationException("this case has no variants");
    }
}
