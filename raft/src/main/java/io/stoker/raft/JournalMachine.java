package io.stoker.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.stoker.model.command.Command;
import io.stoker.model.image.StateImage;
import io.stoker.model.level.FeatureLevel;
import io.stoker.protocol.CommandCodec;
import io.stoker.protocol.MalformedException;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalListener;
import io.stoker.raft.storage.JournalBeforeUpgrade;
import io.stoker.raft.storage.LogCheck;
import io.stoker.raft.storage.ProgressWriter;
import io.stoker.raft.storage.Seat;
import io.stoker.raft.storage.SnapshotFiles;
import io.stoker.raft.storage.SnapshotSchedule;
import io.stoker.raft.storage.SnapshotTaker;
import io.stoker.raft.storage.StopSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stands between Ratis and the listener: counts commands, hands batches over in order, and takes
/// snapshots. Ratis' updater thread calls all of it; [#snapshot] may come from any thread.
final class JournalMachine extends BaseStateMachine {

    /// Batches handed over and not yet applied. The bound keeps a long replay from filling the
    /// memory.
    private static final int MOST_UNAPPLIED = 4_096;

    private static final Logger LOG = LoggerFactory.getLogger(JournalMachine.class);

    private final JournalBeforeUpgrade beforeUpgrade;
    private final StopSnapshot stopSnapshot;
    private final int understands;
    private final Proposals proposals;
    private final JournalListener listener;
    private final ProgressWriter progress;
    private final SnapshotFiles snapshots = new SnapshotFiles();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final ArrayDeque<CompletableFuture<Void>> unapplied = new ArrayDeque<>();
    private final SnapshotTaker taker = new SnapshotTaker(snapshots, this::purge);
    private final AtomicReference<@Nullable JournalException> failure = new AtomicReference<>();

    /// Guards the order of hand-overs, and what follows.
    private final Object handOver = new Object();

    private TermIndex handedOver = TermIndex.INITIAL_VALUE;
    private volatile long commands;

    @GuardedBy("handOver")
    private final SnapshotSchedule schedule;

    @GuardedBy("handOver")
    private boolean applies = true;

    private volatile boolean leading;

    private volatile int featureLevel = FeatureLevel.FIRST;
    private volatile long newestTerm;
    private volatile long ledTerm;
    private volatile LongSupplier term = () -> 0;

    /// @param understands the newest feature level of this program
    JournalMachine(
            JournalConfig config,
            Seat seat,
            Proposals proposals,
            JournalListener listener,
            int understands) {
        this.progress = new ProgressWriter(config.directory(), seat);
        this.understands = understands;
        this.schedule = new SnapshotSchedule(config.limits());
        this.stopSnapshot = new StopSnapshot(config.directory(), seat, understands);
        this.beforeUpgrade = new JournalBeforeUpgrade(config.directory(), seat);
        this.proposals = proposals;
        this.listener = listener;
    }

    /// {@return completes when this member leads and all old commands were handed over}
    CompletableFuture<Void> ready() {
        return ready;
    }

    /// {@return completes when this member belongs to the group}
    CompletableFuture<Void> joined() {
        return joined;
    }

    /// Sets where Raft's current term is read.
    void termFrom(LongSupplier source) {
        term = source;
    }

    /// {@return the newest feature level of this program}
    int understands() {
        return understands;
    }

    /// {@return whether this member leads and understands more than the cluster uses}
    boolean mayRaise() {
        return leading() && understands > featureLevel;
    }

    /// All members understand this level.
    void offer(int level) {
        if (leading() && level > featureLevel) {
            listener.understood(level);
        }
    }

    /// {@return the newest feature level that commands may have}
    int featureLevel() {
        return featureLevel;
    }

    boolean leading() {
        return leading && failure.get() == null;
    }

    /// {@return the index of the newest command that was handed over}
    long commands() {
        return commands;
    }

