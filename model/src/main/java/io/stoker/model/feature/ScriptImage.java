package io.stoker.model.feature;

import io.stoker.model.JobSpec;

/// The `image` of a batch job, which is stored as the options of [JobFeature#SCRIPT_CONTAINER].
public final class ScriptImage {
    /// What stands before the image there.
    public static final String PREFIX = "job-file=1\nimage=";

    /// The variable of a job whose steps must run in its own image, which the site has accepted.
    public static final String ONLY = "STOKER_ONLY_IMAGE";

    private ScriptImage() {}

    /// {@return the `image` of a job with any launcher; empty for none}
    public static String of(JobSpec job) {
        String options =
                job.environment()
                        .getOrDefault(JobFeature.SCRIPT_CONTAINER.reservedNames().getFirst(), "");
        return options.startsWith(PREFIX)
                ? options.substring(PREFIX.length())
                : job.launch().image();
    }
}
