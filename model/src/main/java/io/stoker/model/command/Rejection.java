package io.stoker.model.command;

import io.stoker.model.JobState;
import io.stoker.model.Role;
import io.stoker.model.capacity.Level;
import io.stoker.model.gang.GangRequest;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.text.Plural;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A value that says no, and why. Expected, never logged as an error.
public sealed interface Rejection {

    /// {@return a stable code that a program may compare, such as `unknown_job`}
    String code();

    /// {@return what was expected, what was found, and the way out}
    String message();

    /// No such job.
    record UnknownJob(long jobId) implements Rejection {
        public String code() {
            return "unknown_job";
        }

        public String message() {
            return "job %d is not known here; `stoker jobs --all` lists the ones that are"
                    .formatted(jobId);
        }
    }

    /// No such node.
    record UnknownNode(String node) implements Rejection {
        public String code() {
            return "unknown_node";
        }

        public String message() {
            return "node %s is not known here; `stoker nodes` lists the ones that are"
                    .formatted(node);
        }
    }

    /// No such queue.
    record UnknownQueue(String queue) implements Rejection {
        public String code() {
            return "unknown_queue";
        }

        public String message() {
            return "queue %s does not exist; `stoker queues` lists the ones that do"
                    .formatted(queue);
        }
    }

    /// A queue that something still needs.
    record QueueInUse(String queue, String why) implements Rejection {
        public String code() {
            return "queue_in_use";
        }

        public String message() {
            return "queue %s cannot be deleted: %s".formatted(queue, why);
        }
    }

    /// No such reservation.
    record UnknownReservation(String reservation) implements Rejection {
        public String code() {
            return "unknown_reservation";
        }

        public String message() {
            return "reservation %s does not exist; `stoker reservation list` lists the ones that do"
                    .formatted(reservation);
        }
    }

    /// A reservation that can not be made so, or not be used so.
    ///
    /// @param reservation its name
    /// @param why the field, what was expected and what was found
    record ReservationRefused(String reservation, String why) implements Rejection {
        public String code() {
            return "reservation_refused";
        }

        public String message() {
            return why;
        }
    }

    /// No such schedule.
    record UnknownSchedule(String schedule) implements Rejection {
        public String code() {
            return "unknown_schedule";
        }

        public String message() {
            return "schedule %s does not exist; `stoker schedule list` lists the ones that do"
                    .formatted(schedule);
        }
    }

    /// There are as many schedules as there may be.
    record TooManySchedules(int most) implements Rejection {
        public String code() {
            return "too_many_schedules";
        }

        public String message() {
            return "the cluster has the maximum of %d schedules; delete one with `stoker schedule delete`"
                    .formatted(most);
        }
    }

    /// One job of a workflow is refused, and so none is accepted.
    record WorkflowRefused(String job, Rejection why) implements Rejection {
        public String code() {
            return why.code();
        }

        public String message() {
            return "job %s of the workflow: %s; none was submitted".formatted(job, why.message());
        }
    }

    /// No such fault.
    record UnknownFault(long faultId) implements Rejection {
        public String code() {
            return "unknown_fault";
        }

        public String message() {
            return "fault %d is not open; `stoker fault list` lists the ones that are"
                    .formatted(faultId);
        }
    }

    /// The submitter's own id is taken.
    record DuplicateTaskId(String taskId, long jobId) implements Rejection {
        public String code() {
            return "duplicate_task_id";
        }

        public String message() {
            return "task_id %s already names job %d; choose another, or leave it out"
                    .formatted(taskId, jobId);
        }
    }

    /// The key came before with another request.
    ///
    /// @param jobId the job it made, 0 for a schedule
    record KeyReused(String key, long jobId) implements Rejection {
        public String code() {
            return "idempotency_key_reused";
        }

        public String message() {
            return "Idempotency-Key %s was used for %s with another body; use a new key for a new request"
                    .formatted(key, jobId == 0 ? "a schedule" : "job " + jobId);
        }
    }

    /// The gang could not run even on an empty cluster.
    ///
    /// @param why the text of `request`
    record GangTooLarge(
            long jobId, int workers, int mostWorkers, String why, Optional<GangRequest> request)
            implements Rejection {

        public String code() {
            return "gang_too_large";
        }

        public String message() {
            String fit =
                    mostWorkers == 0
                            ? "no such worker fits"
                            : "at most "
                                    + Plural.of(
                                            mostWorkers, "such worker fits", "such workers fit");
            return "workers: %d requested, but %s on this cluster even when it is empty (%s)"
                    .formatted(workers, fit, why);
        }
    }

    /// No node has GPUs of the kind that a job asks for.
    ///
    /// @param field the job's field that says so
    /// @param known what it could say instead; empty when there is nothing
    record NoSuchGpus(long jobId, String field, String found, List<String> known)
            implements Rejection {
        public NoSuchGpus {
            known = List.copyOf(known);
        }

        public String code() {
            return "gang_too_large";
        }

        public String message() {
            return known.isEmpty()
                    ? "%s: expected none, because no GPU of this cluster has any, found %s; leave it out"
                            .formatted(field, found)
                    : "%s: expected what a GPU of this cluster has (%s), found %s"
                            .formatted(field, String.join(", ", known), found);
        }
    }

