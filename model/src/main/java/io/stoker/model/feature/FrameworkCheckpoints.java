package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import java.util.Map;
import java.util.TreeMap;

/// `checkpoint.framework: auto`: the saves of Transformers and Lightning are the job's checkpoints.
public final class FrameworkCheckpoints {
    public static final String VARIABLE = "STOKER_CHECKPOINT_FRAMEWORK";
    public static final String AUTO = "auto";

    private FrameworkCheckpoints() {}

    public static boolean areOn(Map<String, String> variables) {
        return AUTO.equals(variables.get(VARIABLE));
    }

    public static JobSpec addTo(JobSpec job) {
        var variables = new TreeMap<>(job.environment());
        variables.put(VARIABLE, AUTO);
        return job.toBuilder().environment(variables).build();
    }
}
