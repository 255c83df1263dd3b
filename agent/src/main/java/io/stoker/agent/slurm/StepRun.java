package io.stoker.agent.slurm;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.mpi.MpiStep;
import io.stoker.agent.os.Signals;
import io.stoker.model.text.HostList;
import io.stoker.protocol.gang.PackedSteps;
import io.stoker.protocol.proto.GangWord;
import io.stoker.protocol.proto.MpiStanding;
import io.stoker.protocol.proto.StepInputPieces;
import io.stoker.protocol.proto.StepLook;
import io.stoker.protocol.proto.StepPrinted;
import io.stoker.protocol.proto.StepSignal;
import io.stoker.protocol.proto.StepStanding;
import io.stoker.protocol.proto.StepStart;
import io.stoker.protocol.proto.StepStop;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// One `srun` and its parts on the workers of its gang, as the agent of its script sees them. It
/// keeps nothing that it cannot find out again: a part that is started twice runs once. One thread
/// at a time.
final class StepRun {

    /// How often a worker is asked again that has not answered, and one whose part runs.
    private static final long ASK_AGAIN_MILLIS = 500;

    private static final long LOOK_AGAIN_MILLIS = 5_000;

    /// Starts that are sent and not yet answered. All pass through the controller.
    private static final int MAX_IN_FLIGHT = 256;

    /// How soon output is fetched again where there was some; the pause doubles while there is
    /// none.
    private static final long FETCH_MILLIS = 100;

    /// Silence after which the user is told whom the command waits for.
    private static final long PATIENCE_MILLIS = 3_000;

    /// Code of what was stopped before it began, as a shell gives it for TERM.
    private static final int STOPPED = 143;

    private static final class Part {
        final StepStart order;
        final String host;
        boolean runs;
        int unanswered;
        boolean ended;
        int code;
        long sayAt = Long.MIN_VALUE;
        long killAgainAt = Long.MIN_VALUE;
        long outputFrom;
        long errorsFrom;
        long lookMillis = LOOK_AGAIN_MILLIS;

        Part(StepStart order, String host) {
            this.order = order;
            this.host = host;
        }
    }

    private final Ask ask;
    private final WorkerKey script;
    private final int step;
    private final boolean endsTogether;
    private final long graceMillis;
    private final long limitMillis;
    private final SortedMap<Integer, Part> parts = new TreeMap<>();
    private final StepHost host;
    private final StepFeed feed;
    private final Predicate<WorkerKey> here;
    private final Consumer<GangWord> gang;

    /// Whether this node's output is fetched like that of the others. Two writers to a full pipe
    /// would mix their lines.
    private final boolean fetchesOwn;

    private long begunAt = Long.MIN_VALUE;
    private boolean told;
    private long killAt = Long.MAX_VALUE;
    private int firstBad;
    private int inFlight;
    private int forwarded;

    /// Of the first part's MPI server, which the other parts need to start.
    private String contact = "";

    private boolean failed;
    private boolean mpiWarned;
    private long runsSince = Long.MAX_VALUE;

    /// @param ask the `srun`
    /// @param script the worker that it came from
    /// @param step its number in the job
    /// @param here whether a worker lives on this node
    /// @param gang says something to another worker's agent
    StepRun(
            Ask ask,
            WorkerKey script,
            int step,
            StepPlan plan,
            StepHost host,
            Predicate<WorkerKey> here,
            Consumer<GangWord> gang)
            throws IOException {
        this.ask = ask;
        this.script = script;
        this.step = step;
        this.endsTogether = plan.endsTogether();
        this.graceMillis = plan.graceMillis();
        this.limitMillis = plan.limitMillis();
        this.forwarded = ask.noted("forwarded").stream().findFirst().orElse(0L).intValue();
        this.host = host;
        this.feed = new StepFeed(ask, plan.parts());
        this.here = here;
        this.gang = gang;
        this.fetchesOwn =
                plan.parts().size() > 1
                        && plan.parts().values().stream().allMatch(StepStart::getRelayed)
                        && ask.printsIntoPipe();
        for (Map.Entry<Integer, StepStart> entry : plan.parts().entrySet()) {
            Part part = new Part(entry.getValue(), plan.hosts().get(entry.getKey()));
            // What the agent before this one has printed is not printed again.
            List<Long> fetched = ask.noted("fetched." + entry.getKey());
            if (fetched.size() == 2) {
                part.outputFrom = fetched.get(0);
                part.errorsFrom = fetched.get(1);
            }
            parts.put(entry.getKey(), part);
        }
    }

