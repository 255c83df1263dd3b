package io.stoker.raft;

import io.stoker.raft.api.Admission;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.raft.storage.Seat;
import io.stoker.raft.storage.StoredMembers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who belongs to the journal, who leads it, and how both are changed while it runs.
///
/// Any member can be asked; only the leader changes anything. Calls that change wait for the
/// others' answer.
public final class Membership {

    /// A newcomer that was let in has this long to open its journal and to be heard of.
    static final long JOIN_MILLIS = 30_000;

    private static final long TURN_MILLIS = 2_000;

    /// Each one more makes every write wait for another disk.
    private static final int MOST = 7;

    private static final long CHANGE_MILLIS = 10_000;

    /// A process that has just started applies as many in about the time of an election.
    static final int REPLAYING_FROM_ENTRIES = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private final Seat seat;
    private final JournalMember self;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final ClientId client = ClientId.randomId();
    private final LeaderMessages messages;
    private volatile long ledAt = System.nanoTime();
    private final AtomicLong calls = new AtomicLong(1);
    private final MemberChanges changes;
    private CompletableFuture<Boolean> joining = CompletableFuture.completedFuture(true);

    Membership(
            Seat seat,
            JournalMember self,
            RaftServer server,
            RaftServer.Division division,
            LeaderMessages messages) {
        this.messages = messages;
        this.seat = seat;
        this.self = self.withName(seat.name());
        this.server = server;
        this.division = division;
        this.changes = new MemberChanges(server, division, this::notLeading);
    }

    /// {@return the seat of the member whose journal is in a directory; empty when there is none}
    public static Optional<String> seatOf(Path directory) throws JournalException {
        return Seat.read(directory).map(Seat::id);
    }

    /// {@return the members as the journal in a directory last knew them}
    public static List<JournalMember> stored(Path directory) throws JournalException {
        Optional<Seat> seat = Seat.read(directory);
        return seat.isEmpty()
                ? List.of()
                : StoredMembers.peers(seat.get().group(directory)).stream()
                        .map(ProtoUtils::toRaftPeer)
                        .map(RatisSettings::member)
                        .toList();
    }

    /// {@return this member}
    public JournalMember self() {
        return self;
    }

    /// {@return who leads; empty while nobody does}
    public Optional<JournalMember> leader() {
        RaftPeerId id = division.getInfo().getLeaderId();
        if (id == null) {
            return Optional.empty();
        }
        return Optional.ofNullable(division.getRaftConf().getPeer(id)).map(this::member);
    }