    /// {@return why the journal stopped, empty while it goes on}
    Optional<JournalException> failure() {
        return Optional.ofNullable(failure.get());
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
            throws IOException {
        getLifeCycle()
                .startAndTransition(() -> {
                    super.initialize(server, groupId, storage);
                    snapshots.init(storage);
                    progress.open(storage.getMetadataFile());
                    restore();
                });
    }

    @Override
    public void pause() {
        // A snapshot that is being written would end up beside the one that is put in place now.
        taker.awaitWritten();
        try {
            snapshots.syncReceived();
        } catch (IOException broken) {
            throw new UncheckedIOException("a snapshot of the leader was not written", broken);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        snapshots.loadLatestSnapshot();
        restore();
        // What this member proposed may be in the leader's snapshot, which does not tell.
        proposals.failAll(new JournalException("the journal went on from another one's snapshot"));
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        Optional<JournalException> failure = failure();
        if (failure.isPresent()) {
            return CompletableFuture.failedFuture(failure.get());
        }
        List<Command> batch = proposals.readBack(entry.getStateMachineLogEntry());
        try {
            batch = batch.isEmpty() ? commandsOf(entry) : batch;
        } catch (JournalException unreadable) {
            return fail(unreadable);
        }
        CompletableFuture<Void> applied = handOver(entry, batch);
        holdBack(applied);
        return applied.thenApply(done -> Message.EMPTY);
    }

    /// {@return the batch in an entry that holds one}
    static List<Command> commandsOf(LogEntryProto entry) throws JournalException {
        try {
            return CommandCodec.decode(
                    entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        } catch (MalformedException unreadable) {
            throw new JournalException(
                    "journal: entry %d of term %d cannot be read: %s. %s"
                            .formatted(
                                    entry.getIndex(),
                                    entry.getTerm(),
                                    unreadable.getMessage(),
                                    LogCheck.wayOut(unreadable)),
                    unreadable);
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        synchronized (handOver) {
            if (!applies) {
                return;
            }
            progress.committed(index);
            handedOver = TermIndex.valueOf(term, index);
            updateLastAppliedTermIndex(handedOver);
        }
        proposals.settle(term);
    }

    @Override
    public void notifyConfigurationChanged(
            long term, long index, RaftConfigurationProto configuration) {
        // A leader's first entry is such a one, and tells its term.
        newestTerm = term;
        progress.membersChanged(
                LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setConfigurationEntry(configuration)
                        .build());
        if (configuration.getPeersCount() > 1) {
            synchronized (handOver) {
                schedule.countConfiguration();
            }
        }
        String self = getId().toString();
        if (configuration.getOldPeersCount() == 0
                && configuration.getPeersList().stream()
                        .anyMatch(peer -> peer.getId().toStringUtf8().equals(self))) {
            joined.complete(null);
        }
    }

    @Override
    public void notifyLeaderReady() {
        ledTerm = newestTerm;
        leading = true;
        listener.leading(true, ledTerm);
        ready.complete(null);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (!member.getPeerId().equals(leader)) {
            follow();
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        follow();
    }

    /// Answers what [CommonLevel], [ClockPoll] and [Succession] ask.
    @Override
    public CompletableFuture<Message> query(Message question) {
        String answer =
                switch (question.getContent().toStringUtf8()) {
                    case ClockPoll.WORD -> ClockPoll.WORD + System.currentTimeMillis();
                    case Succession.WORD -> Succession.WORD + getLastAppliedTermIndex().getIndex();
                    default -> String.valueOf(understands);
                };
        return CompletableFuture.completedFuture(Message.valueOf(answer));
    }

    /// Entries come from this process alone: others ask it over its own faces, where it looks who
    /// they are.
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        TransactionContext transaction = super.startTransaction(request);
        if (!request.getClientId().equals(proposals.client())) {
            transaction.setException(
                    new StateMachineException("entries are taken from controllers only"));
        }
        return transaction;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        // Under the server's lock, so the term is that of the entry.
        RaftClientRequest request = transaction.getClientRequest();
        if (request != null) {
            proposals.appended(request.getCallId(), term.getAsLong());
        }
        return transaction;
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean wholeServer) {
        if (!wholeServer) {
            removed();
        }
    }

    /// The others go on without this member.
    void removed() {
        fail(
                new JournalException(
                        "this controller was removed from its cluster; to come back, start it again with --join"));
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        fail(
                new JournalException(
                        "journal: entry cannot be written to disk ("
                                + root(cause).getMessage()
                                + "); free space or replace the disk, then start again",
                        cause));
    }

    private static Throwable root(Throwable thrown) {
        Throwable root = thrown;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    @Override
    public long takeSnapshot() {
        // Ratis never triggers one here (see RatisSettings); asked all the same, it learns what
        // exists.
        SingleFileSnapshotInfo newest = snapshots.getLatestSnapshot();
        return newest == null ? -1 : newest.getIndex();
    }

    @Override
    public void close() throws IOException {
        follow();
        closed.complete(null);
        taker.close();
        progress.close();
        // Ratis closes the log next, also when it stops by itself.
        CacheEviction.stop(log());
        super.close();
    }

    /// Takes a snapshot of the state after the batches handed over so far.
    ///
    /// @return completes when that is done; at once when one is being written already
    CompletableFuture<Void> snapshot() {
        return taker.take(() -> moment(true));
    }

    /// Takes a snapshot after the one that is being written, and waits for it.
    ///
    /// @return the entry that the newest snapshot reaches to
    long snapshotNow() {
        taker.takeNext(() -> moment(true)).join();
        return takeSnapshot();
    }

    /// Writes the state after the last batch as a snapshot, once Ratis has stopped.
    void snapshotAtStop(StateImage image) throws IOException {
        synchronized (handOver) {
            if (commands > 0
                    && image.appliedIndex() == commands
                    && handedOver.getIndex() > takeSnapshot()) {
                snapshots.writeAtStop(handedOver, image);
                stopSnapshot.mark(handedOver.getIndex());
            }
        }
    }

    /// Waits for the snapshot that is being written, once Ratis has stopped.
    void awaitSnapshot() {
        taker.awaitClosed();
    }

    /// No further batch is handed over or acknowledged.
    void applyNoMore() {
        synchronized (handOver) {
            applies = false;
        }
    }

    ProgressWriter progress() {
        return progress;
    }

    private SnapshotTaker.Moment moment(boolean asked) {
        synchronized (handOver) {
            boolean required = asked || schedule.isRequired();
            schedule.taken();
            boolean nothingYet = handedOver.getIndex() < 0 || commands == 0;
            return new SnapshotTaker.Moment(
                    handedOver,
                    commands,
                    nothingYet ? Optional.empty() : Optional.of(listener.image()),
                    image -> keeps(image, required));
        }
    }

    private boolean keeps(StateImage image, boolean required) {
        if (!required && listener.needsReplay(image)) {
            return false;
        }
        synchronized (handOver) {
            schedule.kept();
        }
        return true;
    }

    private RaftLog log() throws IOException {
        return getServer().join().getDivision(getGroupId()).getRaftLog();
    }

    /// Lets go of the log up to an entry.
    void purge(long index) {
        try {
            // When Ratis closes, it drops its queued tasks and never completes their futures.
            CompletableFuture.anyOf(log().purge(index), closed).join();
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }

    CompletableFuture<Message> fail(JournalException why) {
        if (failure.compareAndSet(null, why)) {
            LOG.error("Journal stops: {}", why.getMessage());
            ready.completeExceptionally(why);
            follow();
            proposals.failAll(why);
            listener.failed(why);
        }
        return CompletableFuture.failedFuture(why);
    }

    private void restore() throws IOException {
        SingleFileSnapshotInfo newest = snapshots.getLatestSnapshot();
        if (newest == null) {
            return;
        }
        StateImage image;
        try {
            image = SnapshotFiles.read(newest.getFile().getPath());
        } catch (JournalException damaged) {
            throw new IOException(damaged);
        }
        synchronized (handOver) {
            handedOver = newest.getTermIndex();
            progress.committed(newest.getIndex());
            commands = image.appliedIndex();
            setLastAppliedTermIndex(handedOver);
            featureLevel = image.featureLevel();
            listener.restored(image);
        }
    }

    private CompletableFuture<Void> handOver(LogEntryProto entry, List<Command> batch) {
        long first;
        boolean snapshotDue;
        CompletableFuture<Void> applied;
        Proposals.Proposal proposal = proposals.take(entry.getStateMachineLogEntry(), batch.size());
        int levelBefore = featureLevel;
        // Before the listener hears of it, and proposes a command of the new level.
        for (Command command : batch) {
            if (command instanceof Command.RaiseFeatureLevel raised) {
                featureLevel = Math.max(featureLevel, raised.level());
            }
        }
        synchronized (handOver) {
            if (!applies) {
                proposal.committed()
                        .completeExceptionally(
                                JournalException.unknownOutcome(
                                        "the journal stops",
                                        new JournalException("its log is gone")));
                return CompletableFuture.completedFuture(null);
            }
            progress.committed(entry.getIndex());
            first = commands + 1;
            applied = listener.committed(first, batch, proposal.requestIds());
            commands += batch.size();
            schedule.countEntry(batch.size(), entry.getSerializedSize());
            handedOver = TermIndex.valueOf(entry);
            updateLastAppliedTermIndex(handedOver);
            // A new cluster's first raise is no upgrade, and an old log's raises are past ones.
            if (levelBefore > FeatureLevel.FIRST
                    && levelBefore < understands
                    && featureLevel == understands) {
                taker.keep(beforeUpgrade);
                schedule.cutLog();
            }
            snapshotDue = schedule.isDue();
        }
        proposal.committed().complete(first);
        if (snapshotDue) {
            taker.take(() -> moment(false));
        }
        return applied;
    }

    private void holdBack(CompletableFuture<Void> applied) {
        while (!unapplied.isEmpty()
                && (unapplied.peek().isDone() || unapplied.size() >= MOST_UNAPPLIED)) {
            try {
                unapplied.remove().get();
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                return;
            } catch (ExecutionException broken) {
                fail(new JournalException("journal: a committed batch was not applied", broken));
                return;
            }
        }
        unapplied.add(applied);
    }

    void follow() {
        if (leading) {
            leading = false;
            listener.leading(false, ledTerm);
        }
    }
}
