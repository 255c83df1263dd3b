package io.stoker.model.pending;

import io.stoker.model.DependencyRules;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.reason.ReasonText;
import io.stoker.model.text.Plural;
import java.util.List;

/// Why a job waits, with the number that would change it.
public sealed interface PendingReason {

    /// {@return one CamelCase word, Slurm's where it means the same}
    String code();

    /// {@return one sentence for people}
    String message();

    /// {@return whether it says that too few GPUs are free}
    default boolean countsFreeGpus() {
        return this instanceof Resources || this instanceof Fragmentation;
    }

    /// A reason that is defined beside the feature that causes it.
    non-sealed interface Further extends PendingReason {}

    /// No cycle has looked at it yet.
    record NotEvaluated() implements PendingReason {
        public String code() {
            return "NotEvaluated";
        }

        public String message() {
            return "the scheduler has not evaluated it yet";
        }
    }

    /// Somebody holds it.
    record Held(String by) implements PendingReason {
        public String code() {
            return "JobHeldUser";
        }

        public String message() {
            return "held by %s; `stoker release` lets it start".formatted(by);
        }
    }

    /// It waits for a time: a retry's backoff or its begin time.
    record Paused(boolean backoff, long until) implements PendingReason {
        public String code() {
            return backoff ? "Backoff" : "BeginTime";
        }

        public String message() {
            return (backoff ? "waits before its next retry, until " : "may not start before ")
                    + java.time.Instant.ofEpochMilli(until);
        }
    }

    /// It waits for other jobs.
    record Dependency(DependencyRules rules) implements PendingReason {
        public String code() {
            return "Dependency";
        }

        public String message() {
            return "waits for %s".formatted(ReasonWords.shortened(rules));
        }
    }

    /// It waits for something that can not happen any more, until somebody changes that.
    record DependencyNeverSatisfied(DependencyRules rules) implements PendingReason {
        public String code() {
            return "DependencyNeverSatisfied";
        }

        public String message() {
            return "waits for %s, which did not happen; requeue that job, change the dependencies, or cancel this one"
                    .formatted(ReasonWords.shortened(rules));
        }
    }

    /// Workers of its last attempt are not gone yet.
    record StillStopping(int workers) implements PendingReason {
        public String code() {
            return "Completing";
        }

        public String message() {
            return "its last attempt is still stopping: %s left"
                    .formatted(Plural.of(workers, "worker"));
        }
    }

    /// Its queue is paused.
    record QueuePaused(String queue) implements PendingReason {
        public String code() {
            return "QueuePaused";
        }

        public String message() {
            return "queue %s is paused".formatted(queue);
        }
    }

