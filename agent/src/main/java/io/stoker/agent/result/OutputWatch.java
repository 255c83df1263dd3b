package io.stoker.agent.result;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.Periodic;
import io.stoker.protocol.proto.FromAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the leader which workers have files, so that it knows what a lost node took with it. Safe
/// for any thread.
public final class OutputWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutputWatch.class);
    private static final long LOOK_MILLIS = 500;

    /// A report can be lost with its stream or its leader.
    private static final int LOOKS_PER_REPEAT = 20;

    private final Path workers;
    private final Set<WorkerKey> running;
    private final Consumer<FromAgent> leader;
    private final Set<WorkerKey> writers = ConcurrentHashMap.newKeySet();

    /// Not the shared timer: jobs' outputs may lie on a share that hangs.
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("stoker-outputs").factory());

    private int looks;

    /// @param running a live view of the agent's workers
    public OutputWatch(Path workers, Set<WorkerKey> running, Consumer<FromAgent> leader) {
        this.workers = workers;
        this.running = running;
        this.leader = leader;
        Periodic.schedule(thread, this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        writers.retainAll(running);
        if (++looks % LOOKS_PER_REPEAT == 0) {
            writers.forEach(this::report);
        }
        for (WorkerKey key : running) {
            if (!writers.contains(key) && of(key).hasResult()) {
                report(key);
            }
        }
    }

    /// A job that resumes from this checkpoint also relies on what it wrote beside its code.
    public void saved(WorkerKey key) {
        thread.execute(() -> {
            try {
                if (!writers.contains(key) && (of(key).hasResult() || of(key).hasWritten())) {
                    report(key);
                }
            } catch (IOException unreadable) {
                LOG.debug("{}: its files could not be listed", key, unreadable);
            }
        });
    }

    private BesideCode of(WorkerKey key) {
        return new BesideCode(WorkerDirectory.of(workers, key));
    }

    private void report(WorkerKey key) {
        writers.add(key);
        FromAgent.Builder message = FromAgent.newBuilder();
        message.getWroteFilesBuilder()
                .setJobId(key.jobId())
                .setEpoch(key.epoch())
                .setRank(key.rank());
        leader.accept(message.build());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