    /// Each role of the gang could run on an empty cluster, but not all of them beside each other.
    record RolesTooLarge(long jobId, List<Role> roles) implements Rejection {
        public RolesTooLarge {
            roles = List.copyOf(roles);
        }

        public String code() {
            return "gang_too_large";
        }

        public String message() {
            return "roles: each fits on this cluster, but not all beside each other even when it is empty (%s); ask for fewer or smaller workers"
                    .formatted(
                            roles.stream()
                                    .map(role -> "%s: %d".formatted(role.name(), role.workers()))
                                    .collect(Collectors.joining(", ")));
        }
    }

    /// `aftercorr` joins tasks of equal index, and the other job has none such.
    ///
    /// @param index the least index that the other array lacks, -1 when only one of the two is an
    ///   array
    record NotByIndex(long jobId, int index) implements Rejection {
        public String code() {
            return "not_by_index";
        }

        public String message() {
            return index < 0
                    ? "aftercorr:%d joins tasks of two arrays, and only one of these is an array; say afterok:%d"
                            .formatted(jobId, jobId)
                    : "aftercorr:%d needs the same index there, and array %d has no index %d"
                            .formatted(jobId, jobId, index);
        }
    }

    /// The same within a workflow.
    record NotSameIndices(String job) implements Rejection {
        public String code() {
            return "not_by_index";
        }

        public String message() {
            return "aftercorr joins tasks of two arrays with the same indices, and job %s has others or is no array; say afterok"
                    .formatted(job);
        }
    }

    /// A task waits for what its array waits for.
    record WaitsWithArray(long jobId, long arrayId) implements Rejection {
        public String code() {
            return "waits_with_array";
        }

        public String message() {
            return "job %d is a task of array %d and waits with it; change the dependencies of %d"
                    .formatted(jobId, arrayId, arrayId);
        }
    }

    /// The job may not have so many workers.
    record SizeRefused(long jobId, int workers, String why) implements Rejection {
        public String code() {
            return "size_refused";
        }

        public String message() {
            return "workers: %s, found %d for job %d".formatted(why, workers, jobId);
        }
    }

    /// The job's state does not allow it.
    record WrongState(long jobId, JobState state, String wanted) implements Rejection {
        public String code() {
            return "wrong_state";
        }

        public String message() {
            return "job %d is %s; %s".formatted(jobId, state, wanted);
        }
    }

    /// No node stands in such a domain.
    record UnknownDomain(Level level, String domain) implements Rejection {
        public String code() {
            return "unknown_domain";
        }

        public String message() {
            return "domain: there is no node in %s; a rack is named block/rack, and `stoker nodes` lists where nodes are"
                    .formatted(PowerBudget.title(level, domain));
        }
    }

    /// The domain draws more than the budget already.
    ///
    /// @param drawnWatts what its GPUs draw at most with what is held on them
    record PowerBudgetBelowUse(Level level, String domain, long watts, long drawnWatts)
            implements Rejection {
        public String code() {
            return "power_budget_below_use";
        }

        public String message() {
            return "watts: expected at least %d, the peak draw of %s with its running jobs, found %d; drain nodes or stop jobs first"
                    .formatted(drawnWatts, PowerBudget.title(level, domain), watts);
        }
    }

    /// The domain has no power budget.
    record NoPowerBudget(Level level, String domain) implements Rejection {
        public String code() {
            return "unknown_power_budget";
        }

        public String message() {
            return "%s has no power budget".formatted(PowerBudget.title(level, domain));
        }
    }

    /// There is no such token.
    record UnknownToken(String id) implements Rejection {
        public String code() {
            return "unknown_token";
        }

        public String message() {
            return "token %s is not known; `stoker token list` lists them".formatted(id);
        }
    }

    /// Such a token cannot be made.
    record TokenRefused(String why) implements Rejection {
        public String code() {
            return "token_refused";
        }

        public String message() {
            return why;
        }
    }

    /// The node's state does not allow it.
    record NodeBusy(String node, String wanted) implements Rejection {
        public String code() {
            return "wrong_node_state";
        }

        public String message() {
            return "node %s: %s".formatted(node, wanted);
        }
    }

    /// A gang in a plan no longer holds: the world moved on since it was computed.
    record PlacementStale(long jobId, String why) implements Rejection {
        public String code() {
            return "placement_stale";
        }

        public String message() {
            return "the placement of job %d is no longer valid: %s".formatted(jobId, why);
        }
    }

    /// A report about an attempt that is over.
    record StaleEpoch(long jobId, long epoch) implements Rejection {
        public String code() {
            return "stale_epoch";
        }

        public String message() {
            return "epoch %d of job %d is over; the report changes nothing".formatted(epoch, jobId);
        }
    }

    /// No policy has that name, or it does not work with another one.
    record UnknownPolicy(String field, String problem) implements Rejection {
        public String code() {
            return "unknown_policy";
        }

        public String message() {
            return field + ": " + problem;
        }
    }