    /// {@return whether it is this step of the script on this worker}
    boolean is(WorkerKey worker, int number) {
        return script.equals(worker) && step == number;
    }

    /// Does what is due.
    ///
    /// @param now any clock that never goes back, milliseconds
    /// @return whether the step is over and its command was answered
    boolean pass(long now) throws IOException {
        begunAt = begunAt == Long.MIN_VALUE ? now : begunAt;
        boolean gone = ask.abandoned();
        if ((gone || ask.cancelled()) && killAt == Long.MAX_VALUE) {
            stop(now);
        }
        feed.releaseReader();
        if (killAt == Long.MAX_VALUE && feed.isBroken()) {
            fail(now, 1, "its standard input could not be read to the end");
        }
        if (parts.values().stream().allMatch(part -> part.runs || part.ended)) {
            runsSince = Math.min(runsSince, now);
            forwardSignals();
            if (limitMillis > 0 && now - runsSince >= limitMillis && killAt == Long.MAX_VALUE) {
                ask.show("", "srun: error: step %d CANCELLED DUE TO TIME LIMIT%n".formatted(step));
                stop(now);
            }
        }
        for (Map.Entry<Integer, Part> entry : parts.entrySet()) {
            if (!entry.getValue().ended) {
                press(now, entry.getKey(), entry.getValue());
            }
        }
        if (!parts.values().stream().allMatch(part -> part.ended)) {
            complain(now);
            return gone && now >= killAt;
        }
        int worst = parts.values().stream().mapToInt(part -> part.code).max().orElse(0);
        ask.end((endsTogether || failed) && firstBad != 0 ? firstBad : worst, "", "");
        return true;
    }

    /// Passes each signal that the command has got on to its tasks, once.
    private void forwardSignals() throws IOException {
        List<String> names = ask.signals();
        while (forwarded < names.size()) {
            int number = Signals.number(names.get(forwarded++)).orElse(0);
            ask.note("forwarded", List.of((long) forwarded));
            StepSignal signal = StepSignal.newBuilder().setNumber(number).build();
            for (int rank : parts.keySet()) {
                if (here.test(worker(rank))) {
                    host.signal(worker(rank), step, signal);
                } else {
                    gang.accept(word(rank).setSignal(signal).build());
                }
            }
        }
    }

    private void press(long now, int rank, Part part) throws IOException {
        StepStart order = part.order;
        if (order.hasMpi() && !part.runs && rank != parts.firstKey()) {
            if (contact.isEmpty()) {
                return;
            }
            order =
                    order.toBuilder()
                            .setMpi(order.getMpi().toBuilder().setContact(contact))
                            .build();
        }
        WorkerKey worker = worker(rank);
        boolean kill = now >= killAt && now >= part.killAgainAt;
        if (kill) {
            part.killAgainAt = now + ASK_AGAIN_MILLIS;
        }
        if (here.test(worker)) {
            if (kill) {
                host.stop(worker, step, true);
            }
            if (part.runs
                    && feed.next(now, rank, Integer.MAX_VALUE).orElse(null)
                            instanceof StepInputPieces pieces) {
                host.feed(worker, step, pieces);
            }
            StepStanding standing =
                    part.runs
                            ? fetchesOwn
                                    ? host.look(worker, step, look(part).build())
                                    : host.look(worker, step)
                            : host.start(
                                    worker,
                                    step,
                                    PackedSteps.unpack(order),
                                    Optional.of(ask).filter(_ -> !fetchesOwn));
            heard(now, rank, standing);
        } else if (now >= part.sayAt
                        && (part.runs || part.unanswered > 0 || inFlight < MAX_IN_FLIGHT)
                || kill
                || part.runs && feed.isDue(now, rank)) {
            part.sayAt = now + (part.runs ? part.lookMillis : startPauseMillis(part));
            GangWord.Builder word = word(rank);
            if (kill) {
                gang.accept(word.setStop(StepStop.newBuilder().setKill(true)).build());
            }
            if (part.runs) {
                StepLook.Builder look = look(part);
                feed.next(now, rank, StepFeed.REMOTE_BYTES).ifPresent(look::setInput);
                word.setLook(look);
            } else {
                word.setStart(order);
            }
            gang.accept(word.build());
        }
    }

