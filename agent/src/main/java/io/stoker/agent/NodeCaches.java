package io.stoker.agent;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.agent.process.WarmSpares;
import io.stoker.agent.workdir.EndedFolders;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.agent.workdir.Retention;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// The caches that go before results when the disk lacks room, in that order.
///
/// @param running a live view of the agent's workers
record NodeCaches(
        Retention retention, ProcessWorkers processes, OutputSpace space, Set<WorkerKey> running)
        implements EndedFolders.Caches {

    @Override
    public List<Cleanup> rounds(long now) throws IOException {
        return List.of(
                retention.round(now, this::runs),
                processes.setups().round(space, now, this::runs),
                processes.containers().cache().round());
    }

    private boolean runs(String directory) {
        return WarmSpares.isName(directory)
                || running.stream().anyMatch(key -> key.directoryName().equals(directory));
    }
}
