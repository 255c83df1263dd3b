package io.stoker.kubernetes;

import io.stoker.model.GpuRequest;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.NodeSelector;
import io.stoker.model.ResultRules;
import io.stoker.model.Role;
import io.stoker.model.WorkerRequest;
import io.stoker.model.Workload;
import io.stoker.model.files.JobFiles;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Which of Stoker's own jobs can run as pods.
public final class OwnJobs {
    /// The port on which the replica of a service listens in its pod.
    public static final int PORT = 8080;

    static final NodeSelector NODES = NodeSelector.parse("!" + NodeSelector.TAINTED);

    private OwnJobs() {}

    /// {@return what the job asks for that needs an agent}
    static Optional<String> unsupported(JobSpec job) {
        if (job.launch().image().isEmpty() || job.workload() instanceof Workload.Builtin) {
            return Optional.of(
                    "image: expected an image and a program on a Kubernetes node, found none");
        }
        List<GpuRequest> gpus =
                Stream.concat(Stream.of(job.worker()), job.roles().stream().map(Role::worker))
                        .map(WorkerRequest::gpus)
                        .toList();
        Map<String, Boolean> asked = new LinkedHashMap<>();
        asked.put(
                "gpus: a share or a MIG slice",
                gpus.stream().anyMatch(one -> one.fractional() || one.wantsMig()));
        asked.put(
                "launcher: several ranks in a worker",
                job.launch().launcher() == LaunchRules.Launcher.RANKS
                        && job.launch().ranks(job.worker().gpus().count()) > 1);
        asked.put("elastic: a gang that changes its size", job.elastic().active());
        asked.put(
                "env: a secret",
                job.environment().keySet().stream()
                        .anyMatch(name -> name.startsWith(JobSpec.SECRET)));
        asked.put("upload: a folder", JobFiles.upload(job).isPresent());
        asked.put(
                "outputs: a file for other jobs",
                !job.inputs().isEmpty() || !job.results().equals(ResultRules.NONE));
        return asked.entrySet().stream()
                .filter(Map.Entry::getValue)
                .findFirst()
                .map(one -> one.getKey() + " needs an agent; on Kubernetes nodes leave it out");
    }
}
