package io.stoker.agent.health;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.health.NodeCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the site's health check, prolog and epilog, and keeps their verdicts.
public final class SiteChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SiteChecks.class);

    /// A hook that fails so often in a row fails for a reason that the check does not see.
    private static final int MAX_HOOK_FAILURES = 3;

    /// What the commands say now.
    ///
    /// @param problem why the last check failed; empty when it did not
    /// @param passedAt uptime when the check that passed began; -1 before a verdict or after a
    ///   failure, the largest number without a check
    /// @param hooksCleared as in [NodeCheck]
    public record Verdict(String problem, long passedAt, boolean hooksCleared) {}

    private final HealthConfig config;
    private final String node;
    private final Uptime uptime;
    private final Consumer<String> drain;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("stoker-site-check").factory());
    private final Map<String, Integer> failures = new HashMap<>();

    /// A health check could fail under the load of a node test, or disturb it.
    private final ReentrantLock exclusive = new ReentrantLock(true);

    private Optional<SiteCommand.Failure> lastFailure = Optional.empty();
    private long passedAt;
    private long hookFailedAt = -1;

    /// @param drain hears why a prolog or an epilog failed
    public SiteChecks(HealthConfig config, String node, Uptime uptime, Consumer<String> drain) {
        this.config = config;
        this.node = node;
        this.uptime = uptime;
        this.drain = drain;
        this.passedAt = config.check().isEmpty() ? Long.MAX_VALUE : -1;
    }

    /// Starts the periodic check.
    public void start() {
        if (!config.check().isEmpty()) {
            threads.execute(this::checkForever);
        }
    }

    /// {@return the time that a prolog or an epilog may take; 0 without both}
    public long hookTimeoutMillis() {
        return config.prolog().isEmpty() && config.epilog().isEmpty() ? 0 : config.timeoutMillis();
    }

    public synchronized Verdict verdict() {
        boolean cleared =
                !config.check().isEmpty()
                        && passedAt > hookFailedAt
                        && failures.values().stream().allMatch(count -> count < MAX_HOOK_FAILURES);
        return new Verdict(
                lastFailure.map(SiteCommand.Failure::reason).orElse(""), passedAt, cleared);
    }

    /// {@return why the prolog failed, or nothing, once it has ended}
    ///
    /// @param gpus UUIDs of the worker's GPUs
    public CompletableFuture<Optional<String>> prolog(WorkerKey key, List<String> gpus) {
        return hook(NodeCheck.PROLOG, config.prolog(), key, gpus);
    }

    /// {@return why the epilog failed, or nothing, once it has ended}
    public CompletableFuture<Optional<String>> epilog(WorkerKey key, List<String> gpus) {
        return hook(NodeCheck.EPILOG, config.epilog(), key, gpus);
    }

    /// A hook that the agent's stop interrupts never completes: the next agent ends its worker.
    private CompletableFuture<Optional<String>> hook(
            String name, String command, WorkerKey key, List<String> gpus) {
        if (command.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Map<String, String> variables =
                Map.of(
                        "STOKER_NODE",
                        node,
                        "STOKER_JOB_ID",
                        Long.toString(key.jobId()),
                        "STOKER_RANK",
                        Integer.toString(key.rank()),
                        "STOKER_GPU_UUIDS",
                        String.join(",", gpus));
        CompletableFuture<Optional<String>> ended = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    Optional<SiteCommand.Failure> failed =
                            new SiteCommand(name, command, config.timeoutMillis()).run(variables);
                    failed.ifPresent(one -> LOG.error("job {}: {}", key.jobId(), one.withOutput()));
                    Optional<String> failure = failed.map(SiteCommand.Failure::reason);
                    hookEnded(name, failure.isPresent());
                    failure.ifPresent(drain);
                    ended.complete(failure);
                } catch (InterruptedException closed) {
                    Thread.currentThread().interrupt();
                }
            });
        } catch (RejectedExecutionException closed) {
            LOG.debug("the {} of {} is left to the next agent", name, key);
        }
        return ended;
    }

    /// Workers that fail together count once.
    private synchronized void hookEnded(String name, boolean failed) {
        if (failed) {
            failures.merge(name, passedAt > hookFailedAt ? 1 : 0, Integer::sum);
            hookFailedAt = uptime.millis();
        } else {
            failures.remove(name);
        }
    }

    /// {@return why the node test failed; empty when it passed} No health check runs meanwhile.
    public Optional<String> nodeTest(Map<String, String> variables, Consumer<String> output)
            throws InterruptedException {
        exclusive.lockInterruptibly();
        try {
            return new SiteCommand("node test", config.nodeTest(), config.nodeTestTimeoutMillis())
                    .runSupervised(variables, output)
                    .map(one -> one.withOutputIn("the agent's node-test.log"));
        } finally {
            exclusive.unlock();
        }
    }

    private void checkForever() {
        SiteCommand check = new SiteCommand("health check", config.check(), config.timeoutMillis());
        try {
            while (true) {
                exclusive.lockInterruptibly();
                try {
                    long startedAt = uptime.millis();
                    checked(startedAt, check.run(Map.of("STOKER_NODE", node)));
                } finally {
                    exclusive.unlock();
                }
                Thread.sleep(config.intervalMillis());
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void checked(long startedAt, Optional<SiteCommand.Failure> failure) {
        if (!failure.equals(lastFailure)) {
            failure.ifPresentOrElse(
                    one -> LOG.error("{}", one.withOutput()),
                    () -> LOG.info("the health check passes again"));
        }
        lastFailure = failure;
        passedAt = failure.isEmpty() ? startedAt : -1;
    }

    /// Kills the commands that still run.
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
