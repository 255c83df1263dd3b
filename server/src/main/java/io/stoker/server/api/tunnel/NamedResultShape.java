package io.stoker.server.api.tunnel;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.result.ResultVersion;
import io.stoker.api.result.ResultVersions;
import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Provenance;
import io.stoker.model.result.Version;
import io.stoker.server.api.job.JobShape;
import io.stoker.server.history.HistoryUnavailableException;
import io.stoker.server.http.Json;
import io.stoker.server.result.ResultViews;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A named result as the API shows it.
record NamedResultShape(ResultViews results) {

    ResultVersions of(NamedResult result, List<Version> versions) {
        return new ResultVersions(
                V1,
                "Result",
                result.name(),
                result.owner(),
                result.sharedWith(),
                result.shown().size(),
                versions.stream().map(this::of).toList());
    }

    private ResultVersion of(Version version) {
        Provenance from = version.from();
        return new ResultVersion(
                version.number(),
                Json.lower(version.state()),
                Json.time(version.savedAt()),
                version.seal().files(),
                version.seal().bytes(),
                Json.orNull(version.seal().digest()),
                version.places().stream().map(results::name).toList(),
                Json.orNull(version.problem()),
                from.jobId(),
                taskName(from.jobId()),
                from.jobName(),
                from.queue(),
                from.isCheckpoint(),
                from.step() < 0 ? null : from.step(),
                Json.orNull(from.upload()),
                Json.orNull(from.commit()),
                from.dirty(),
                from.inputJobs(),
                from.inputVersions());
    }

    private @Nullable String taskName(long jobId) {
        try {
            return results.views().anyJob(jobId).map(JobShape::taskName).orElse(null);
        } catch (HistoryUnavailableException away) {
            // Results are in the state, and stay readable without the history.
            return null;
        }
    }
}
