package io.stoker.scheduler.queue;

import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Realm;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.WaitingQueues;
import io.stoker.scheduler.job.WaitingTasks;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.order.Ranking;
import io.stoker.scheduler.order.ServiceHistory;
import io.stoker.scheduler.running.Tenants;
import io.stoker.scheduler.running.UserAccounts;
import io.stoker.scheduler.score.LearnedMix;
import io.stoker.scheduler.score.WorkMix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Waiting jobs, kept in the policy's order and never sorted again.
///
/// Jobs that cannot be told apart share a [Shape] with a sorted list of its own; shapes that want
/// the same GPUs share a [Demand]. Adding and removing cost O(log n). Mutable, one writer.
///
/// Soft state: which shapes were refused and why. Lost at a failover, found again by the next
/// cycle.
public final class PendingQueue {

    private final JobTable jobs = new JobTable();
    private final TreeMap<Long, QueuedJob> arrays = new TreeMap<>();
    private int moreTasks;
    private final Map<Shape.Key, Shape> shapes = new LinkedHashMap<>();
    private final Map<Demand.Key, Demand> demands = new LinkedHashMap<>();

    /// The shape of the last job that came. Alike jobs come one after the other, and to compare
    /// keys costs less than to hash one. It may have gone since: then no job of it waits.
    private Optional<Shape> latest = Optional.empty();

    /// The last demand that went: the next job often wants the same, and its target still holds.
    private Optional<Demand> gone = Optional.empty();

    private final WaitingQueues queues = new WaitingQueues();
    private ShapeKeys keys = ShapeKeys.PLAIN;

    /// Null while no queue has a tier.
    private @Nullable Tenants tiers;

    private long easedAt;
    private long changes;
    private final Memory memory = new Memory();
    private final Alarms alarms = new Alarms();
    private final Lapses lapses = new Lapses();
    private final Promises promises = new Promises();
    private final Lanes lanes = new Lanes();
    private final WaitingUsers users = new WaitingUsers(lanes);
    private final LearnedMix learned = new LearnedMix();
    private Optional<WorkMix> foreseen = Optional.empty();
    private Reasons reasons = Reasons.NONE;

    /// Replaced, never changed: [Reasons] shares it with other threads.
    private SortedMap<Long, PendingReason> setAside = new TreeMap<>();

    private final Ranking ranking;

    /// An empty queue in this order.
    public PendingQueue(Order order) {
        this.ranking = new Ranking(order);
    }

    /// Takes on another order; O(n log n).
    public void setOrder(Order next) {
        ranking.set(next);
        sort();
    }

    /// Takes on a policy's order and settings; O(n log n).
    ///
    /// @throws IllegalArgumentException when no order has this name
    public void setPolicy(PolicySpec policy) {
        ranking.set(policy);
        sort();
        users.setPolicy(policy);
        regroup(keys.withPolicy(policy), _ -> true);
    }

    /// Gives the jobs of one queue an order of their own; O(n log n).
    ///
    /// @param name one of [Policies#ownOrderNames], or empty for the cluster's order
    public void ownOrder(String queueName, String name) {
        if (ranking.own(queueName, name)) {
            sort();
            regroup(
                    keys.withOwnOrder(queueName, name),
                    queue -> keys.userShare() && queue.equals(queueName));
        }
    }

    /// Learns from a job that ended well. An order that does not learn costs nothing; one that does
    /// sorts the queue again after each doubling of what is known, see [ServiceHistory].
    ///
    /// @param serviceGpuMillis GPU-milliseconds it ran, all attempts together
    public void learn(long serviceGpuMillis) {
        if (ranking.learn(serviceGpuMillis)) {
            sort();
        }
    }

    /// Takes over what is known about jobs that ended, and ranks by it; O(n log n).
    public void learnFrom(ServiceHistory known) {
        ranking.learnFrom(known);
        sort();
    }

