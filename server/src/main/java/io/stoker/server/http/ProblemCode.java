package io.stoker.server.http;

import io.stoker.model.command.Rejection;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The kinds of errors that the API answers with, as `/problems/{code}` explains them.
public enum ProblemCode {
    MALFORMED_JSON(400, "The body is not valid JSON", "Check the place that line and column name."),
    MALFORMED_YAML(400, "The body is not valid YAML", "Check the place that line and column name."),
    MALFORMED_REQUEST(400, "The request is not valid HTTP", "Check the client."),
    INVALID_PARAMETER(
            400,
            "A parameter of the URL has a value that is not allowed",
            "Correct the parameter and send the request again."),
    UNAUTHORIZED(
            401,
            "A token is needed",
            "Send `Authorization: Bearer TOKEN`; the `stoker` command finds the token file by itself."),
    INVALID_TOKEN(
            401,
            "The token is not valid",
            "Ask an administrator for another one; `stoker token create` makes it. After `stoker token rotate`, copy the new file `token` to the data directories of the other controllers."),
    EXPIRED_TOKEN(
            401,
            "The token has expired or was revoked",
            "Ask an administrator for another one; `stoker token create` makes it."),
    USER_DISABLED(
            401, "The user is disabled", "The same token works again after `stoker user enable`."),
    NO_OIDC(404, "This cluster has no OpenID Connect issuer", "Sign in with a token."),
    SIGN_IN_PENDING(400, "The sign-in is not confirmed yet", "Ask again after the interval."),
    SIGN_IN_SLOW_DOWN(400, "The issuer is asked too often", "Add 5 seconds to the interval."),
    SIGN_IN_REFUSED(401, "The sign-in was refused", "Sign in again, such as with `stoker login`."),
    SIGN_IN_ENDED(
            401,
            "The code or refresh token is no longer valid",
            "Sign in again, such as with `stoker login`."),
    ISSUER_REFUSED(
            403,
            "The issuer refused the client or its scopes",
            "An administrator checks `oidc.clientId`, `oidc.clientSecretFile`, `oidc.scopes`, and the client and user at the issuer."),
    ISSUER_UNAVAILABLE(
            502,
            "The OpenID Connect issuer cannot be used",
            "Try again. If that does not help, an administrator checks the settings `oidc` and the client at the issuer."),
    FORBIDDEN(
            403,
            "Permission denied",
            "Ask an administrator for a token with that role or queue; `GET /api/v1/identity` shows what yours allows."),
    FOREIGN_HOST(
            403,
            "The request used a name that this server does not answer to",
            "Call it by localhost or a loopback address; the check keeps web pages from reaching it by DNS rebinding."),
    FOREIGN_ORIGIN(
            403,
            "The request came from a page of another site",
            "Changes are accepted from this server's own pages and from programs only."),
    UNKNOWN_PATH(
            404, "There is no such path", "`GET /` lists the endpoints, `/docs` explains them."),
    UNKNOWN_JOB(404, "There is no such job", "`GET /api/v1/jobs` lists the jobs that are known."),
    UNKNOWN_TASK(
            404,
            "There is no such task",
            "`GET /tasks` lists the jobs that were submitted with a task_id."),
    UNKNOWN_NODE(404, "There is no such node", "`GET /api/v1/nodes` lists the nodes."),
    UNKNOWN_QUEUE(
            404,
            "There is no such queue",
            "`GET /api/v1/queues` lists the queues; `PUT /api/v1/queues/NAME` makes one."),
    UNKNOWN_SCHEDULE(
            404, "There is no such schedule", "`GET /api/v1/schedules` lists the schedules."),
    UNKNOWN_POOL(404, "There is no such pool", "`GET /api/v1/pools` lists the pools."),
    UNKNOWN_SERVICE(404, "There is no such service", "`GET /api/v1/services` lists the services."),
    UNKNOWN_DOMAIN(
            404, "There is no such domain", "`GET /api/v1/nodes` shows each node's location."),
    UNKNOWN_POWER_BUDGET(
            404,
            "The domain has no power budget",
            "`GET /api/v1/power-budgets` lists the budgets."),
    UNKNOWN_RESERVATION(
            404,
            "There is no such reservation",
            "`GET /api/v1/reservations` lists the reservations."),
    UNKNOWN_TOKEN(404, "There is no such token", "`GET /api/v1/tokens` lists the tokens."),
    UNKNOWN_DECISION(
            404,
            "The decision is not kept",
            "`GET /api/v1/decisions` lists the decisions that are kept."),
    UNKNOWN_FAULT(404, "There is no such fault", "`GET /api/v1/faults` lists the faults."),
    METHOD_NOT_ALLOWED(
            405,
            "The method is not allowed for this path",
            "The `Allow` header lists the methods."),
    DUPLICATE_TASK_ID(409, "The task_id is taken", "Choose another one, or leave it out."),
    QUEUE_IN_USE(
            409, "The queue is in use", "End or move what still uses the queue, then delete it."),
    POWER_BUDGET_BELOW_USE(
            409,
            "The domain already draws more than this budget",
            "Choose a higher budget, or stop jobs in the domain first."),
    WRONG_STATE(409, "The job's state does not allow it", "`stoker job ID` shows the job's state."),
    WRONG_NODE_STATE(
            409, "The node's state does not allow it", "`stoker nodes` shows the node's state."),
    RESERVATION_REFUSED(
            409,
            "The reservation cannot be made or used in this way",
            "`stoker reservation list` shows the reservations."),
    POOL_REFUSED(
            409,
            "The pool cannot be made or changed in this way",
            "`stoker pools` shows the pools."),
    SERVICE_REFUSED(
            409,
            "The service cannot be made or changed in this way",
            "`stoker services` shows the services."),
    CONTROLLERS_REFUSED(
            409,
            "The controllers cannot be changed in this way",
            "`stoker controllers` lists them."),
    JOIN_IN_PROGRESS(409, "Another controller is joining", "Ask again in a moment."),
    NOTHING_TO_DO(409, "Nothing would change", "No action is needed."),
    PLACEMENT_STALE(
            409, "The placement is no longer valid", "Nothing to do: the scheduler plans again."),
    STALE_EPOCH(409, "The attempt is over", "Nothing to do: the report came too late."),
    NO_FAULT_INJECTION(
            409,
            "The fault cannot be injected",
            "Faults can be injected only into simulated nodes: `stoker demo` has some."),
    HISTORY_OFF(409, "This controller keeps no history", "Start it without `--history off`."),
    STATE_TOO_LARGE(
            409,
            "The state is too large to be sent",
            "Copy the data directory and read that: `stoker whatif --data-dir COPY`."),
    BODY_TOO_LARGE(
            413,
            "The body is too large",
            "Send at most 1 MiB; put large data into files that the job reads."),
    UNSUPPORTED_MEDIA_TYPE(
            415,
            "The body's type is not understood",
            "Send application/json, or application/yaml for job files."),
    INVALID_FIELD(
            422,
            "A field has a value that is not allowed",
            "The errors name each field and what is expected."),
    UNKNOWN_FIELD(422, "A field is not known", "The errors name the nearest field that is."),
    MISSING_FIELD(422, "A field is missing", "The errors name it."),
    UNSUPPORTED_FIELD(422, "A field is not supported yet", "The errors name an alternative."),
    UNKNOWN_DEPENDENCY(
            422,
            "A dependency names an unknown job",
            "Leave the condition out, or name a job that `GET /api/v1/jobs` lists."),
    DEPENDENCY_CYCLE(
            422, "The dependencies form a cycle", "Remove one of the dependencies in the cycle."),
    TOO_MANY_SCHEDULES(
            422, "The maximum number of schedules is reached", "Delete one that is not needed."),
    NOT_BY_INDEX(
            422,
            "aftercorr needs two arrays with the same indices",
            "Use afterok to wait for the whole job, or give the arrays the same indices."),
    SIZE_REFUSED(
            422,
            "The job may not have so many workers",
            "Choose a size that the `elastic` rules of the job allow."),
    WAITS_WITH_ARRAY(
            422,
            "A task shares the dependencies of its array",
            "Change the dependencies of the array."),
    NOT_ADMITTED(
            403,
            "The queue does not accept the job",
            "`stoker queue show` prints a queue's rules."),
    ADMIT_COMMAND_REFUSED(
            403, "The site's rules refuse the job", "Change the job, or ask an operator."),
    ADMIT_COMMAND_FAILED(
            500,
            "The site's check of jobs has failed",
            "Nothing was submitted or changed. An operator checks the setting `admitCommand`."),
    SHARE_EXCEEDED(
            409, "The user's share is used up", "The limit applies to each user separately."),
    PRECONDITION_FAILED(
            412,
            "The resource has changed since it was read",
            "Read it again, and send its new `resourceVersion` in `If-Match`."),
    UPDATE_REFUSED(409, "The change is not possible", "Nothing was changed."),
    UNKNOWN_WORKFLOW(404, "No such workflow", "`stoker workflows` lists the runs."),
    UNKNOWN_RESULT(404, "No such result", "`stoker results` lists the results that you may read."),
    UNKNOWN_SECRET(404, "No such secret", "`stoker secret list` lists your secrets."),
    NO_ENCRYPTION_KEY(409, "Secrets cannot be encrypted", "Ask an administrator."),
    UNKNOWN_FILE(404, "The node has no such readable file", "Check the path, rank and attempt."),
    UNKNOWN_USER(404, "No such user", "`stoker users` lists the users."),
    TOKEN_REFUSED(
            422, "Such a token cannot be made", "`stoker token create --help` shows the limits."),
    DEADLINE_IMPOSSIBLE(
            422,
            "The deadline is in the past or conflicts with the job's settings",
            "Choose a later deadline, or leave it out."),
    DEADLINE_INFEASIBLE(
            422,
            "The deadline cannot be promised",
            "Ask for the `earliestFeasibleEnd` or later, or set `admission: best-effort`."),
    UNKNOWN_POLICY(422, "There is no such policy", "`GET /api/v1/policies` lists the choices."),
    GANG_TOO_LARGE(
            422,
            "The gang could never run on this cluster",
            "Ask for smaller or fewer workers, or add nodes; `stoker nodes` shows their sizes."),
    IDEMPOTENCY_KEY_REUSED(
            422,
            "The Idempotency-Key was already used for another request",
            "Use a new key for a new request."),
    TOO_MANY_REQUESTS(
            429,
            "Rate limit exceeded",
            "Retry after the seconds in `Retry-After`; `requestRate` sets the limit."),
    OVERLOADED(429, "Too many requests are queued", "Retry after the seconds in `Retry-After`."),
    INTERNAL(
            500,
            "Internal server error",
            "The server's log has it under the request's id; please report it."),
    NO_LEADER(
            503,
            "There is no leader",
            "Retry after `Retry-After`; `stoker controllers` shows which are reachable."),
    UNCERTAIN(
            503,
            "The outcome of the request is unknown",
            "Check whether it took effect before you retry. A submission with an `Idempotency-Key` can be repeated at once."),
    HISTORY_UNAVAILABLE(
            503,
            "The history database cannot be used",
            "Waiting and running jobs are not affected. The controller retries every second, and its log has the cause."),
    WORKER_UNREACHABLE(503, "The worker cannot be reached", "`stoker nodes` shows its node."),
    NOT_LEADER(
            503,
            "Another controller is the leader",
            "Ask another member, or this one after `Retry-After`."),
    NOT_READY(
            503,
            "The server is not ready",
            "It is replaying its journal or waiting for a disk; retry after `Retry-After`.");

