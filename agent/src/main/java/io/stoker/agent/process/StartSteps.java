package io.stoker.agent.process;

import io.stoker.agent.container.RootlessContainer;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.MemoryKillNote;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Names the steps of a start that run in the worker's own process, where the agent cannot follow.
final class StartSteps {
    /// A batch script's image is unpacked there, or waits for another job that unpacks it.
    private static final long UNPACK_MILLIS = 3_600_000;

    private static final String CONTAINER = "its container";

    private StartSteps() {}

    /// Touches a path that the process will need, so that a hang is found early and under its name.
    static void probe(PendingStart start, WorkerDirectory directory, String what, Path path)
            throws IOException {
        start.step(what, path);
        directory.files().exists(path);
    }

    /// Probes the paths that only wrappers open, and names the step that lasts until the program
    /// runs.
    ///
    /// @param outputs the files that get a copy of the log
    static void beforeSpawn(
            PendingStart start,
            WorkerDirectory directory,
            String image,
            List<Path> outputs,
            String program)
            throws IOException {
        if (!image.isEmpty()) {
            start.step(CONTAINER, image);
            return;
        }
        for (Path file : outputs) {
            probe(start, directory, "its output file", file);
        }
        if (!outputs.isEmpty()) {
            MemoryKillNote.copyTo(directory, outputs.getLast());
        }
        List<Path> sources = RootlessContainer.sources(directory.path());
        for (Path source : sources) {
            probe(start, directory, "a file of its container", source);
        }
        if (!sources.isEmpty()) {
            start.step(CONTAINER, "", UNPACK_MILLIS);
        } else if (outputs.isEmpty()) {
            start.step("its program", program);
        } else {
            start.step("its output file or its program", outputs.getFirst() + ", " + program);
        }
    }

    static AgentInput.StartWaits afterAdoption(WorkerKey key, WorkerDirectory directory) {
        return RootlessContainer.isPlanned(directory.path())
                ? new AgentInput.StartWaits(key, CONTAINER, "", UNPACK_MILLIS)
                : new AgentInput.StartWaits(key, "its program", "", 0);
    }
}