    /// Its queue may not have more at work. Limits of 0 are none.
    ///
    /// @param jobs jobs of the queue that hold a place
    /// @param gpuMilli thousandths of GPUs they hold
    /// @param wantedGpuMilli thousandths of GPUs that this job wants
    record QueueLimit(
            String queue,
            int jobs,
            int maxJobs,
            long gpuMilli,
            long wantedGpuMilli,
            long maxGpuMilli)
            implements PendingReason {
        public String code() {
            return "QueueLimit";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// Its queue holds its quota, and what it could borrow is not there.
    ///
    /// @param gpuMilli thousandths of GPUs that the queue and those below it hold
    /// @param quotaGpuMilli thousandths of GPUs they may count on
    /// @param borrowGpuMilli thousandths they may hold beyond that; below 0 for no limit
    /// @param availableGpuMilli thousandths they may take now, borrowed ones included
    /// @param unassignedGpuMilli thousandths that no quota covers, if lending those would help
    record QueueQuota(
            String queue,
            long gpuMilli,
            long quotaGpuMilli,
            long borrowGpuMilli,
            long availableGpuMilli,
            long wantedGpuMilli,
            long unassignedGpuMilli)
            implements PendingReason {

        public String code() {
            return "QueueQuota";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// Its queue has too little left of its budget.
    ///
    /// @param spentGpuMillis GPU-milliseconds its jobs held in this window
    /// @param committedGpuMillis what its running jobs are expected to hold until the window ends
    /// @param wantedGpuMillis what this job is expected to hold until then, 0 when nobody said
    /// @param fitsAt when the rest of the window is so short that it would fit if nothing else
    ///   changed, epoch ms; at the latest when the next window begins
    /// @param refillsAt when the next window begins, epoch ms
    record BudgetExhausted(
            String queue,
            long spentGpuMillis,
            long committedGpuMillis,
            long wantedGpuMillis,
            long budgetGpuMillis,
            long fitsAt,
            long refillsAt)
            implements PendingReason {
        public String code() {
            return "BudgetExhausted";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// Its user may not have more at work in its queue. Limits of 0 are none.
    ///
    /// @param jobs the user's jobs in the queue that hold a place
    /// @param gpuMilli thousandths of GPUs they hold
    /// @param wantedGpuMilli thousandths of GPUs that this job wants
    record UserLimit(
            String queue,
            String user,
            int jobs,
            int maxJobs,
            long gpuMilli,
            long wantedGpuMilli,
            long maxGpuMilli)
            implements PendingReason {
        public String code() {
            return "UserLimit";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// As many tasks of its array run as may.
    ///
    /// @param running tasks that hold a place
    /// @param most the array's throttle
    record ArrayLimit(long arrayId, int running, int most) implements PendingReason {
        public String code() {
            return "JobArrayTaskLimit";
        }

        public String message() {
            return "array %d has %s running; its limit is %d"
                    .formatted(arrayId, Plural.of(running, "task"), most);
        }
    }

    /// No node of its realm is up and open.
    record NoNodes(Realm realm, int closedNodes) implements PendingReason {
        public String code() {
            return "ReqNodeNotAvail";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// A pool starts nodes for it, or has failed to and will try again.
    ///
    /// @param nodes those that are starting; empty during a backoff
    /// @param error why the last resume failed, or empty
    record NodesResuming(String pool, List<String> nodes, String error, long retryAt)
            implements PendingReason {
        public String code() {
            return "NodesResuming";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// No open node has GPUs of the types or the memory it wants.
    record NoCapacityOfType(List<String> types, long memoryMib) implements PendingReason {
        public String code() {
            return "NoCapacityOfType";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// Too little is free.
    ///
    /// @param wantedWorkers size of the gang
    /// @param fittingWorkers how many of them would fit now
    /// @param freeGpuMilli thousandths of GPUs free on nodes it may use
    /// @param wantedGpuMilli thousandths of GPUs it wants
    record Resources(int wantedWorkers, int fittingWorkers, long freeGpuMilli, long wantedGpuMilli)
            implements PendingReason {
        public String code() {
            return "Resources";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// Enough GPUs are free, but not together on nodes.
    ///
    /// @param freeGpus whole GPUs free on nodes it may use
    /// @param largestFree most whole GPUs free on one node
    /// @param wantedEach whole GPUs wanted on one node
    record Fragmentation(
            int wantedWorkers, int fittingWorkers, long freeGpus, int largestFree, int wantedEach)
            implements PendingReason {
        public String code() {
            return "Fragmentation";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// Enough is free, but not near enough together.
    ///
    /// @param level the level of the domain that all workers, or all of a segment, must share
    /// @param fittingWorkers how many workers the best domain has room for
    /// @param segmentWorkers workers of one segment, 0 for no segments
    record TopologyUnavailable(
            Level level, int wantedWorkers, int fittingWorkers, int segmentWorkers)
            implements PendingReason {
        public String code() {
            return "TopologyUnavailable";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// It would fit in a domain, but still waits for one of those that it prefers.
    ///
    /// @param level the level it prefers
    /// @param until when it takes a larger domain, epoch ms
    /// @param fittingWorkers how many workers the best domain of the level has room for
    record PreferredDomain(Level level, long until, int wantedWorkers, int fittingWorkers)
            implements PendingReason {
        public String code() {
            return "WaitsForPreferred";
        }

        public String message() {
            return "waits until %s for one %s with room for %d workers: the best one has room for %d; then it takes a larger domain"
                    .formatted(
                            java.time.Instant.ofEpochMilli(until),
                            level.word(),
                            wantedWorkers,
                            fittingWorkers);
        }
    }

    /// It wants domains to itself, and in those that nobody stands in there is too little room.
    ///
    /// @param level the level of the domains it shares with nobody
    /// @param fittingWorkers how many workers the empty ones have room for, near enough together
    record ExclusiveUnavailable(Level level, int wantedWorkers, int fittingWorkers)
            implements PendingReason {
        public String code() {
            return "ExclusiveUnavailable";
        }

        public String message() {
            return "it needs exclusive use of each %s: the unused ones have room for %d of its %d workers"
                    .formatted(level.word(), fittingWorkers, wantedWorkers);
        }
    }

    /// Jobs that it must not meet stand in its way.
    ///
    /// @param key the group of jobs that keep apart
    /// @param fittingWorkers how many workers the domains without such jobs have room for
    record KeptApart(String key, Level level, int wantedWorkers, int fittingWorkers)
            implements PendingReason {
        public String code() {
            return "KeptApart";
        }

        public String message() {
            return "jobs kept apart by %s may not share a %s: %d of its %d workers would fit elsewhere"
                    .formatted(key, level.word(), fittingWorkers, wantedWorkers);
        }
    }

    /// A role of its gang finds too little room.
    ///
    /// @param role the role; empty when each would fit alone, but not all beside each other
    record RoleUnavailable(String role, int wantedWorkers, int fittingWorkers)
            implements PendingReason {
        public String code() {
            return "RoleUnavailable";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// What it wants is free, but in domains that other jobs keep to themselves.
    ///
    /// @param fittingWorkers how many workers fit elsewhere
    /// @param fencedWorkers how many would fit in those domains
    record DomainsExclusive(int wantedWorkers, int fittingWorkers, long fencedWorkers)
            implements PendingReason {
        public String code() {
            return "DomainsExclusive";
        }

        public String message() {
            return "%d of %d workers would fit now; room for %d more is in domains that other jobs use exclusively"
                    .formatted(fittingWorkers, wantedWorkers, fencedWorkers);
        }
    }

    /// A domain may draw no more power.
    ///
    /// @param drawnWatts what its GPUs draw at most now
    /// @param addedWatts what one more worker would add
    record PowerBudget(
            Level level, String domain, long budgetWatts, long drawnWatts, long addedWatts)
            implements PendingReason {
        public String code() {
            return "PowerCap";
        }

        public String message() {
            return "%s may draw %d W and draws up to %d W now; a worker of this job would add %d W"
                    .formatted(
                            io.stoker.model.power.PowerBudget.title(level, domain),
                            budgetWatts,
                            drawnWatts,
                            addedWatts);
        }
    }

    /// No open node offers what is to keep its workers apart from others on one GPU.
    ///
    /// @param mig the MIG slice it wants, empty for none
    record IsolationUnavailable(Isolation isolation, String mig, List<String> types)
            implements PendingReason {
        public String code() {
            return "IsolationUnavailable";
        }

        public String message() {
            String type = types.isEmpty() ? "" : " of type " + String.join("|", types);
            return mig.isEmpty()
                    ? "no available node shares GPUs%s with %s isolation"
                            .formatted(type, isolation.word())
                    : "no available node has GPUs%s in MIG mode that offer %s".formatted(type, mig);
        }
    }

    /// MIG slices of its shape, or what it wants beside them, are short.
    record MigUnavailable(String mig, int wantedWorkers, int fittingWorkers)
            implements PendingReason {
        public String code() {
            return "MigUnavailable";
        }

        public String message() {
            return "GPUs in MIG mode have free slices, but %s fits only %d of %d times: each needs adjacent free slices at a valid position, and enough CPU and memory on that node"
                    .formatted(mig, fittingWorkers, wantedWorkers);
        }
    }

    /// GPUs would do, CPU, memory, bandwidth, scratch space or named resources are short.
    record HostResources(
            int wantedWorkers,
            int fittingWorkers,
            int cpuMilli,
            long memoryMib,
            int networkMbps,
            long scratchMib,
            NamedResources named)
            implements PendingReason {

        public String code() {
            return "HostResources";
        }

        public String message() {
            return ReasonWords.message(this);
        }
    }

    /// Its place is kept, and those who held parts of it have been told to stop.
    record PreemptionInProgress(int workers, int nodes) implements PendingReason {
        public String code() {
            return "PreemptionInProgress";
        }

        public String message() {
            return "resources are reserved for it (%s on %s); it starts when the preempted jobs have stopped"
                    .formatted(Plural.of(workers, "worker"), Plural.of(nodes, "node"));
        }
    }

    /// Jobs move to other places, so that one finds its own.
    ///
    /// @param moving those that make room for it; none when it is one of those that move itself
    record MigrationInProgress(List<Long> moving) implements PendingReason {
        public String code() {
            return "MigrationInProgress";
        }

        public String message() {
            return moving.isEmpty()
                    ? "it is moving to other nodes, which are reserved for it, to make room for another job"
                    : "waits for the move of %s to other nodes, which makes room for it"
                            .formatted(ReasonWords.jobs(moving));
        }
    }

    /// Looking for gangs to stop for it took more steps than a cycle has; there may be some.
    record PreemptionSearchExpired(int steps) implements PendingReason {
        public String code() {
            return "PreemptionSearchExpired";
        }

        public String message() {
            return "not enough resources are free, and the search for jobs to preempt reached its limit of %d steps; a later cycle tries again"
                    .formatted(steps);
        }
    }

    /// Another job goes first: the order is strict, or that job has waited for long.
    record Priority(long aheadJobId) implements PendingReason {
        public String code() {
            return "Priority";
        }

        public String message() {
            return "job %d is ahead of it and still pending; no job may overtake it"
                    .formatted(aheadJobId);
        }
    }

    /// Nodes that it could use are kept for others, now or before it would end.
    ///
    /// @param name the reservation
    /// @param from when it begins, epoch ms
    /// @param until when it ends, epoch ms; `Long.MAX_VALUE` for no end
    record ReservedForOthers(String name, long from, long until) implements PendingReason {
        public String code() {
            return "ReservedForOthers";
        }

        public String message() {
            return "reservation %s holds nodes or GPUs that it could use, %s"
                    .formatted(name, ReasonText.span(from, until));
        }
    }

    /// Nodes that it could use go into maintenance before it would end, or are in it.
    ///
    /// @param name the reservation
    /// @param from when it begins, epoch ms
    /// @param until when it ends, epoch ms; `Long.MAX_VALUE` for no end
    record MaintenanceWindow(String name, long from, long until) implements PendingReason {
        public String code() {
            return "MaintenanceWindow";
        }

        public String message() {
            return "maintenance window %s covers nodes or GPUs that it could use, %s"
                    .formatted(name, ReasonText.span(from, until));
        }
    }

    /// The reservation that it names has not begun.
    record ReservationNotOpen(String name, long from) implements PendingReason {
        public String code() {
            return "ReservationNotOpen";
        }

        public String message() {
            return "reservation %s begins at %s"
                    .formatted(name, java.time.Instant.ofEpochMilli(from));
        }
    }

    /// The reservation that it names is gone.
    record ReservationGone(String name) implements PendingReason {
        public String code() {
            return "ReservationDeleted";
        }

        public String message() {
            return "reservation %s is gone; cancel the job, or make the reservation again"
                    .formatted(name);
        }
    }
}
