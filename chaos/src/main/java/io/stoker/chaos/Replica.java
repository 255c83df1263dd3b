package io.stoker.chaos;

import io.stoker.chaos.history.Watched;
import io.stoker.chaos.journal.JournalOwner;
import io.stoker.chaos.journal.Member;
import io.stoker.chaos.world.Program;
import io.stoker.control.Brain;
import io.stoker.control.BrainConfig;
import io.stoker.control.Effect;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.SteadyClock;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.Command;
import io.stoker.model.Order;
import io.stoker.model.Plan;
import io.stoker.model.StateImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/// One life of a controller's process: what `LiveShell` does, over virtual time. It batches what
/// the brain proposes, brings back what was committed, and passes on answers and orders.
final class Replica implements JournalOwner {

    private static final int MOST_COMMANDS_PER_ENTRY = 1_000;
    private static final int MOST_ENTRIES_IN_FLIGHT = 4;
    private static final long LONGEST_WAIT_MILLIS = 1_000;
    private static final int ENTRIES_SHOWN = 500;

    /// What a controller tells of itself.
    interface Listener {
        /// A brain applied an entry.
        void applied(Replica replica, Watched.Entry entry, List<Effect.Publish> events);

        /// Its brain made a plan.
        void planned(Replica replica, Plan plan);

        /// It leads from now on, or no longer.
        void leads(Replica replica, boolean leads, long term);

        /// Its process cannot go on.
        void failed(Replica replica, String why);
    }

    final int id;
    final Program program;
    private final SteadyClock time;
    private final Listener listener;
    private final BrainConfig config;
    private final boolean several;
    private final Map<Long, Consumer<Optional<Outcome>>> asked = new LinkedHashMap<>();
    private final Map<Integer, AgentSession> sessions = new TreeMap<>();
    private final List<Runnable> answers = new ArrayList<>();
    private final List<Effect.Publish> published = new ArrayList<>();
    private final ArrayDeque<Watched.Entry> newest = new ArrayDeque<>();
    private Brain brain;
    private Optional<Member> journal = Optional.empty();
    private List<Command> proposals = new ArrayList<>();
    private List<Long> proposalIds = new ArrayList<>();
    private int entriesInFlight;
    private long nextRequestId = 1;
    private long term;
    private long wakeAt = Long.MAX_VALUE;
    private long pollAt = Long.MAX_VALUE;

    /// @param clock its wall clock, epoch milliseconds
    /// @param several whether there are others
    Replica(
            int id,
            Program program,
            LongSupplier clock,
            BrainConfig config,
            boolean several,
            Listener listener) {
        this.several = several;
        this.id = id;
        this.program = program;
        this.time =
                new SteadyClock(
                        clock, () -> program.now() * 1_000_000, config.suspectAfterMillis());
        this.listener = listener;
        this.config = config;
        this.brain = new Brain(config, new ClusterState());
    }

    void attach(Member member) {
        journal = Optional.of(member);
    }

    ClusterState state() {
        return brain.state();
    }

    boolean leading() {
        return program.alive() && brain.leading();
    }

    /// Asks for something.
    ///
    /// @param answer gets nothing when the outcome is not known
    void propose(LongFunction<Command> commandAt, Consumer<Optional<Outcome>> answer) {
        turn(now -> {
            long request = nextRequestId++;
            asked.put(request, answer);
            brain.step(now, new Input.Request(request, commandAt.apply(now)), this::carryOut);
        });
    }

    void tell(Input input) {
        turn(now -> brain.step(now, input, this::carryOut));
    }

    /// {@return the newest changes, as those who watch it are shown them}
    List<Watched.Entry> newest() {
        return List.copyOf(newest);
    }

    void opened(int nodeId, AgentSession session) {
        AgentSession old = sessions.put(nodeId, session);
        if (old != null && old != session) {
            old.end("replaced", "the node registered again on another stream");
        }
    }

    void closed(int nodeId, AgentSession session) {
        sessions.remove(nodeId, session);
    }

    @Override
    public void restored(StateImage image) {
        brain = new Brain(config, StateRestorer.restore(image));
        newest.clear();
    }

    @Override
    public void committed(long firstIndex, List<Command> commands, long[] requestIds) {
        turn(now -> {
            for (int i = 0; i < commands.size(); i++) {
                long index = firstIndex + i;
                var input = new Input.Committed(index, commands.get(i), requestIds[i]);
                brain.step(now, input, this::carryOut);
                newest.add(new Watched.Entry(index, published.hashCode()));
                if (newest.size() > ENTRIES_SHOWN) {
                    newest.removeFirst();
                }
                listener.applied(this, newest.getLast(), published);
                published.clear();
            }
        });
    }