    /// A condition names a job that is not in the state.
    record UnknownDependency(long awaitedJobId) implements Rejection {
        public String code() {
            return "unknown_dependency";
        }

        public String message() {
            return "dependencies: job %d is not known here, or ended so long ago that it was forgotten; `stoker jobs --all` lists the ones that are"
                    .formatted(awaitedJobId);
        }
    }

    /// The jobs would wait for each other in a circle.
    ///
    /// @param path the circle's jobs in order, first and last the same
    record DependencyCycle(java.util.List<Long> path) implements Rejection {
        public DependencyCycle {
            path = java.util.List.copyOf(path);
        }

        public String code() {
            return "dependency_cycle";
        }

        public String message() {
            return "dependencies: job %s is a dependency cycle; remove one of these dependencies"
                    .formatted(
                            path.stream()
                                    .map(String::valueOf)
                                    .collect(java.util.stream.Collectors.joining(" -> ")));
        }
    }

    /// The deadline contradicts the job or the clock.
    record DeadlineImpossible(long jobId, String why) implements Rejection {
        public String code() {
            return "deadline_impossible";
        }

        public String message() {
            return why;
        }
    }

    /// The deadline cannot be promised.
    ///
    /// @param earliestEndAt the earliest end that can be promised, epoch ms; 0 when none can
    /// @param why what stands in the way
    record DeadlineInfeasible(long jobId, long deadlineAt, long earliestEndAt, String why)
            implements Rejection {
        public String code() {
            return "deadline_infeasible";
        }

        public String message() {
            String wayOut =
                    earliestEndAt == 0
                            ? "no end can be promised: %s; set `admission: best-effort`"
                                    .formatted(why)
                            : "the earliest end that can be promised is %s: %s"
                                    .formatted(java.time.Instant.ofEpochMilli(earliestEndAt), why);
            return "time.deadline: %s cannot be promised; %s"
                    .formatted(java.time.Instant.ofEpochMilli(deadlineAt), wayOut);
        }
    }

    /// No such service.
    record UnknownService(String name) implements Rejection {
        public String code() {
            return "unknown_service";
        }

        public String message() {
            return "service %s does not exist; `stoker services` lists the ones that do"
                    .formatted(name);
        }
    }

    /// A service cannot be made or changed in this way.
    ///
    /// @param why the field, what was expected and what was found
    record ServiceRefused(String why) implements Rejection {
        public String code() {
            return "service_refused";
        }

        public String message() {
            return why;
        }
    }

    /// No such pool.
    record UnknownPool(String name) implements Rejection {
        public String code() {
            return "unknown_pool";
        }

        public String message() {
            return "pool %s does not exist; `stoker pools` lists the ones that do".formatted(name);
        }
    }

    /// A pool cannot be made or changed in this way.
    record PoolRefused(String why) implements Rejection {
        public String code() {
            return "pool_refused";
        }

        public String message() {
            return why;
        }
    }

    /// Nothing to change.
    record NothingToDo(String why) implements Rejection {
        public String code() {
            return "nothing_to_do";
        }

        public String message() {
            return why;
        }
    }

    /// The nodes that a job's selector allows are too few for it, even when they are empty.
    record NoSuchNodes(String selector, int workers, long fitting) implements Rejection {
        public String code() {
            return "gang_too_large";
        }

        public String message() {
            return message(Plural.of(workers, "such worker"));
        }

        /// @param wanted the number of workers, in words
        public String message(String wanted) {
            if (selector.endsWith("!" + NodeSelector.KUBERNETES)) {
                return "image: expected one, because Kubernetes nodes run only jobs with an image; the other nodes that it may use have room for %d of %d workers"
                        .formatted(fitting, workers);
            }
            return "nodeSelector: expected nodes that hold %s, found room for %d on those that match %s; `stoker nodes -o wide` shows their labels"
                    .formatted(wanted, fitting, selector);
        }
    }

    /// The queue does not accept this job, or its user is disabled.
    record NotAdmitted(String message, Rule rule) implements Rejection {
        public NotAdmitted(String message) {
            this(message, Rule.OTHER);
        }

        public String code() {
            return "not_admitted";
        }

        public enum Rule {
            USER_DISABLED,
            QUEUE_MEMBERS,
            MAX_PRIORITY,
            MAX_TIME,
            OTHER
        }
    }

    /// One user has reached their share of something that all use.
    record ShareExceeded(String message) implements Rejection {
        public String code() {
            return "share_exceeded";
        }
    }

    /// A job or user cannot be changed in this way.
    record UpdateRefused(String message) implements Rejection {
        public String code() {
            return "update_refused";
        }
    }

    /// @param message begins with the setting's key and a colon
    record InvalidSetting(String message, boolean missing) implements Rejection {
        public String code() {
            return missing ? "missing_field" : "invalid_field";
        }
    }

    /// Not every controller understands the request yet.
    record FeatureOff(String feature, int needed, int level) implements Rejection {
        public String code() {
            return "not_ready";
        }

        public String message() {
            return "%s need feature level %d, and the cluster has %d; upgrade every controller"
                    .formatted(feature, needed, level);
        }
    }
}
