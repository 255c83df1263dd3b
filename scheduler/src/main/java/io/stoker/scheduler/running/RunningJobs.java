package io.stoker.scheduler.running;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.feature.PodJob;
import io.stoker.model.image.Roster;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.ChangeLog;
import io.stoker.scheduler.job.Endings;
import io.stoker.scheduler.job.GangOrder;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The gangs that hold something, by attempt and, once somebody asked for it, by node, by priority
/// and by expected end. Follows each change of the state and is never rebuilt: each change costs
/// O(log gangs) and the gang's workers.
///
/// Mutable, one writer.
public final class RunningJobs {

    /// What one worker of a gang holds on a node.
    public record Holding(RunningGang gang, Allocation allocation) {}

    private final Tenants tenants = new Tenants();
    private final GangTable byEpoch = new GangTable();
    private final ElasticGangs elastic = new ElasticGangs();
    private final StoppingGangs stopping = new StoppingGangs();

    /// The nodes where somebody came, left or changed. Kept once [#holders] was asked for.
    private final ChangeLog moved = new ChangeLog(16_384);

    private long earlyEnds;
    private int nodeLimit;
    private long entered;
    private long version;
    private int liveProtected;

    // Each index is built on its first use, because most policies need few of them.
    private @Nullable GangTable liveByJob;
    private @Nullable HoldingsByNode byNode;
    private @Nullable TreeSet<RunningGang> byEnd;
    private @Nullable LivePriorities priorities;
    private @Nullable WorkerKinds kinds;
    private @Nullable GangGroups groups;
    private @Nullable UnusableGpus unusable;
    private Optional<HolderTable> holders = Optional.empty();

    /// A gang got its place.
    public void placed(PendingJob job, long epoch, long at, List<Allocation> workers) {
        RunningGang gang = new RunningGang(job, epoch, at, List.copyOf(workers), ++entered);
        byEpoch.put(epoch, gang);
        if (liveByJob != null) {
            liveByJob.put(job.jobId(), gang);
        }
        if (byEnd != null) {
            byEnd.add(gang);
        }
        rank(gang, 1);
        countKind(gang, 1);
        tenants.began(job.spec());
        tenants.users().started(job);
        for (Allocation worker : workers) {
            hold(gang, worker);
        }
        recount(gang);
    }

    /// Its last worker started.
    public void started(long epoch, long at) {
        RunningGang gang = changing(epoch);
        if (gang != null) {
            gang.setStartedAt(at);
            changed(gang);
        }
    }

    /// It was told to stop, or ended by itself.
    public void ending(long epoch, long at) {
        RunningGang gang = changing(epoch);
        if (gang == null) {
            return;
        }
        if (stopping.add(gang)) {
            rank(gang, -1);
            tenants.stopping();
        }
        earlyEnds += gang.expectedEndAt() > at ? 1 : 0;
        gang.setEndingAt(at);
        changed(gang);
        forgetJob(gang);
    }

    private void forgetJob(RunningGang gang) {
        if (liveByJob != null) {
            liveByJob.remove(gang.jobId(), gang);
        }
    }

    /// Counts a live gang under its priority, or does so no more.
    private void rank(RunningGang gang, int change) {
        liveProtected += PodJob.isProtected(gang.job().spec()) ? change : 0;
        if (priorities != null) {
            priorities.count(gang, change);
        }
    }

    /// It acknowledged a checkpoint.
    public void checkpointed(long epoch, long at) {
        change(epoch, gang -> gang.setCheckpointAt(at));
    }

    /// Its job changed while it runs, such as its priority.
    public void changed(long epoch, PendingJob job) {
        change(
                epoch,
                gang -> {
                    count(gang, false);
                    boolean live = gang.live();
                    if (live) {
                        rank(gang, -1);
                    }
                    gang.setJob(job);
                    if (live) {
                        rank(gang, 1);
                    }
                    count(gang, true);
                });
    }

    /// Workers joined it.
    public void grown(long epoch, long at, List<Allocation> joining) {
        // Who came later stands behind, which nobody could tell afterwards.
        byNode();
        change(
                epoch,
                gang -> {
                    gang.resized(at);
                    for (Allocation worker : joining) {
                        gang.holds(worker);
                        gang.setNextRank(worker.rank() + 1);
                        hold(gang, worker);
                    }
                });
    }

    /// One of its workers holds another place.
    public void relocated(long epoch, Allocation from, Allocation to) {
        HoldingsByNode nodes = byNode();
        change(
                epoch,
                gang -> {
                    nodes.remove(gang, from);
                    moved(from);
                    gang.relocate(from, to);
                    if (from.nodeId() == to.nodeId()) {
                        tenants.release(gang.job().spec(), from);
                        tenants.hold(gang.job().spec(), to);
                    }
                    nodeLimit = Math.max(nodeLimit, to.nodeId() + 1);
                    nodes.add(gang, to);
                });
    }

