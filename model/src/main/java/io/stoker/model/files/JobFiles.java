package io.stoker.model.files;

import io.stoker.model.JobSpec;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The upload and the relative `workdir` of a job. Only clients and agents act on them.
public final class JobFiles {
    /// The variable with the upload's id. Unlike a label, it is hidden from other users, who could
    /// check a guess of the content against it.
    public static final String UPLOAD = "STOKER_UPLOAD";

    /// The variable with the commit that the uploaded folder had checked out.
    public static final String GIT_COMMIT = "STOKER_GIT_COMMIT";

    /// The variable that is 1 when the uploaded folder differed from that commit, and else 0.
    public static final String GIT_DIRTY = "STOKER_GIT_DIRTY";

    /// The label with the relative `workdir` that a client made absolute.
    public static final String RELATIVE_WORKDIR = "stoker/relative-workdir";

    private static final Pattern ID = Pattern.compile("sha256:([0-9a-f]{64})");

    private JobFiles() {}

    /// {@return the hash in a value of `upload` such as `sha256:0f3a...`}
    public static Optional<String> id(String upload) {
        Matcher matcher = ID.matcher(upload);
        return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /// {@return the hash of a job's upload}
    public static Optional<String> upload(JobSpec job) {
        return Optional.ofNullable(job.environment().get(UPLOAD)).flatMap(JobFiles::id);
    }
}
