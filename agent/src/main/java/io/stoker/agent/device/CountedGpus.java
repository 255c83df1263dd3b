package io.stoker.agent.device;

import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.ReplicaTemplate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Notes that the indexes of a worker's peers count its GPUs. They would shift if it gave these up,
/// so its success is reported only when the programs of all peers on the node have ended.
public record CountedGpus(WorkerDirectory worker) {
    private Path file() {
        return worker.path().resolve("counted-gpus");
    }

    /// The end of a batch script or of a replica's worker stops its peers, so it must not wait.
    void note(JobSpec job) throws IOException {
        if (job.launch().launcher() != LaunchRules.Launcher.BATCH
                && !job.labels().containsKey(ReplicaTemplate.SERVICE)) {
            Files.write(file(), new byte[0]);
        }
    }

    public boolean isNoted() {
        return Files.exists(file());
    }
}
