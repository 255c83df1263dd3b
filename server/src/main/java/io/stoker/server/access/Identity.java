package io.stoker.server.access;

import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.AccessToken;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.image.JobImage;
import io.stoker.model.key.TokenScope;
import java.util.List;

/// Who asks, and what he may do.
///
/// @param user whose name his jobs and deeds bear; empty where the API is open and nobody says who
///   he is
/// @param role what he may do
/// @param queues the queues that he may see and use, each with those below it; none means all
/// @param tokenId the token that let him in; empty for none
/// @param expiresAt when that token ends, epoch ms; 0 for never
/// @param jobId the job whose worker asks, 0 for people and other programs
/// @param scope of the token
public record Identity(
        String user,
        AccessRole role,
        List<String> queues,
        String tokenId,
        long expiresAt,
        long jobId,
        TokenScope scope) {

    /// Everybody, where the API is open to all on this machine.
    public static final Identity ANYBODY = new Identity("", AccessRole.ADMIN, List.of(), "", 0, 0);

    /// The user of jobs whose submitter nobody named.
    public static final String NOBODY = JobSpec.NO_USER;

    /// Whoever calls the demo without a token; see [Guests].
    public static final Identity GUEST =
            new Identity(NOBODY, AccessRole.SUBMITTER, List.of(), "", 0, 0);

    /// How long a dashboard stays signed in at most: 12 hours.
    public static final long SESSION_MILLIS = 12 * 3_600_000L;

    /// Label of a job that another job submitted: the number of that one.
    public static final String SUBMITTED_BY = JobFeature.SUBMITTED_BY.reservedNames().getFirst();

    /// Label of a job whose submitter was bound to queues: the job's own token opens no queue but
    /// the job's, whatever other tokens its user has.
    public static final String BOUND = JobFeature.BOUND_TO_QUEUE.reservedNames().getFirst();

    public Identity {
        queues = List.copyOf(queues);
    }

    public Identity(
            String user,
            AccessRole role,
            List<String> queues,
            String tokenId,
            long expiresAt,
            long jobId) {
        this(user, role, queues, tokenId, expiresAt, jobId, TokenScope.API);
    }

    public boolean isGuest() {
        return equals(GUEST);
    }

    /// {@return whether nothing is closed to him}
    public boolean unlimited() {
        return role == AccessRole.ADMIN && everywhere();
    }

    /// {@return whether he may see and use all queues}
    public boolean everywhere() {
        return queues.isEmpty();
    }

    /// {@return whether he may see and use a queue}
    public boolean uses(String queue) {
        return everywhere() || queues.stream().anyMatch(own -> holds(own, queue));
    }

    /// {@return whether `inner` is the queue `outer` or lies below it}
    static boolean holds(String outer, String inner) {
        return inner.equals(outer)
                || inner.length() > outer.length()
                        && inner.charAt(outer.length()) == '/'
                        && inner.startsWith(outer);
    }

    /// {@return whether a token opens no queue that is closed to him; one that names none opens
    /// all}
    public boolean reaches(AccessToken token) {
        return everywhere()
                || !token.queues().isEmpty() && token.queues().stream().allMatch(this::uses);
    }

    /// {@return whether a job is his own. To a worker that is its own job and those that it
    /// submitted}
    public boolean owns(JobImage job) {
        JobSpec spec = job.spec();
        if (isGuest()) {
            return Guests.owns(spec);
        }
        return spec.user().equals(user)
                && (jobId == 0
                        || job.id() == jobId
                        || Long.toString(jobId).equals(spec.labels().get(SUBMITTED_BY)));
    }

    /// {@return whether he may read what a job runs and prints: operators do, and its own user}
    public boolean reads(JobImage job) {
        return uses(job.spec().queue()) && (role.includes(AccessRole.OPERATOR) || owns(job));
    }

    /// {@return whether he may change a job}
    public boolean changes(JobImage job) {
        return reads(job) && role.includes(AccessRole.SUBMITTER);
    }
}