    /// It is shrinking; the workers that leave give back what they hold by [#released].
    public void shrinking(long epoch, long at, List<Integer> leaving) {
        change(
                epoch,
                gang -> {
                    gang.resized(at);
                    gang.leaves(leaving);
                });
    }

    /// It was resized before this index was made.
    ///
    /// @param nextRank one past the highest rank it ever had
    /// @param leaving ranks that were told to leave and still hold something
    /// @param doneWorkerMillis worker-milliseconds it had behind it at `at`
    public void resized(
            long epoch, long at, int nextRank, List<Integer> leaving, long doneWorkerMillis) {
        change(
                epoch,
                gang -> {
                    gang.restoreResize(at, nextRank, doneWorkerMillis);
                    gang.leaves(leaving);
                });
    }

    /// An elastic gang that may hold spares was placed before this index was made.
    ///
    /// @param sparesEnd one past the highest rank of a spare
    /// @param nextRank one past the highest rank it ever had
    public void spares(long epoch, int sparesEnd, int nextRank) {
        change(
                epoch,
                gang -> {
                    gang.sparesEndAt(sparesEnd);
                    gang.setNextRank(nextRank);
                });
    }

    /// Its replacements or ranks changed.
    public void roster(long epoch, Roster roster) {
        change(epoch, gang -> gang.setRoster(roster));
    }

    /// One of its members ended: its size does not change any more.
    public void finishing(long epoch) {
        change(epoch, gang -> gang.setFinishing(true));
    }

    /// One of its workers gave back what it held.
    public void released(long epoch, Allocation worker) {
        RunningGang gang = byEpoch.get(epoch);
        if (gang == null) {
            return;
        }
        version++;
        elastic.remove(gang);
        if (!gang.leaving().isEmpty()) {
            gang.leaving().remove(worker.rank());
        }
        if (gang.gaveBack(worker.rank())) {
            gang.setHeldGpuMilli(gang.heldGpuMilli() - worker.gpuMilli());
            tenants.release(gang.job().spec(), worker);
        }
        if (byNode != null) {
            byNode.remove(gang, worker);
        }
        recount(gang);
        moved(worker);
        if (gang.live()) {
            moved(gang);
        }
        if (gang.held().isEmpty()) {
            tenants.ended(gang.job().spec());
            countKind(gang, -1);
            if (byEnd != null) {
                byEnd.remove(gang);
            }
            byEpoch.remove(epoch, gang);
            if (!stopping.remove(gang)) {
                rank(gang, -1);
            }
            forgetJob(gang);
        } else {
            elastic.add(gang);
        }
    }

    private void count(RunningGang gang, boolean joins) {
        countKind(gang, joins ? 1 : -1);
        for (Allocation worker : gang.held()) {
            if (joins) {
                tenants.hold(gang.job().spec(), worker);
            } else {
                tenants.release(gang.job().spec(), worker);
            }
        }
        if (joins) {
            tenants.began(gang.job().spec());
        } else {
            tenants.ended(gang.job().spec());
        }
    }

    private void hold(RunningGang gang, Allocation worker) {
        version++;
        gang.setHeldGpuMilli(gang.heldGpuMilli() + worker.gpuMilli());
        tenants.hold(gang.job().spec(), worker);
        nodeLimit = Math.max(nodeLimit, worker.nodeId() + 1);
        if (byNode != null) {
            byNode.add(gang, worker);
        }
        moved(worker);
    }

    private void moved(Allocation worker) {
        if (holders.isPresent()) {
            moved.add(worker.nodeId());
        }
    }

    private void moved(RunningGang gang) {
        if (holders.isPresent()) {
            gang.held().forEach(this::moved);
        }
    }

    ChangeLog moved() {
        return moved;
    }

    /// {@return one more than the highest number of a node that something was ever held on}
    int nodeLimit() {
        return nodeLimit;
    }

    /// {@return who might be stopped on each node, by the last [HolderTable#refresh]}
    public HolderTable holders() {
        if (holders.isEmpty()) {
            holders = Optional.of(new HolderTable(this));
        }
        return holders.get();
    }

    private void change(long epoch, java.util.function.Consumer<RunningGang> how) {
        RunningGang gang = changing(epoch);
        if (gang != null) {
            how.accept(gang);
            changed(gang);
        }
    }

    /// {@return the gang of an attempt, which is about to change; null when it holds nothing}
    private @Nullable RunningGang changing(long epoch) {
        RunningGang gang = byEpoch.get(epoch);
        if (gang != null) {
            version++;
            elastic.remove(gang);
        }
        return gang;
    }

    /// Most changes leave the expected end as it is, and then the gang stays where it is.
    private void changed(RunningGang gang) {
        recount(gang);
        moved(gang);
        if (byEnd == null) {
            gang.expectEnd();
        } else if (gang.foreseeEnd() != gang.expectedEndAt()) {
            byEnd.remove(gang);
            gang.expectEnd();
            byEnd.add(gang);
        }
        elastic.add(gang);
    }

    private void recount(RunningGang gang) {
        if (unusable != null) {
            unusable.changed(gang);
        }
    }