    /// {@return how long ago this member last heard of a leader, in milliseconds; 0 when it leads}
    public long heardMillis() {
        noteLeadership();
        long heardAt = Math.max(ledAt, messages.last().receivedNanos());
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heardAt);
    }

    public long electionMillis() {
        return RatisSettings.electionMillis(division);
    }

    /// Called several times a second, so that a former leader knows when it last led.
    void noteLeadership() {
        if (division.getInfo().isLeader()) {
            ledAt = System.nanoTime();
        }
    }

    /// {@return the members and how far each one is}
    public JournalStatus status() {
        Map<String, Long> committed = new HashMap<>();
        for (CommitInfoProto info : division.getCommitInfos()) {
            committed.put(info.getServer().getId().toStringUtf8(), info.getCommitIndex());
        }
        Map<String, Long> silence = silence();
        long newest = division.getRaftLog().getLastCommittedIndex();
        List<JournalStatus.Seen> members =
                peers().stream()
                        .map(peer -> {
                            String id = peer.getId().toString();
                            long index = committed.getOrDefault(id, 0L);
                            Long silent = silence.get(id);
                            return new JournalStatus.Seen(
                                    member(peer),
                                    index,
                                    Math.max(0, newest - index),
                                    silent == null
                                            ? OptionalLong.empty()
                                            : OptionalLong.of(silent));
                        })
                        .sorted(Comparator.comparing(seen -> seen.member().name()))
                        .toList();
        return new JournalStatus(
                seat.cluster(),
                self.name(),
                division.getInfo().getCurrentTerm(),
                leader().map(JournalMember::name),
                members);
    }

    /// Lets a controller in. It takes part as soon as it has opened its journal with the admission
    /// and caught up, which the others do not wait for.
    ///
    /// A controller that comes back with an empty directory, or under another Raft address, takes
    /// the place of the one that had its name: that one is removed first.
    ///
    /// @param formerSeat what [#seatOf] says of the newcomer's directory
    /// @throws JournalException when this member does not lead, the name or the address is taken by
    ///   a controller that is alive, or no majority answers; the message says what to do
    public synchronized Admission admit(JournalMember newcomer, Optional<String> formerSeat)
            throws JournalException {
        boolean itsTurn =
                joining.copy().completeOnTimeout(false, TURN_MILLIS, TimeUnit.MILLISECONDS).join();
        // After the wait, which a loss of leadership ends too.
        requireLead();
        List<RaftPeer> members = peers();
        Optional<RaftPeer> former = find(newcomer.name());
        if (former.isPresent()) {
            String id = former.get().getId().toString();
            if (formerSeat.filter(id::equals).isPresent()
                    && former.get().getAddress().equals(newcomer.raft())) {
                if (!member(former.get()).equals(newcomer)) {
                    changes.make(with(members, former.get(), Optional.of(newcomer)));
                }
                return admission(id);
            }
            requireGone(former.get(), formerSeat);
            requireTurn(itsTurn);
            LOG.info(
                    "Controller {} joins again; its former membership is removed", newcomer.name());
            changes.make(with(members, former.get(), Optional.empty()));
            members = peers();
        }
        for (RaftPeer peer : members) {
            if (member(peer).raft().equals(newcomer.raft())) {
                throw new JournalException(
                        "raft address %s belongs to controller %s; choose another with --raft HOST:PORT"
                                .formatted(newcomer.raft(), Seat.name(peer.getId().toString())));
            }
        }
        if (members.size() >= MOST) {
            throw new JournalException(
                    "a cluster has at most %d controllers; remove one first".formatted(MOST));
        }
        requireTurn(itsTurn);
        String id = newcomer.name() + "~" + division.getRaftLog().getNextIndex();
        List<RaftPeer> wanted = new ArrayList<>(with(members));
        wanted.add(RatisSettings.peer(id, newcomer, wanted.getFirst().getPriority()));
        Admission admission = admission(id);
        joining =
                changes.send(wanted)
                        .thenAccept(refusal ->
                                LOG.info(
                                        "Controller {} {}",
                                        newcomer.name(),
                                        refusal.map(why -> "did not join: " + why.getMessage())
                                                .orElse("joined")))
                        .handle((_, _) -> true);
        return admission;
    }

    /// Ratis refuses a second change while one is under way, and the newcomer would wait in vain.
    private static void requireTurn(boolean itsTurn) throws JournalException {
        if (!itsTurn) {
            throw JournalException.anotherIsJoining();
        }
    }

    /// Removes a controller; it stops by itself when it hears of it.
    ///
    /// @return who is left
    /// @throws JournalException when this member does not lead, there is no such controller, it is
    ///   the last one, or no majority answers
    public synchronized JournalStatus remove(String name) throws JournalException {
        requireLead();
        List<RaftPeer> members = peers();
        RaftPeer gone =
                find(name)
                        .orElseThrow(() ->
                                new JournalException(
                                        "controller %s: no such controller; expected one of %s"
                                                .formatted(
                                                        name,
                                                        members.stream()
                                                                .map(peer ->
                                                                        Seat.name(
                                                                                peer.getId()
                                                                                        .toString()))
                                                                .sorted()
                                                                .toList())));
        if (members.size() == 1) {
            throw new JournalException(
                    "controller %s is the last one; to end the cluster, stop it".formatted(name));
        }
        JournalStatus before = status();
        changes.make(with(members, gone, Optional.empty()));
        // If it was this one, its journal is closed now.
        return new JournalStatus(
                before.cluster(),
                before.self(),
                before.term(),
                before.leader().filter(leader -> !leader.equals(name)),
                before.members().stream()
                        .filter(seen -> !seen.member().name().equals(name))
                        .toList());
    }

    /// Gives the lead to the member that is furthest, if this one has it and there is another.
    ///
    /// @return whether this member does not lead afterwards
    public boolean handOver(long millis) {
        if (!division.getInfo().isLeader()) {
            return true;
        }
        Optional<RaftPeer> peer = successors().stream().findFirst();
        return peer.isPresent() && handOver(peer.get().getId(), millis);
    }

    boolean handOver(RaftPeerId to, long millis) {
        try {
            return transfer(to, millis).get(millis, TimeUnit.MILLISECONDS).isSuccess();
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | IOException without) {
            LOG.info("Leadership was not transferred: {}", without.toString());
        }
        return false;
    }

    /// {@return the others that answer this leader, the one that is furthest first; among equals
    /// the lead goes round by name}
    List<RaftPeer> successors() {
        return status().members().stream()
                .filter(seen -> !seen.member().name().equals(self.name()))
                .filter(seen ->
                        seen.silentMillis().orElse(Long.MAX_VALUE) < RatisSettings.AWAY_MILLIS)
                .sorted(
                        Comparator.comparingLong(JournalStatus.Seen::committed)
                                .thenComparing(
                                        seen -> seen.member().name().compareTo(self.name()) > 0)
                                .reversed())
                .flatMap(seen -> find(seen.member().name()).stream())
                .toList();
    }

    /// {@return whether this member has much in its log that it has not applied yet, as after a
    /// start}
    public boolean replaying() {
        return division.getRaftLog().getFlushIndex() - division.getInfo().getLastAppliedIndex()
                > REPLAYING_FROM_ENTRIES;
    }

    /// {@return a new [CatchUp]}
    public LongPredicate catchUp() {
        return new CatchUp(division, messages);
    }

    /// Gives up the lead to nobody in particular.
    void stepDown() throws IOException {
        transfer(null, CHANGE_MILLIS);
    }

    /// Stops taking part, without a word to the others.
    void leave() {
        try {
            server.close();
        } catch (IOException broken) {
            LOG.warn(
                    "Journal did not close cleanly; it is checked when it is opened again", broken);
        }
    }

    /// {@return whether so many of the others were heard of within `millis` that this member can
    /// have entries committed}
    boolean majorityHeard(long millis) {
        Map<String, Long> silence = silence();
        return majority(division.getRaftConf().getCurrentPeers(), silence, millis)
                && majority(division.getRaftConf().getPreviousPeers(), silence, millis);
    }

    private boolean majority(Collection<RaftPeer> peers, Map<String, Long> silence, long millis) {
        long heard =
                peers.stream()
                        .map(peer -> peer.getId().toString())
                        .filter(id ->
                                id.equals(seat.id())
                                        || silence.getOrDefault(id, Long.MAX_VALUE) <= millis)
                        .count();
        return peers.isEmpty() || 2 * heard > peers.size();
    }

    /// {@return since when the leader has heard nothing of each other member, by id; nothing on a
    /// follower}
    private Map<String, Long> silence() {
        Map<String, Long> silence = new HashMap<>();
        if (division.getInfo().isLeader()) {
            for (ServerRpcProto follower :
                    division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
                silence.put(
                        follower.getId().getId().toStringUtf8(),
                        follower.getLastRpcElapsedTimeMs());
            }
        }
        return silence;
    }

    private CompletableFuture<RaftClientReply> transfer(@Nullable RaftPeerId to, long millis)
            throws IOException {
        return server.transferLeadershipAsync(
                new TransferLeadershipRequest(
                        client,
                        server.getId(),
                        division.getMemberId().getGroupId(),
                        calls.getAndIncrement(),
                        to,
                        millis));
    }

    private void requireLead() throws JournalException {
        if (!division.getInfo().isLeaderReady()) {
            throw JournalException.notLeader(String.valueOf(notLeading().getMessage()));
        }
    }

    private JournalException notLeading() {
        return new JournalException(
                "controller %s is not the leader; ask %s"
                        .formatted(
                                self.name(),
                                leader().filter(other -> !other.name().equals(self.name()))
                                        .map(JournalMember::name)
                                        .orElse("again when there is a leader")));
    }

    /// A name that is taken by a process that runs is a mistake, not a return.
    private void requireGone(RaftPeer former, Optional<String> formerSeat) throws JournalException {
        String name = Seat.name(former.getId().toString());
        long silent = silence().getOrDefault(former.getId().toString(), 0L);
        // Who comes with the seat of this member has a copy of its directory.
        boolean itself =
                !former.getId().equals(division.getId())
                        && formerSeat.filter(former.getId().toString()::equals).isPresent();
        if (!itself && silent < 2 * RatisSettings.AWAY_MILLIS) {
            throw new JournalException(
                    "controller %s is alive at %s; choose another name with --name, or stop that one first"
                            .formatted(name, member(former).raft()));
        }
    }

    private List<RaftPeer> peers() {
        return List.copyOf(division.getRaftConf().getCurrentPeers());
    }

    private Optional<RaftPeer> find(String name) {
        return peers().stream()
                .filter(peer -> Seat.name(peer.getId().toString()).equals(name))
                .findFirst();
    }

    /// {@return what is known of a member; of this one, what it was started with}
    private JournalMember member(RaftPeer peer) {
        return peer.getId().toString().equals(seat.id()) ? self : RatisSettings.member(peer);
    }

    private Admission admission(String id) {
        SortedMap<String, JournalMember> members = new TreeMap<>();
        peers().forEach(peer -> members.put(peer.getId().toString(), member(peer)));
        return new Admission(seat.cluster(), id, members);
    }

    /// {@return the members as they shall be: one of them changed, or left out}
    private List<RaftPeer> with(
            List<RaftPeer> members, RaftPeer changed, Optional<JournalMember> as) {
        List<RaftPeer> wanted = new ArrayList<>();
        for (RaftPeer peer : with(members)) {
            if (!peer.getId().equals(changed.getId())) {
                wanted.add(peer);
            } else if (as.isPresent()) {
                wanted.add(
                        RatisSettings.peer(peer.getId().toString(), as.get(), peer.getPriority()));
            }
        }
        return wanted;
    }

    /// {@return the members with their newest addresses. All have one priority, and a new one each
    /// time: Ratis takes a change of addresses alone for none.}
    private List<RaftPeer> with(List<RaftPeer> members) {
        int priority = 1 + members.stream().mapToInt(RaftPeer::getPriority).max().orElse(0);
        return members.stream()
                .map(peer -> RatisSettings.peer(peer.getId().toString(), member(peer), priority))
                .toList();
    }
}
