package io.stoker.agent.start;

import io.stoker.agent.container.RootlessContainer;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.OutputFile;
import io.stoker.agent.workdir.WorkerDirectory;
import java.util.List;

/// Names what a start waits for from its first process until its program runs. The agent cannot
/// follow the wrappers in between.
public final class WrapperWait {

    /// A batch script's image is unpacked there, or waits for another job that unpacks it.
    private static final long UNPACK_MILLIS = 3_600_000;

    static final String CONTAINER = "its container";
    static final String PROGRAM = "its program";

    private WrapperWait() {}

    static void begin(Launch launch, String node) {
        List<String> outputs = OutputFile.files(launch.order, node);
        if (launch.image.isPresent()) {
            launch.start.step(CONTAINER, launch.job().launch().image());
        } else if (RootlessContainer.isPlanned(launch.directory.path())) {
            launch.start.step(CONTAINER, "", UNPACK_MILLIS);
        } else if (outputs.isEmpty()) {
            launch.start.step(PROGRAM, launch.executable);
        } else {
            launch.start.step(
                    "its output file or its program",
                    launch.work.resolve(outputs.getFirst()) + ", " + launch.executable);
        }
    }

    public static AgentInput.StartWaits afterAdoption(WorkerKey key, WorkerDirectory directory) {
        return RootlessContainer.isPlanned(directory.path())
                ? new AgentInput.StartWaits(key, CONTAINER, "", UNPACK_MILLIS)
                : new AgentInput.StartWaits(key, PROGRAM, "", 0);
    }
}
