package io.stoker.agent.result;

import io.stoker.agent.files.NodeUploads;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.agent.workdir.Directories;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Exchange;
import io.stoker.protocol.result.ResultException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Gives a starting worker the results of the jobs that it has waited for, or keeps it from
/// starting. Blocks; safe for any thread.
public final class NodeInputs {
    /// How long a start holds its GPUs while no data come: the source hangs or still hashes its
    /// files, or the leader has no turn for the transfer.
    private static final Duration SILENCE_TIME = Duration.ofSeconds(14);

    /// How long a start holds its GPUs for a source that fails.
    private static final Duration RETRY_TIME = Duration.ofSeconds(5);

    /// Long enough for an election, or for the restart of the leader.
    private static final Duration LEADER_TIME = Duration.ofMinutes(1);

    private final NodeResults results;
    private volatile @Nullable Connection connection;

    private record Connection(
            InputCopies copies, NodeUploads.Source controllers, PeerSecret secret) {}

    public NodeInputs(Directories directories) {
        this.results = new NodeResults(directories);
    }

    /// Must be called before the first start of a job with inputs or earlier files.
    public void connect(InputCopies copies, NodeUploads.Source controllers, PeerSecret secret) {
        connection = new Connection(copies, controllers, secret);
    }

    public NodeResults results() {
        return results;
    }

    public NodeUploads.Source controllers() {
        return Objects.requireNonNull(connection).controllers();
    }

    public PeerSecret secret() {
        return Objects.requireNonNull(connection).secret();
    }

    /// {@return the folder of one input}
    ///
    /// @param mounted whether the worker will get it as a read-only mount
    /// @throws Program.NotRunnable if it is gone or damaged, or this node has no room for it
    public Path find(StartingWorker worker, long input, BooleanSupplier mounted)
            throws IOException, Program.NotRunnable {
        InputCopies copies = Objects.requireNonNull(connection).copies();
        return worker.order().recovery().result().emptyInputs().contains(input)
                ? copies.empty()
                : find(
                        worker,
                        ResultRequest.Input.newBuilder()
                                .setWorker(worker.name())
                                .setJobId(input)
                                .build(),
                        mounted);
    }

    /// {@return the folder of the named result under a key of `inputs`}
    public Path find(StartingWorker worker, String key) throws IOException, Program.NotRunnable {
        return find(
                worker,
                ResultRequest.Input.newBuilder().setWorker(worker.name()).setKey(key).build(),
                () -> true);
    }

    private Path find(StartingWorker worker, ResultRequest.Input request, BooleanSupplier mounted)
            throws IOException, Program.NotRunnable {
        InputCopies copies = Objects.requireNonNull(connection).copies();
        long failedAt = 0;
        for (int tries = 1; ; tries++) {
            ResultException failure;
            boolean stalled = false;
            try (Exchange leader = call(worker)) {
                ResultPlan plan =
                        leader.ask(
                                ResultRequest.newBuilder().setInput(request), ResultPlan.parser());
                Path folder =
                        plan.getLayersCount() == 0
                                ? copies.empty()
                                : new InputFolder(
                                                results,
                                                copies,
                                                worker,
                                                request.getJobId(),
                                                worker.remote(leader),
                                                leader.frames()::isUnanswered,
                                                mounted)
                                        .of(plan);
                plan.getNotesList().forEach(worker.directory()::explain);
                return folder;
            } catch (TreeCopy.LayerFailure failed) {
                failure = reported(worker, request, failed);
            } catch (IOException failed) {
                failure = ResultException.of(failed, ResultException.Kind.AWAY);
                stalled = failed instanceof PathLocks.Stalled;
            }
            if (tries == 1) {
                failedAt = System.nanoTime();
            }
            if (stalled) {
                failedAt -= SILENCE_TIME.toNanos();
            }
            giveUpIfDue(worker, request, failure, Duration.ofNanos(System.nanoTime() - failedAt));
            worker.pause();
        }
    }

    private static Exchange call(StartingWorker worker) throws IOException {
        Exchange leader = worker.call();
        leader.frames().expectAnswersWithin(SILENCE_TIME);
        return leader;
    }

    /// {@return the failure; one that may pass if the leader knows what to do without that disk}
    private static ResultException reported(
            StartingWorker worker, ResultRequest.Input input, TreeCopy.LayerFailure failed) {
        ResultException.Kind kind = failed.failure.kind();
        if (kind != ResultException.Kind.DAMAGED && kind != ResultException.Kind.GONE) {
            return failed.failure;
        }
        var lost =
                ResultRequest.Lost.newBuilder()
                        .setInput(input)
                        .setLayer(failed.layer)
                        .setGone(kind == ResultException.Kind.GONE)
                        .setWhy(String.valueOf(failed.failure.getMessage()));
        try (Exchange leader = call(worker)) {
            leader.tell(ResultRequest.newBuilder().setLost(lost));
            return new ResultException(ResultException.Kind.AWAY, lost.getWhy());
        } catch (IOException refused) {
            return ResultException.of(refused, ResultException.Kind.AWAY);
        }
    }

    private static void giveUpIfDue(
            StartingWorker worker,
            ResultRequest.Input input,
            ResultException failure,
            Duration failing)
            throws IOException, Program.NotRunnable {
        String what =
                input.getKey().isEmpty() ? "the result of job " + input.getJobId() : input.getKey();
        String text = "input: %s cannot be read: %s".formatted(what, failure.getMessage());
        switch (failure.kind()) {
            case NO_ROOM -> throw new Program.NotRunnable(126, text);
            case GONE, DAMAGED, REFUSED -> throw Program.NotRunnable.onAnyNode(126, text);
            case AWAY -> {
                if (failing.compareTo(RETRY_TIME) > 0) {
                    // The leader then ends the attempt, which aborts this start.
                    try (Exchange leader = call(worker)) {
                        leader.tell(
                                ResultRequest.newBuilder()
                                        .setAwait(input.toBuilder().setWhy(text)));
                    } catch (IOException noLeader) {
                        // The next try asks again.
                    }
                }
                if (failing.compareTo(LEADER_TIME) > 0) {
                    throw new IOException(text);
                }
            }
        }
    }
}