    /// The tier of a queue changed; O(n log n).
    public void setTiers(Tenants tenants) {
        tiers = tenants.anyTier() ? tenants : null;
        changes++;
        promises.clearAll();
        sort();
    }

    private int tier(PendingJob job) {
        return tiers == null ? 0 : tiers.tier(job.spec());
    }

    /// {@return whether users' shares order the jobs of a queue}
    public boolean sharesUsers(String queue) {
        return keys.shares(queue);
    }

    /// Brings users' ranks up to date. Promised starts do not hold against a new order of users.
    ///
    /// @return whether the policy ranks users
    public boolean rankUsers(UserAccounts accounts, long now) {
        if (keys.userShare() && users.refresh(accounts, now)) {
            promises.clearAll();
        }
        return keys.userShare();
    }

    private void sort() {
        lanes.clear();
        for (Shape shape : shapes.values()) {
            shape.tier = tier(shape.jobs.first().job);
            for (QueuedJob job : shape.jobs.drain()) {
                lapses.remove(job);
                job.rank(ranking.in(shape.key.queue()), ranking.order());
                lapses.add(job);
                ranking.add(job.job, job.listedAs);
                shape.jobs.add(job);
            }
        }
        for (Demand demand : demands.values()) {
            demand.reorder();
        }
    }

    /// {@return the order the queue is in, with what it learned}
    public Order order() {
        return ranking.order();
    }

    /// {@return the orders of the cluster and of its queues; only to be read}
    public Ranking ranking() {
        return ranking;
    }

    /// {@return whether jobs of this queue wait}
    public boolean waitsIn(String queueName) {
        return queues.contains(queueName);
    }

    /// Adds a job.
    ///
    /// @throws IllegalStateException when it waits already
    public void add(PendingJob job) {
        if (contains(job.jobId())) {
            throw new IllegalStateException("job %d waits already".formatted(job.jobId()));
        }
        enlist(job, job.jobId(), Optional.empty());
        if (job.spec().roles().isEmpty()) {
            learned.saw(job.spec().worker(), job.spec().workers());
            return;
        }
        job.spec().roles().forEach(role -> learned.saw(role.worker(), role.workers()));
    }

    /// Adds the waiting tasks of an array as one entry; costs the same however many they are.
    ///
    /// @param arrayId what the entry is listed under, for [#contains], [#remove] and
    ///   [#tasksChanged]
    /// @param first the first of them, with the wish that all have
    /// @throws IllegalStateException when it waits already
    public void addArray(long arrayId, PendingJob first, WaitingTasks tasks) {
        if (contains(arrayId)) {
            throw new IllegalStateException("array %d waits already".formatted(arrayId));
        }
        QueuedJob queued = enlist(first, arrayId, Optional.of(tasks));
        int each = first.spec().workers();
        learned.saw(
                first.spec().worker(),
                (int) Math.min(Integer.MAX_VALUE, (long) each * queued.count));
    }

    /// Fewer tasks of an array wait than before. An array of which none is left is taken out.
    public void tasksChanged(long arrayId) {
        Optional<QueuedJob> found = jobs.find(arrayId);
        if (found.isEmpty()) {
            return;
        }
        QueuedJob queued = found.get();
        int count = queued.tasks.map(WaitingTasks::count).orElse(1);
        if (count == 0) {
            remove(arrayId);
            return;
        }
        queued.shape.moreTasks += count - queued.count;
        moreTasks += count - queued.count;
        queued.count = count;
        queued.rewind();
        moved(queued);
    }

    /// Puts a job right whose rank has changed.
    private void moved(QueuedJob queued) {
        changes++;
        Shape shape = queued.shape;
        boolean wasHead = shape.jobs.first() == queued;
        shape.jobs.remove(queued);
        shape.jobs.add(queued);
        lanes.changed(shape);
        users.changed(shape);
        if (wasHead || shape.jobs.first() == queued) {
            shape.demand.headChanged(shape);
        }
    }