    public UnusableGpus unusable(FreeIndex free) {
        if (unusable == null) {
            unusable = new UnusableGpus(free, Arrays.asList(byEpoch.all()));
        }
        return unusable;
    }

    /// {@return what queues and users hold, and what the queues are allowed}
    public Tenants tenants() {
        return tenants;
    }

    /// {@return how many gangs ended before they were expected to: room nobody foresaw}
    public long earlyEnds() {
        return earlyEnds;
    }

    /// {@return the gangs whose size may change}
    public ElasticGangs elastic() {
        return elastic;
    }

    /// {@return gangs that hold something, those that are told to stop included}
    public int size() {
        return byEpoch.size();
    }

    /// {@return the gang of an attempt}
    public Optional<RunningGang> find(long epoch) {
        return Optional.ofNullable(byEpoch.get(epoch));
    }

    /// {@return the live gang of a job}
    public Optional<RunningGang> ofJob(long jobId) {
        if (liveByJob == null) {
            liveByJob = new GangTable();
            for (RunningGang gang : byEpoch.all()) {
                if (gang.live()) {
                    liveByJob.put(gang.jobId(), gang);
                }
            }
        }
        return Optional.ofNullable(liveByJob.get(jobId));
    }

    /// {@return what is held on a node, oldest first; read only}
    public List<Holding> on(int nodeId) {
        return byNode().on(nodeId);
    }

    private HoldingsByNode byNode() {
        if (byNode == null) {
            byNode = new HoldingsByNode(byEpoch.all());
        }
        return byNode;
    }

    /// {@return gangs that were told to stop or ended and still hold something, oldest attempt
    /// first; read only}
    public Collection<RunningGang> stopping() {
        return stopping.all();
    }

    /// {@return how long the slowest gang may take to stop, an hour at most} Slower ones borrow
    /// nothing, and must not keep all others from preempting before a reservation.
    public long longestGraceMillis() {
        return Math.min(groups().longestGraceMillis(), Tenants.PROTECTED_MIN_RUN_MILLIS);
    }

    /// {@return a queue's gangs, the lowest priority first and then the newest; read only}
    public Collection<RunningGang> ofQueue(String queue) {
        return groups().ofQueue(queue).gangs;
    }

    /// {@return the gangs in a queue and below it}
    ///
    /// @param user empty for everybody's
    public List<RunningGang> chargedTo(String top, String user) {
        return tenants()
                .subtree(top)
                .flatMap(queue -> (user.isEmpty() ? ofQueue(queue) : ofUser(queue, user)).stream())
                .toList();
    }

    /// {@return a user's gangs in a queue; read only}
    public Collection<RunningGang> ofUser(String queue, String user) {
        return groups().ofQueue(queue).byUser.getOrDefault(user, Collections.emptySet());
    }

    /// {@return whether a disruption budget protects a live gang}
    public boolean anyProtected() {
        return liveProtected > 0;
    }

    /// {@return whether a gang of the queue has a minimum run time}
    public boolean anyMinRun(String queue) {
        return groups().ofQueue(queue).withMinRun > 0;
    }

    GangGroups groups() {
        if (groups == null) {
            groups = new GangGroups(byEpoch.all());
        }
        return groups;
    }

    /// {@return the lowest priority of a live gang; the highest number there is when none lives}
    public int lowestPriority() {
        if (priorities == null) {
            priorities = new LivePriorities(byEpoch.all(), stopping);
        }
        return priorities.lowest();
    }

    /// {@return whether all gangs of a realm have such workers}
    public boolean allWant(Realm realm, WorkerRequest worker) {
        if (kinds == null) {
            kinds = new WorkerKinds(byEpoch.all());
        }
        return kinds.allWant(realm, worker);
    }

    private void countKind(RunningGang gang, int change) {
        if (groups != null) {
            groups.count(gang, change);
        }
        if (kinds != null) {
            kinds.count(gang, change);
        }
    }

    /// {@return a number that grows with each change}
    public long version() {
        return version;
    }

    /// {@return all gangs by expected end, unknown ends last; read only}
    public NavigableSet<RunningGang> byExpectedEnd() {
        if (byEnd == null) {
            byEnd = new TreeSet<>(GangOrder.FIRST_TO_END);
            byEnd.addAll(Arrays.asList(byEpoch.all()));
        }
        return byEnd;
    }

    /// Reads what the end of these workers will, see [Endings].
    public void prefetch(Endings soon) {
        long sum = 0;
        for (int i = 0; i < soon.count(); i++) {
            RunningGang gang = byEpoch.get(soon.epoch(i));
            sum += gang == null ? 0 : gang.epoch() + gang.entered() + gang.nextRank();
        }
        for (int i = 0; i < soon.count(); i++) {
            RunningGang gang = byEpoch.get(soon.epoch(i));
            sum += gang == null ? 0 : gang.job().priority() + gang.held().size();
        }
        soon.keep(sum);
    }
}
