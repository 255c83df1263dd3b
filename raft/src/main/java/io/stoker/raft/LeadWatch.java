package io.stoker.raft;

import io.stoker.raft.api.JournalException;
import io.stoker.raft.storage.Seat;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends a lead that does more harm than good: without a majority, with a long log still to apply,
/// over a disk that stands still, or over one that failed. Notices as well when Ratis stopped by
/// itself.
///
/// Ratis looks for the majority only when nothing else happens: a leader that is cut off and asked
/// to write all the time would keep its lead for ever.
final class LeadWatch implements AutoCloseable {

    private static final long LOOK_MILLIS = 100;

    /// One look may come right after this process was paused, when nobody can have been heard of.
    private static final int LOOKS_WITHOUT_MAJORITY = 2;

    /// Ratis first stops, then says why.
    private static final int LOOKS_AFTER_STOP = 10;

    private static final long SLOW_DISK_MILLIS = 1_000;
    private static final long HAND_OVER_MILLIS = 2_000;
    private static final long WARN_AGAIN_MILLIS = 60_000;

    /// Where all have just started, the leader asks at this pace whether another is done before it.
    private static final long PASS_AGAIN_NANOS = 1_000_000_000L;

    /// Upgrades take minutes.
    private static final int LOOKS_BETWEEN_LEVELS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(LeadWatch.class);

    private final Membership membership;
    private final RaftServer.Division division;
    private final JournalMachine machine;
    private final CommonLevel levels;
    private final LeaderLoss loss;
    private final Succession succession;
    private final LeadConfirmation followers;
    private final DiskWatch disk = new DiskWatch(now());
    private final Thread thread;
    private volatile boolean stopping;

    // Of the watching thread alone.
    private long passedAt = System.nanoTime() - PASS_AGAIN_NANOS;
    private long diskWarningAt = now();
    private long leaderWarningAt = now();
    private long handOverAt = now();

    LeadWatch(
            Membership membership,
            RaftServer.Division division,
            JournalMachine machine,
            CommonLevel levels,
            LeaderLoss loss,
            Succession succession,
            LeadConfirmation followers) {
        this.followers = followers;
        this.loss = loss;
        this.levels = levels;
        this.succession = succession;
        this.membership = membership;
        this.division = division;
        this.machine = machine;
        this.thread = Thread.ofPlatform().name("journal-watch").daemon(true).unstarted(this::watch);
    }

    void start() {
        thread.start();
    }

    private void watch() {
        int lonely = 0;
        int stopped = 0;
        int looks = 0;
        while (!stopping) {
            membership.noteLeadership();
            watchElections();
            lonely = leadsAlone() ? lonely + 1 : 0;
            if (lonely >= LOOKS_WITHOUT_MAJORITY) {
                lonely = 0;
                stepDown();
            }
            if (machine.failure().isPresent()) {
                // It cannot write: whoever can must not wait until its process has ended.
                membership.leave();
                return;
            }
            if (electedTooEarly()) {
                passOn();
            }
            watchDisk();
            if (++looks % LOOKS_BETWEEN_LEVELS == 0 && machine.mayRaise()) {
                Thread.ofVirtual().name("journal-level").start(this::offerLevel);
            }
            stopped = ended() ? stopped + 1 : 0;
            if (stopped >= LOOKS_AFTER_STOP) {
                explain();
                return;
            }
            try {
                Thread.sleep(LOOK_MILLIS);
            } catch (InterruptedException closed) {
                return;
            }
        }
    }

    /// Raft elects by what is in a log, not by what was applied of it. Nobody takes jobs or renews
    /// leases until this member is through, while another could at once.
    private boolean electedTooEarly() {
        return division.getInfo().isLeader()
                && !division.getInfo().isLeaderReady()
                && membership.replaying()
                // Where all have just started, none can apply its log before one has committed it.
                && division.getRaftLog().getLastCommittedIndex()
                        >= division.getRaftLog().getFlushIndex()
                && System.nanoTime() - passedAt > PASS_AGAIN_NANOS;
    }