    private QueuedJob enlist(PendingJob job, long listedAs, Optional<WaitingTasks> tasks) {
        Order own = ranking.in(job.spec().queue());
        var queued = new QueuedJob(job, shapeOf(job), own, ranking.order(), listedAs, tasks);
        if (tasks.isPresent()) {
            arrays.put(listedAs, queued);
        }
        changes++;
        jobs.add(queued);
        lapses.add(queued);
        ranking.add(job, listedAs);
        promises.arrived(queued.shape.tier);
        moreTasks += queued.count - 1;
        list(queued);
        return queued;
    }

    private Shape shapeOf(PendingJob job) {
        Shape.Key key = keys.of(job.spec(), job.avoidNodes(), job.priority());
        boolean alike = latest.isPresent() && latest.get().key.equals(key);
        if (alike && !latest.get().jobs.isEmpty()) {
            return latest.get();
        }
        Shape known = shapes.get(key);
        Shape shape = known != null ? known : begin(job, key, alike ? latest : Optional.empty());
        latest = Optional.of(shape);
        return shape;
    }

    /// Says whether jobs of different users in a queue are of different shapes, which a queue with
    /// limits for each user needs. A change costs O(log n) for each job that waits in the queue.
    public void tellUsersApart(String queue, boolean apart) {
        regroup(keys.withLimits(queue, apart), queue::equals);
    }

    private void regroup(ShapeKeys next, Predicate<String> ofQueue) {
        if (next.equals(keys)) {
            return;
        }
        keys = next;
        List<QueuedJob> own = new ArrayList<>();
        for (Shape shape : shapes.values()) {
            if (ofQueue.test(shape.key.queue())) {
                own.addAll(shape.jobs.items());
            }
        }
        own.forEach(queued -> remove(queued.listedAs));
        own.forEach(old -> enlist(old.job, old.listedAs, old.tasks));
    }

    /// Says which mix of work to plan for. Without it the queue learns the mix from the jobs that
    /// are added to it.
    public void foresee(WorkMix mix) {
        foreseen = Optional.of(mix);
    }

    /// {@return the mix of work that placements keep room for}
    public WorkMix mix() {
        return foreseen.orElseGet(learned::mix);
    }

    /// @param before the last shape of this key; used again where nothing is remembered of it
    private Shape begin(PendingJob job, Shape.Key key, Optional<Shape> before) {
        Demand.Key wanted =
                before.isPresent()
                        ? before.get().demand.key
                        : new Demand.Key(key.realm(), key.worker().gpus());
        Demand demand = demands.get(wanted);
        if (demand == null) {
            demand = Demand.after(gone, wanted);
            demands.put(wanted, demand);
        }
        boolean again =
                before.isPresent() && before.get().untouched() && before.get().demand == demand;
        Shape shape = again ? before.get() : new Shape(key, demand);
        shapes.put(shape.key, shape);
        shape.tier = tier(job);
        if (keys.shares(key.queue())) {
            users.add(shape, job);
        }
        queues.addShape(key.queue());
        return shape;
    }

    /// Takes a job out.
    ///
    /// @return whether it waited
    public boolean remove(long jobId) {
        Optional<QueuedJob> found = jobs.find(jobId);
        if (found.isEmpty()) {
            return false;
        }
        QueuedJob queued = found.get();
        changes++;
        jobs.remove(jobId);
        lapses.remove(queued);
        ranking.remove(queued.job, jobId);
        moreTasks -= queued.count - 1;
        queued.tasks.ifPresent(_ -> arrays.remove(jobId));
        unlist(queued);
        if (queued.shape.jobs.isEmpty()) {
            end(queued.shape);
        }
        return true;
    }

    private void end(Shape shape) {
        shapes.remove(shape.key);
        users.remove(shape);
        if (shape.demand.isEmpty()) {
            demands.remove(shape.demand.key);
            gone = Optional.of(shape.demand);
        }
        queues.removeShape(shape.key.queue());
    }

