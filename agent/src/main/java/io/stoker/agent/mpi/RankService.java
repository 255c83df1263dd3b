package io.stoker.agent.mpi;

import java.util.Map;

/// One protocol by which a worker's ranks reach their server.
interface RankService {
    /// {@return the variables by which a rank finds this service}
    Map<String, String> variables(int rank);

    /// Takes a message of the [Coordinator], and ignores one that is for another service.
    void receive(Message message);

    /// Called about once a second.
    default void tick() {}

    /// Removes what would outlast the process.
    default void close() {}
}