    @Override
    public StateImage image() {
        return brain.state().image();
    }

    @Override
    public void leading(boolean leads, long newTerm) {
        listener.leads(this, leads, newTerm);
        if (leads) {
            turn(_ -> {
                time.notBefore(brain.state().lastAt());
                brain.step(time.now(), new Input.Lead(newTerm, several), this::carryOut);
            });
        } else {
            tell(new Input.Follow());
            wakeAt = Long.MAX_VALUE;
            takeBack();
            List.copyOf(sessions.values()).forEach(session -> session.notLeader(leader()));
        }
        term = leads ? newTerm : 0;
    }

    @Override
    public void failed(String why) {
        listener.failed(this, why);
    }

    /// {@return the term in which it leads, 0 while it does not}
    long term() {
        return term;
    }

    /// {@return who leads as far as it knows, -1 for nobody}
    int leader() {
        return journal.orElseThrow().leader();
    }

    /// Does something once a majority has agreed that this controller leads; never when it does
    /// not.
    void proven(Runnable work) {
        journal.orElseThrow()
                .confirmLeading(leads -> {
                    if (leads) {
                        turn(_ -> work.run());
                    }
                });
    }

    /// What never went to the journal was not done.
    private void takeBack() {
        proposalIds.forEach(id -> answer(id, Optional.of(new Outcome.NotLeader())));
        proposals = new ArrayList<>();
        proposalIds = new ArrayList<>();
    }

    private void answer(long id, Optional<Outcome> outcome) {
        Consumer<Optional<Outcome>> answer = asked.remove(id);
        if (answer != null) {
            answers.add(() -> answer.accept(outcome));
        }
    }

    private void turn(Consumer<Long> message) {
        long now = time.now();
        message.accept(now);
        if (wakeAt <= now) {
            wakeAt = Long.MAX_VALUE;
            brain.step(now, new Input.Wake(), this::carryOut);
        }
        flush();
        poll();
    }

    /// The clock may jump: nobody waits for a far time without looking at it now and then.
    private void poll() {
        if (wakeAt == Long.MAX_VALUE) {
            return;
        }
        long wait = Math.clamp(time.millisUntil(wakeAt), 0, LONGEST_WAIT_MILLIS);
        if (program.now() + wait < pollAt) {
            pollAt = program.now() + wait;
            long mine = pollAt;
            program.after(
                    wait,
                    () -> {
                        if (pollAt == mine) {
                            pollAt = Long.MAX_VALUE;
                            turn(_ -> {});
                        }
                    });
        }
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Propose e -> {
                if (e.command() instanceof Command.CommitPlan commit) {
                    listener.planned(this, commit.plan());
                }
                proposals.add(e.command());
                proposalIds.add(e.requestId());
            }
            case Effect.Send e -> send(e.order());
            case Effect.Answer e -> answer(e.requestId(), Optional.of(e.outcome()));
            case Effect.Publish e -> published.add(e);
            case Effect.WakeAt e -> wakeAt = Math.min(wakeAt, e.at());
            case Effect.Explain _, Effect.Recorded _ -> {}
        }
    }

    private void send(Order order) {
        AgentSession session = sessions.get(order.nodeId());
        if (session != null) {
            session.order(order);
        }
    }

    private void flush() {
        List<Runnable> due = List.copyOf(answers);
        answers.clear();
        due.forEach(Runnable::run);
        while (!proposals.isEmpty() && entriesInFlight < MOST_ENTRIES_IN_FLIGHT) {
            append();
        }
    }

    private void append() {
        int count = Math.min(proposals.size(), MOST_COMMANDS_PER_ENTRY);
        List<Command> entry = List.copyOf(proposals.subList(0, count));
        long[] ids = proposalIds.subList(0, count).stream().mapToLong(Long::longValue).toArray();
        proposals = new ArrayList<>(proposals.subList(count, proposals.size()));
        proposalIds = new ArrayList<>(proposalIds.subList(count, proposalIds.size()));
        entriesInFlight++;
        journal.orElseThrow().append(entry, ids, fate -> turn(_ -> appended(ids, fate)));
    }

    private void appended(long[] ids, Member.Fate fate) {
        entriesInFlight--;
        if (fate != Member.Fate.COMMITTED) {
            for (long id : ids) {
                answer(
                        id,
                        fate == Member.Fate.REFUSED
                                ? Optional.of(new Outcome.NotLeader())
                                : Optional.empty());
            }
        }
    }
}