    private void passOn() {
        long nearlyAll = division.getRaftLog().getFlushIndex() - Membership.REPLAYING_FROM_ENTRIES;
        Optional<RaftPeer> next = succession.firstThrough(membership.successors(), nearlyAll);
        if (next.isEmpty()) {
            passedAt = System.nanoTime();
        } else if (loss.callToStand(next.get().getId())) {
            passedAt = System.nanoTime();
            LOG.info("This controller is still applying its journal; transferring leadership");
        }
    }

    private void offerLevel() {
        levels.ask().ifPresent(machine::offer);
    }

    private void watchElections() {
        if (division.getInfo().isCandidate()) {
            RatisSettings.endFirstTimeout(division);
        }
        if (division.getInfo().isLeader() && LeaderLoss.leaderRemoved(division)) {
            machine.follow();
        }
        loss.checkSilence();
        long silentMillis = membership.heardMillis();
        if (silentMillis > 4 * membership.electionMillis() && now() >= leaderWarningAt) {
            leaderWarningAt = now() + WARN_AGAIN_MILLIS;
            LOG.warn(
                    "No leader for {} s: a majority of the controllers must run, reach each other, and sync a vote to disk within electionTimeout ({} ms)",
                    silentMillis / 1_000,
                    membership.electionMillis());
        }
    }

    private void watchDisk() {
        try {
            long appended = division.getRaftLog().getNextIndex() - 1;
            disk.sample(
                    now(), appended, division.getRaftLog().getFlushIndex(), followers.furthest());
        } catch (IllegalStateException closedMeanwhile) {
            return;
        }
        if (disk.waitingMillis() > SLOW_DISK_MILLIS && now() >= diskWarningAt) {
            diskWarningAt = now() + WARN_AGAIN_MILLIS;
            LOG.warn(
                    "Slow disk: a write to the journal in {} takes longer than {} ms; give the controller a disk that nothing else keeps busy",
                    division.getRaftStorage().getStorageDir().getRoot().getParent(),
                    SLOW_DISK_MILLIS);
        }
        if (division.getInfo().isLeader() && now() >= handOverAt) {
            disk.muchFasterFollower().ifPresent(this::giveAway);
        }
    }

    private void giveAway(RaftPeerId faster) {
        handOverAt = now() + membership.electionMillis();
        LOG.warn(
                "A write has waited {} ms for this controller's disk; transferring leadership to {}, whose disk is faster",
                disk.waitingMillis(),
                Seat.name(faster.toString()));
        membership.handOver(faster, HAND_OVER_MILLIS);
    }

    long syncMillis() {
        return disk.longestMillis();
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private boolean leadsAlone() {
        // One that was removed just now stops by itself.
        return division.getInfo().isLeader()
                && division.getRaftConf().getPeer(division.getId()) != null
                && division.getInfo().getRoleInfoProto().getRoleElapsedTimeMs()
                        > membership.electionMillis()
                && !membership.majorityHeard(membership.electionMillis());
    }

    private void stepDown() {
        LOG.warn(
                "No majority of the controllers answered for {} ms; this one steps down",
                membership.electionMillis());
        try {
            membership.stepDown();
        } catch (IOException closed) {
            LOG.debug("The journal is closed already", closed);
        }
    }

    private boolean ended() {
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        return state == LifeCycle.State.CLOSED || state == LifeCycle.State.EXCEPTION;
    }

    private void explain() {
        if (division.getRaftConf().getPeer(division.getId()) == null) {
            machine.removed();
        } else {
            machine.fail(
                    new JournalException(
                            "the journal stopped by itself; the log says why, and it is checked when it is opened again"));
        }
    }

    @Override
    public void close() {
        stopping = true;
        thread.interrupt();
    }
}
