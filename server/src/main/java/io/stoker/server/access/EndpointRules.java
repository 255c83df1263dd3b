package io.stoker.server.access;

import io.stoker.model.AccessRole;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Which role each call of the API needs, on one page. What stands nowhere here is for
/// administrators only, until somebody decides.
///
/// A role opens the door; [CommandRules] and [GuardedViews] then say about which jobs and queues.
public final class EndpointRules {

    /// Method, path, least role. `whole` keeps out who is bound to queues: the answer is about all.
    /// `audited` gives a line in the audit log to a call that changes nothing.
    private static final String TABLE =
            """
            GET    /api/v1/cluster                  viewer
            GET    /api/v1/events                   viewer
            GET    /api/v1/stream                   viewer
            GET    /api/v1/policies                 viewer
            PUT    /api/v1/policies                 operator whole
            GET    /api/v1/state                    viewer whole
            GET    /api/v1/backup                   admin whole audited
            GET    /api/v1/simulation               viewer
            PATCH  /api/v1/simulation               operator whole
            GET    /metrics                         viewer whole
            GET    /metrics/gpu                     viewer whole

            GET    /api/v1/jobs                     viewer
            POST   /api/v1/jobs                     submitter
            GET    /api/v1/jobs/{id}                viewer
            DELETE /api/v1/jobs/{id}                submitter
            GET    /api/v1/jobs/{id}/why            viewer
            GET    /api/v1/jobs/{id}/events         viewer
            GET    /api/v1/jobs/{id}/logs           viewer
            GET    /api/v1/jobs/{id}/lines          viewer
            GET    /api/v1/jobs/{id}/series         viewer
            GET    /api/v1/jobs/{id}/efficiency     viewer
            POST   /api/v1/jobs/{id}/cancel         submitter
            POST   /api/v1/jobs/{id}/hold           submitter
            POST   /api/v1/jobs/{id}/release        submitter
            POST   /api/v1/jobs/{id}/requeue        submitter
            POST   /api/v1/jobs/{id}/checkpoint     submitter
            POST   /api/v1/jobs/{id}/priority       submitter
            POST   /api/v1/jobs/{id}/scale          submitter
            POST   /api/v1/jobs/{id}/dependencies   submitter
            POST   /api/v1/workflows                submitter
            POST   /api/v1/estimates                viewer
            GET    /api/v1/estimates/calibration    viewer
            GET    /api/v1/decisions                viewer whole
            GET    /api/v1/decisions/{id}           viewer whole
            GET    /api/v1/plans/{id}               viewer whole
            POST   /api/v1/slurm/{command}          viewer
            GET    /api/v1/schedules                viewer
            GET    /api/v1/schedules/{name}         viewer
            PUT    /api/v1/schedules/{name}         submitter
            DELETE /api/v1/schedules/{name}         submitter
            POST   /api/v1/schedules/{name}/pause   submitter
            POST   /api/v1/schedules/{name}/resume  submitter

            GET    /api/v1/queues                   viewer
            GET    /api/v1/queues/{name}            viewer
            PUT    /api/v1/queues/{name}            operator whole
            DELETE /api/v1/queues/{name}            operator whole
            POST   /api/v1/queues/{name}/pause      operator
            POST   /api/v1/queues/{name}/resume     operator

            GET    /api/v1/nodes                    viewer
            GET    /api/v1/nodes/{id}               viewer
            GET    /api/v1/nodes/{id}/gpus          viewer
            GET    /api/v1/nodes/{id}/jobs          viewer
            GET    /api/v1/nodes/{id}/events        viewer
            POST   /api/v1/nodes/{id}/drain         operator whole
            POST   /api/v1/nodes/{id}/undrain       operator whole
            POST   /api/v1/nodes/{id}/remove        operator whole
            POST   /api/v1/nodes/{id}/mark-lost     operator whole
            GET    /api/v1/gpus                     viewer
            GET    /api/v1/topology                 viewer
            GET    /api/v1/faults                   viewer
            POST   /api/v1/faults                   operator whole
            GET    /api/v1/faults/{id}              viewer
            POST   /api/v1/faults/{id}/clear        operator whole
            GET    /api/v1/power-budgets            viewer
            PUT    /api/v1/power-budgets            operator whole
            DELETE /api/v1/power-budgets            operator whole
            GET    /api/v1/reservations             viewer
            POST   /api/v1/reservations             operator whole
            GET    /api/v1/reservations/{name}      viewer
            DELETE /api/v1/reservations/{name}      operator whole

            GET    /api/v1/controllers              viewer
            POST   /api/v1/controllers              admin whole
            DELETE /api/v1/controllers/{name}       admin whole

            GET    /api/v1/identity                 viewer
            POST   /api/v1/sessions/links           viewer
            DELETE /api/v1/sessions                 viewer
            GET    /api/v1/audit                    admin whole
            GET    /api/v1/tokens                   viewer
            POST   /api/v1/tokens                   admin
            DELETE /api/v1/tokens/{id}              viewer

            POST   /submit                          submitter
            GET    /status/{id}                     viewer
            POST   /tasks                           submitter
            GET    /tasks                           viewer
            GET    /tasks/{task_id}                 viewer
            GET    /cluster/status                  viewer
            GET    /nodes                           viewer
            GET    /nodes/{id}                      viewer
            POST   /scheduler/run                   submitter
            """;

    private final Map<String, Rule> rules = new HashMap<>();

    /// What a call needs.
    ///
    /// @param least the least role
    /// @param whole whether it is closed to who is bound to queues
    /// @param audited whether it is written down even though it only reads
    public record Rule(AccessRole least, boolean whole, boolean audited) {

        /// Passes when somebody may call.
        ///
        /// @throws NotAllowedException that says why he may not
        public void require(Identity who) {
            if (!who.role().includes(least)) {
                throw new NotAllowedException(
                        "this needs the role %s, and the token has %s"
                                .formatted(least.word(), who.role().word()));
            }
            if (whole && !who.everywhere()) {
                throw new NotAllowedException(
                        "this concerns the whole cluster, and the token is bound to %s"
                                .formatted(String.join(", ", who.queues())));
            }
        }
    }

    /// Reads the table.
    public EndpointRules() {
        for (String line : TABLE.lines().filter(text -> !text.isBlank()).toList()) {
            String[] words = line.split(" +");
            AccessRole least = AccessRole.named(words[2]).orElseThrow();
            List<String> marks = List.of(words).subList(3, words.length);
            Rule rule = new Rule(least, marks.contains("whole"), marks.contains("audited"));
            if (rules.put(words[0] + " " + words[1], rule) != null) {
                throw new IllegalStateException("two rules for " + words[0] + " " + words[1]);
            }
        }
    }

    /// {@return the rule for a call, empty when nobody made one}
    ///
    /// @param method HTTP method
    /// @param template the path with `{name}` parts
    public Optional<Rule> of(String method, String template) {
        return Optional.ofNullable(rules.get(method + " " + template));
    }

    /// {@return the rule that holds for a call: where nobody made one, only administrators may}
    public Rule holding(String method, String template) {
        return of(method, template).orElse(new Rule(AccessRole.ADMIN, true, false));
    }

    /// {@return all calls that have a rule, as `METHOD path`}
    public java.util.Set<String> calls() {
        return java.util.Set.copyOf(rules.keySet());
    }
}