    /// Counts a start. The pause grows, so that a slow controller does not get more and more of
    /// them.
    private long startPauseMillis(Part part) {
        inFlight += part.unanswered++ == 0 ? 1 : 0;
        return Math.min(LOOK_AGAIN_MILLIS, part.unanswered * ASK_AGAIN_MILLIS);
    }

    private static StepLook.Builder look(Part part) {
        return StepLook.newBuilder().setOutputFrom(part.outputFrom).setErrorsFrom(part.errorsFrom);
    }

    /// Takes what a worker's agent said of its part.
    void heard(long now, int rank, StepStanding standing) throws IOException {
        Part part = parts.get(rank);
        if (part == null || part.ended) {
            return;
        }
        if (part.unanswered > 0) {
            inFlight--;
            part.unanswered = 0;
            part.sayAt = Math.min(part.sayAt, now + ASK_AGAIN_MILLIS);
        }
        boolean whole =
                !part.order.getRelayed()
                        || here.test(worker(rank)) && !fetchesOwn
                        || fetched(now, rank, part, standing);
        switch (standing.getState()) {
            case RUNNING -> {
                if (!part.runs && part.order.getRelayed()) {
                    part.lookMillis = FETCH_MILLIS;
                }
                part.runs = true;
            }
            case WAITING, UNRECOGNIZED -> {}
            case UNKNOWN -> {
                if (part.runs) {
                    end(now, part, 1, "its node lost the step");
                }
            }
            case ENDED -> part.runs = true;
        }
        if (!feed.heard(now, rank, standing) && killAt == Long.MAX_VALUE) {
            fail(
                    now,
                    1,
                    part.host
                            + ": its agent is too old for a long or slow standard input; upgrade it, or use --input=FILE");
        }
        if (standing.getState() == StepStanding.State.ENDED) {
            feed.forget(rank);
        }
        if (part.order.hasMpi()) {
            heardOfMpi(now, part, standing);
        }
        if (whole && standing.getState() == StepStanding.State.ENDED) {
            if (standing.getMemoryKill()) {
                ask.show(
                        "",
                        "srun: error: %s: Out Of Memory: oom_kill event during step %d; ask for more memory%n"
                                .formatted(part.host, step));
            }
            end(now, part, standing.getCode(), standing.getMessage());
        }
    }

    private void heardOfMpi(long now, Part part, StepStanding standing) throws IOException {
        MpiStanding mpi = standing.getMpi();
        if (contact.isEmpty()) {
            contact = mpi.getContact();
            begunAt = contact.isEmpty() ? begunAt : now;
            part.sayAt = Math.min(part.sayAt, now + ASK_AGAIN_MILLIS);
        }
        if (killAt != Long.MAX_VALUE || !part.runs) {
            return;
        }
        if (mpi.getCode() != 0) {
            fail(now, mpi.getCode(), mpi.getMessage());
        } else if (!standing.hasMpi()
                && standing.getMessage().isEmpty()
                && standing.getState() != StepStanding.State.UNKNOWN) {
            fail(
                    now,
                    1,
                    part.host
                            + ": its agent is too old for MPI steps; upgrade it, or use mpirun or --mpi=none");
        } else if (!mpi.getMessage().isEmpty() && !mpiWarned) {
            mpiWarned = true;
            ask.show("", "srun: warning: %s%n".formatted(mpi.getMessage()));
        }
    }