    /// {@return whether the job waits}
    public boolean contains(long jobId) {
        return jobs.find(jobId).isPresent();
    }

    /// {@return the waiting job of this number, also a task of an array}
    public Optional<PendingJob> job(long jobId) {
        return queued(jobId).map(queued -> queued.job);
    }

    /// {@return how many jobs wait, each task of an array counted}
    public int size() {
        return jobs.size() + moreTasks;
    }

    /// {@return how many kinds of jobs wait: the scheduler looks at kinds, not at jobs}
    public int shapeCount() {
        return shapes.size();
    }

    /// {@return the jobs in the order they would be looked at; O(n log n), for people and tests}
    public List<PendingJob> inOrder() {
        return shapes.values().stream()
                .flatMap(shape -> shape.jobs.items().stream())
                .flatMap(QueuedJob::each)
                .sorted((a, b) -> a == b ? 0 : a.before(b) ? -1 : 1)
                .map(QueuedJob::job)
                .toList();
    }

    /// {@return why the job did not start in the last cycle; empty when it does not wait}
    public Optional<PendingReason> reasonFor(long jobId) {
        return job(jobId)
                .map(job ->
                        reasons.reasonFor(jobId, job.spec(), job.avoidNodes(), job.priority())
                                .orElseGet(PendingReason.NotEvaluated::new));
    }

    /// {@return the job, if one alone waits and nothing is known that keeps it from being tried}
    public Optional<QueuedJob> lone() {
        if (jobs.size() != 1 || shapes.size() != 1 || moreTasks != 0) {
            return Optional.empty();
        }
        Shape shape = shapes.values().iterator().next();
        boolean tried =
                shape.rest() == Shape.Rest.READY
                        && shape.demand.exhausted().isEmpty()
                        && !paused(shape.key.queue());
        return tried ? Optional.of(shape.head()) : Optional.empty();
    }

    public Alarms alarms() {
        return alarms;
    }

    /// Lets the shapes be tried again whose time has come, and jobs fall behind that can not be in
    /// time any more.
    public void ring(long now) {
        demands.values().forEach(demand -> demand.now = now);
        for (QueuedJob late : lapses.due(now)) {
            late.lapse(ranking.in(late.shape.key.queue()), ranking.order());
            moved(late);
        }
        if (alarms.ring(now)) {
            changes++;
        }
    }

    /// {@return from when on a job may start that the last cycle refused, although nothing changes
    /// by then, epoch ms}
    public OptionalLong nextAlarm() {
        return alarms.next();
    }

    /// {@return when time alone may next change the order, epoch ms; [Stillness#FOR_EVER] for
    /// never}
    public long nextReorderAt(long now) {
        return Math.min(lapses.next(), users.nextPeriodAt(now));
    }

    public Lanes lanes() {
        return lanes;
    }

    public Memory memory() {
        return memory;
    }

    /// Ends a cycle: makes the picture of why jobs wait.
    public Reasons end(List<Reasons.Blocked> blocked, Map<Shape.Key, PendingReason> barred) {
        List<Reasons.OfDemand> all = new ArrayList<>(demands.size());
        for (Demand demand : demands.values()) {
            all.add(demand.reasons());
        }
        reasons = new Reasons(all, blocked, keys, barred, setAside);
        return reasons;
    }

    /// Has cycles pass over these jobs, for a reason that the scheduler cannot see.
    ///
    /// @param jobs by [#asideKey]; they replace those with this kind of reason
    public void setAside(Class<?> kind, Map<Long, ? extends PendingReason> jobs) {
        var next = new TreeMap<>(setAside);
        next.values().removeIf(kind::isInstance);
        next.putAll(jobs);
        if (!next.equals(setAside)) {
            changes++;
            promises().plannedStartsChanged();
        }
        setAside = next;
    }

