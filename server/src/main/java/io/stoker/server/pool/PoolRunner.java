package io.stoker.server.pool;

import io.stoker.model.command.PoolCommand;
import io.stoker.model.image.NodeImage;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.text.HostList;
import io.stoker.server.port.Controller;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the commands that the pools' state lists as pending, while this controller leads, and
/// journals their results. A call whose result was not journalled is repeated by the next leader.
public final class PoolRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PoolRunner.class);
    private static final long POLL_MILLIS = 250;
    private static final long MIN_SAVE_MILLIS = 60_000;
    private static final int MAX_RUNNING = 32;

    private final Controller controller;
    private final BooleanSupplier leads;
    private final Map<Pool.Call, Thread> running = new HashMap<>();
    private final SavedLogs logs;
    private final Thread thread;

    private PoolRunner(Controller controller, BooleanSupplier leads, SavedLogs logs) {
        this.logs = logs;
        this.controller = controller;
        this.leads = leads;
        this.thread = Thread.ofVirtual().name("stoker-pools").unstarted(this::poll);
    }

    public static PoolRunner start(Controller controller, BooleanSupplier leads, SavedLogs logs) {
        var runner = new PoolRunner(controller, leads, logs);
        runner.thread.start();
        return runner;
    }

    private void poll() {
        try {
            while (true) {
                Thread.sleep(POLL_MILLIS);
                // Before the views are read: a thread ends only after they show its result.
                running.values().removeIf(one -> !one.isAlive());
                logs.expire();
                if (leads.getAsBoolean()) {
                    controller.views().pools().forEach(this::startCalls);
                }
            }
        } catch (InterruptedException closed) {
            running.values().forEach(Thread::interrupt);
        }
    }

    private void startCalls(Pool pool) {
        for (Pool.Call call : pool.pendingCalls()) {
            if (running.size() < MAX_RUNNING) {
                running.computeIfAbsent(
                        call, _ -> Thread.startVirtualThread(() -> run(pool.spec(), call)));
            }
        }
    }

    /// The boot timeout also covers the suspend command and the node's shutdown.
    private void saveLogs(PoolSpec pool, Pool.Call call) throws InterruptedException {
        List<Integer> nodeIds =
                call.nodes().stream()
                        .flatMap(name -> controller.views().nodeByName(name).stream())
                        .map(NodeImage::id)
                        .toList();
        long millis = Math.max(MIN_SAVE_MILLIS, pool.times().bootTimeoutMillis() / 2);
        try {
            logs.save(nodeIds).get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            LOG.warn(
                    "pool {}: not all logs of {} were saved: {}",
                    pool.name(),
                    HostList.of(call.nodes()),
                    "" + failed);
        }
    }

    private void run(PoolSpec pool, Pool.Call call) {
        try {
            if (!call.resume()) {
                saveLogs(pool, call);
            }
            // A deposed leader must not stop a node that its successor uses.
            controller.upToDate().get();
            if (controller.views().pools().stream()
                    .noneMatch(one -> one.pendingCalls().contains(call))) {
                return;
            }
            LOG.info("pool {}: {} {}", pool.name(), call.action(), HostList.of(call.nodes()));
            PoolProgram.Result result = PoolProgram.run(pool, call, System.getenv());
            if (!result.error().isEmpty()) {
                LOG.warn("pool {}: the {} command {}", pool.name(), call.action(), result.error());
            }
            controller
                    .propose(at ->
                            new PoolCommand.ReportPoolCall(
                                    at, call, result.error(), result.output()))
                    .get();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException lost) {
            LOG.info(
                    "pool {}: the {} command will be repeated: {}",
                    pool.name(),
                    call.action(),
                    lost.getMessage());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