    private final int status;
    private final String title;
    private final String wayOut;

    ProblemCode(int status, String title, String wayOut) {
        this.status = status;
        this.title = title;
        this.wayOut = wayOut;
    }

    public int status() {
        return status;
    }

    public String title() {
        return title;
    }

    public String wayOut() {
        return wayOut;
    }

    /// {@return the word on the wire}
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// {@return the kind with this word on the wire}
    public static Optional<ProblemCode> ofCode(String code) {
        return Arrays.stream(values()).filter(value -> value.code().equals(code)).findFirst();
    }

    /// {@return the code of a refused command}
    static ProblemCode of(Rejection rejection) {
        return switch (rejection) {
            case Rejection.UnknownJob no -> UNKNOWN_JOB;
            case Rejection.UnknownNode no -> UNKNOWN_NODE;
            case Rejection.UnknownQueue no -> UNKNOWN_QUEUE;
            case Rejection.QueueInUse no -> QUEUE_IN_USE;
            case Rejection.UnknownDomain no -> UNKNOWN_DOMAIN;
            case Rejection.NoPowerBudget no -> UNKNOWN_POWER_BUDGET;
            case Rejection.PowerBudgetBelowUse no -> POWER_BUDGET_BELOW_USE;
            case Rejection.UnknownToken no -> UNKNOWN_TOKEN;
            case Rejection.TokenRefused no -> TOKEN_REFUSED;
            case Rejection.UnknownReservation no -> UNKNOWN_RESERVATION;
            case Rejection.ReservationRefused no -> RESERVATION_REFUSED;
            case Rejection.UnknownSchedule no -> UNKNOWN_SCHEDULE;
            case Rejection.UnknownPool no -> UNKNOWN_POOL;
            case Rejection.PoolRefused no -> POOL_REFUSED;
            case Rejection.UnknownService no -> UNKNOWN_SERVICE;
            case Rejection.ServiceRefused no -> SERVICE_REFUSED;
            case Rejection.UnknownFault no -> UNKNOWN_FAULT;
            case Rejection.DuplicateTaskId no -> DUPLICATE_TASK_ID;
            case Rejection.KeyReused no -> IDEMPOTENCY_KEY_REUSED;
            case Rejection.GangTooLarge no -> GANG_TOO_LARGE;
            case Rejection.RolesTooLarge no -> GANG_TOO_LARGE;
            case Rejection.NoSuchGpus no -> GANG_TOO_LARGE;
            case Rejection.NoSuchNodes no -> GANG_TOO_LARGE;
            case Rejection.SizeRefused no -> SIZE_REFUSED;
            case Rejection.WrongState no -> WRONG_STATE;
            case Rejection.WaitsWithArray no -> WAITS_WITH_ARRAY;
            case Rejection.NotByIndex no -> NOT_BY_INDEX;
            case Rejection.NodeBusy no -> WRONG_NODE_STATE;
            case Rejection.PlacementStale no -> PLACEMENT_STALE;
            case Rejection.StaleEpoch no -> STALE_EPOCH;
            case Rejection.UnknownPolicy no -> UNKNOWN_POLICY;
            case Rejection.UnknownDependency no -> UNKNOWN_DEPENDENCY;
            case Rejection.DependencyCycle no -> DEPENDENCY_CYCLE;
            case Rejection.DeadlineImpossible no -> DEADLINE_IMPOSSIBLE;
            case Rejection.DeadlineInfeasible no -> DEADLINE_INFEASIBLE;
            case Rejection.NotAdmitted no -> NOT_ADMITTED;
            case Rejection.ShareExceeded no -> SHARE_EXCEEDED;
            case Rejection.InvalidSetting no -> no.missing() ? MISSING_FIELD : INVALID_FIELD;
            case Rejection.FeatureOff no -> NOT_READY;
            case Rejection.UpdateRefused no -> UPDATE_REFUSED;
            case Rejection.NothingToDo no -> NOTHING_TO_DO;
            case Rejection.NotSameIndices no -> NOT_BY_INDEX;
            case Rejection.TooManySchedules no -> TOO_MANY_SCHEDULES;
            case Rejection.WorkflowRefused no -> of(no.why());
        };
    }
}