    public boolean isSetAside(PendingJob job) {
        return !setAside.isEmpty() && setAside.containsKey(asideKey(job.jobId(), job.spec()));
    }

    /// {@return a job's id, or that of its array: tasks are set aside together}
    public static long asideKey(long jobId, JobSpec spec) {
        return spec.task().map(ArrayTask::arrayId).orElse(jobId);
    }

    private void unlist(QueuedJob queued) {
        Shape shape = queued.shape;
        shape.moreTasks -= queued.count - 1;
        lanes.changed(shape);
        users.changed(shape);
        boolean wasHead = shape.jobs.first() == queued;
        if (shape.jobs.size() == 1) {
            shape.demand.remove(shape);
            shape.jobs.remove(queued);
            return;
        }
        shape.jobs.remove(queued);
        if (wasHead) {
            shape.demand.headChanged(shape);
        }
    }

    private void list(QueuedJob queued) {
        Shape shape = queued.shape;
        shape.moreTasks += queued.count - 1;
        lanes.changed(shape);
        users.changed(shape);
        boolean first = shape.jobs.isEmpty();
        shape.jobs.add(queued);
        if (first) {
            shape.demand.add(shape);
        } else if (shape.jobs.first() == queued) {
            shape.demand.headChanged(shape);
        }
        shape.retryIfLimited();
    }

    /// Prepares a cycle: what the last one remembered is forgotten where it no longer holds.
    public void begin(FreeIndex free, Tenants tenants, long rules, Predicate<String> queuePaused) {
        regroup(keys.withNodesOf(free), _ -> true);
        promises.yieldToArrivals(this);
        boolean changed = memory.begin(free);
        boolean all = memory.rulesChanged(rules);
        int switched = queues.readPauses(queuePaused);
        changes += switched;
        changed |= switched > 0;
        boolean eased = easedAt != tenants.version();
        easedAt = tenants.version();
        for (Demand demand : demands.values()) {
            if (changed) {
                demand.forget();
            } else if (eased || all) {
                demand.ease(tenants, all);
            }
            demand.wake(free.version(demand.key.realm()));
        }
    }

    public boolean paused(String queue) {
        return queues.isPaused(queue);
    }

    /// {@return all kinds of jobs that wait; read only}
    public Collection<Shape> shapes() {
        return shapes.values();
    }

    /// {@return a number that grows whenever a job joins or leaves, or a queue is paused or not}
    public long changes() {
        return changes;
    }

    /// {@return what waiting jobs were promised}
    public Promises promises() {
        return promises;
    }

    /// {@return the waiting job of this number with its place in line, also a task of an array; of
    /// an array its first task}
    public Optional<QueuedJob> queued(long jobId) {
        Optional<QueuedJob> own = jobs.find(jobId);
        if (own.isPresent() || arrays.isEmpty()) {
            return own.map(QueuedJob::current);
        }
        return Optional.ofNullable(arrays.floorEntry(jobId))
                .map(Map.Entry::getValue)
                .filter(array -> array.tasks.filter(all -> all.first(jobId) == jobId).isPresent())
                .map(array -> array.task(jobId));
    }

    /// {@return the kinds of jobs that wait in one realm}
    public List<Shape> shapes(Realm realm) {
        return shapes.values().stream().filter(shape -> shape.key.realm() == realm).toList();
    }

    /// {@return whether jobs of this realm wait}
    public boolean waitsIn(Realm realm) {
        for (Demand demand : demands.values()) {
            if (demand.key.realm() == realm) {
                return true;
            }
        }
        return false;
    }

    /// {@return the demands of one realm}
    public List<Demand> demands(Realm realm) {
        List<Demand> own = new ArrayList<>();
        for (Demand demand : demands.values()) {
            if (demand.key.realm() == realm) {
                own.add(demand);
            }
        }
        return own;
    }
}
