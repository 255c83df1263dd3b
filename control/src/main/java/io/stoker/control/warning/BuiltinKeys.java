package io.stoker.control.warning;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Realm;
import io.stoker.model.feature.JobFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The keys that need a process, which a built-in workload does not have.
final class BuiltinKeys {
    private static final List<JobFeature> NEED_A_PROCESS =
            List.of(
                    JobFeature.SECRETS,
                    JobFeature.MATRIX,
                    JobFeature.UPLOAD,
                    JobFeature.PORTS,
                    JobFeature.IDLE_TIMEOUT,
                    JobFeature.RIGHT_SIZE,
                    JobFeature.OUTPUT_FILE,
                    JobFeature.PROGRESS,
                    JobFeature.KEEP_LOGS,
                    JobFeature.HANG_TIMEOUT);

    private BuiltinKeys() {}

    static Optional<String> warning(JobSpec job) {
        // A simulated job stands for a real one, and may keep that one's keys.
        if (job.realm() != Realm.REAL || !(job.workload() instanceof Workload.Builtin builtin)) {
            return Optional.empty();
        }
        var keys = new ArrayList<String>();
        if (!job.privateVariables().ofWorkers().isEmpty()
                || job.environment().keySet().stream().anyMatch(BuiltinKeys::isUserVariable)) {
            keys.add("env");
        }
        if (job.workingDirectory().isPresent()) {
            keys.add("workdir");
        }
        NEED_A_PROCESS.stream()
                .filter(one -> one.usedBy(job))
                .map(JobFeature::key)
                .forEach(keys::add);
        if (job.results().keepMillis() > 0) {
            keys.add("keepOutputs");
        }
        if (!job.stop().checkpointSignal().isEmpty()) {
            keys.add("checkpoint.signal");
        }
        return keys.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s: ignored by the built-in workload %s; use run instead of workload"
                                .formatted(String.join(", ", keys), builtin.executor()));
    }

    private static boolean isUserVariable(String name) {
        return !name.startsWith("STOKER_") && !name.startsWith(JobSpec.SECRET);
    }
}
