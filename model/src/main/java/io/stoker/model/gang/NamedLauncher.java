package io.stoker.model.gang;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import java.util.TreeMap;

/// `launcher: torchrun` is also the default, so a label tells that a job has named it.
public final class NamedLauncher {
    private static final String TORCHRUN = LaunchRules.Launcher.TORCHRUN.word();

    private NamedLauncher() {}

    /// {@return whether a job names a launcher}
    public static boolean isIn(JobSpec job) {
        return job.launch().launcher() != LaunchRules.Launcher.TORCHRUN
                || TORCHRUN.equals(job.labels().get(MpiJob.LABEL));
    }

    /// {@return a job whose file names its launcher}
    public static JobSpec mark(JobSpec job) {
        if (isIn(job)) {
            return job;
        }
        var labels = new TreeMap<>(job.labels());
        labels.put(MpiJob.LABEL, TORCHRUN);
        return job.withLabels(labels);
    }
}
