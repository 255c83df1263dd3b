package io.stoker.agent.start;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.MasterPort;
import io.stoker.agent.sandbox.Bind;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// One part of a worker's launch. It starts no program for a job that does not use it.
interface LaunchStep {

    /// {@return what a hung start has waited for, such as `its workdir`}
    String name();

    void setUp(Launch launch) throws IOException, Program.NotRunnable, MasterPort.Taken;

    /// {@return what root mounts for each program of a worker, also for `exec` and Slurm's steps}
    default Optional<Bind> mount(WorkerDirectory worker) {
        return Optional.empty();
    }

    /// {@return the same for a step with several}
    default List<Bind> mounts(WorkerDirectory worker) {
        return mount(worker).stream().toList();
    }

    /// Releases what [#setUp] took. It can be repeated, and is also called if that never ran.
    default void cleanUp(WorkerKey key, WorkerDirectory worker) {}
}