    private void fail(long now, int code, String cause) throws IOException {
        ask.show("", "srun: error: %s%n".formatted(cause));
        failed = true;
        firstBad = code;
        stop(now);
    }

    /// Prints what came of a part's output, and looks for more soon where there is some.
    ///
    /// @return whether all of it has been printed so far
    private boolean fetched(long now, int rank, Part part, StepStanding standing)
            throws IOException {
        if (!standing.hasPrinted()) {
            // It says how it stands without being asked: what it printed is fetched at once. One
            // that never ran has printed nothing.
            part.sayAt = now;
            return !standing.getMessage().isEmpty();
        }
        StepPrinted printed = standing.getPrinted();
        boolean expected =
                printed.getOutputFrom() == part.outputFrom
                        && printed.getErrorsFrom() == part.errorsFrom;
        if (!expected) {
            return false;
        }
        int bytes = printed.getOutput().size() + printed.getErrors().size();
        part.outputFrom += printed.getOutput().size();
        part.errorsFrom += printed.getErrors().size();
        if (bytes > 0) {
            ask.show(printed.getOutput().toByteArray(), printed.getErrors().toByteArray());
            ask.note("fetched." + rank, List.of(part.outputFrom, part.errorsFrom));
        }
        part.lookMillis =
                bytes > 0 ? FETCH_MILLIS : Math.min(LOOK_AGAIN_MILLIS, 2 * part.lookMillis);
        part.sayAt = now + (printed.getMore() ? 0 : part.lookMillis);
        return !printed.getMore();
    }

    private void end(long now, Part part, int code, String message) throws IOException {
        part.ended = true;
        part.code = code;
        if (code == 0 || failed) {
            return;
        }
        if (code == MpiStep.NO_PMIX_CODE && message.isEmpty() && !part.order.hasMpi()) {
            // Open MPI's own message does not name the option.
            message = "Exited with exit code %d; an MPI program needs --mpi=auto".formatted(code);
        }
        ask.show(
                "",
                "srun: error: %s: %s%n"
                        .formatted(
                                part.host,
                                message.isEmpty() ? "Exited with exit code " + code : message));
        if (killAt == Long.MAX_VALUE) {
            firstBad = code;
            // The other parts would wait for one that never had a server.
            failed = part.order.hasMpi() && (!message.isEmpty() || contact.isEmpty());
            if (endsTogether || failed) {
                stop(now);
            }
        }
    }

    private void stop(long now) {
        killAt = now + graceMillis;
        parts.forEach((rank, part) -> {
            if (part.ended) {
                return;
            }
            WorkerKey worker = worker(rank);
            if (here.test(worker)) {
                host.stop(worker, step, false);
            } else {
                gang.accept(word(rank).setStop(StepStop.getDefaultInstance()).build());
            }
            if (!part.runs) {
                part.ended = true;
                part.code = STOPPED;
            }
        });
    }

    private void complain(long now) throws IOException {
        if (told || now - begunAt < PATIENCE_MILLIS) {
            return;
        }
        told = true;
        List<String> silent =
                parts.values().stream()
                        // The other parts of an MPI step are not asked before the first has a
                        // server.
                        .limit(
                                parts.firstEntry().getValue().order.hasMpi() && contact.isEmpty()
                                        ? 1
                                        : parts.size())
                        .filter(part -> !part.runs && !part.ended)
                        .map(part -> part.host)
                        .toList();
        if (!silent.isEmpty()) {
            ask.show("", "srun: waiting for %s%n".formatted(HostList.of(silent)));
        }
    }

    private WorkerKey worker(int rank) {
        return new WorkerKey(script.jobId(), script.epoch(), rank);
    }

    private GangWord.Builder word(int rank) {
        return GangWord.newBuilder()
                .setJobId(script.jobId())
                .setEpoch(script.epoch())
                .setFromRank(script.rank())
                .setToRank(rank)
                .setStep(step);
    }
}
