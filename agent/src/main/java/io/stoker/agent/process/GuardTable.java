package io.stoker.agent.process;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.core.WorkerLimits;
import io.stoker.agent.os.Descriptor;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The deadlines that the [LeaseGuard] enforces, in a file that exists only in memory:
///
///     AGENT STORED_END END ACTIVE_UNTIL ORDERS ROWS SERIAL
///     WORKER MARK SHIM EXTRA TERM_AT KILL_AT ORDER      for each worker that is a process
///     AGENT STORED_END END ACTIVE_UNTIL ORDERS ROWS SERIAL
///
/// Times are hundredths of a second since boot. The repeated header reveals a write in progress.
/// Safe for use by several threads; the lock is never held during I/O that can block.
public final class GuardTable implements AutoCloseable {
    static final String NAME = "stoker-lease";

    /// Agents of all releases add this to `STORED_END` to get the end of the lease.
    static final long STORED_EARLY_MILLIS = 700;

    /// The guard needs this long to find and kill the processes.
    private static final long EARLY_MILLIS = 200;

    /// Covers the rounding between the agent's clock and the guard's.
    private static final long ROUNDING_MILLIS = 40;

    /// An agent that has not published for this long leaves time limits to the guard.
    private static final long ACTIVE_MILLIS = 3_000;

    private static final class Row {
        Optional<String> spareName = Optional.empty();
        String shim = "none";
        WorkerLimits limits = WorkerLimits.NONE;
        Optional<Stage> order = Optional.empty();
        boolean expired;
    }

    private final Path workers;

    @GuardedBy("this")
    private final Map<WorkerKey, Row> rows = new LinkedHashMap<>();

    @GuardedBy("this")
    private Optional<Descriptor> file = Optional.empty();

    @GuardedBy("this")
    private Optional<String> body = Optional.empty();

    @GuardedBy("this")
    private String agent = "";

    @GuardedBy("this")
    private long uptimeOffsetMillis;

    @GuardedBy("this")
    private long leaseEndsAt;

    @GuardedBy("this")
    private boolean limitsApply;

    @GuardedBy("this")
    private long serial;

    /// @param workers the directory that holds the workers' directories
    public GuardTable(Path workers) {
        this.workers = workers;
    }

    /// {@return a path to the table} Before this call, nothing is published or expires.
    Path open() throws IOException {
        String self = name(ProcessHandle.current().pid());
        Descriptor memory = Descriptor.inMemory(NAME);
        syncClock();
        synchronized (this) {
            agent = self;
            file = Optional.of(memory);
            write(true);
        }
        return memory.path();
    }

    /// Uptime goes on while a machine is suspended, and the agent's clock does not.
    void syncClock() throws IOException {
        long before;
        long uptime;
        do {
            before = LeaseGuard.now();
            uptime = ProcessStat.uptimeMillis();
        } while (LeaseGuard.now() - before > ROUNDING_MILLIS / 4);
        synchronized (this) {
            if (Math.abs(uptime - before - uptimeOffsetMillis) > ROUNDING_MILLIS / 2) {
                uptimeOffsetMillis = uptime - before;
                body = Optional.empty();
            }
        }
    }

    private static String name(long pid) {
        return ProcessStat.of(pid).map(one -> pid + "." + one.startTicks()).orElse("none");
    }

    public synchronized void add(WorkerKey key) {
        rows.put(key, new Row());
        body = Optional.empty();
    }

    /// Records a worker's shim. This reads files, so the agent's loop must not call it.
    public void started(WorkerKey key, long pid) {
        String shim = name(pid);
        Optional<String> spareName = WorkerDirectory.of(workers, key).spareName();
        change(
                key,
                row -> {
                    row.shim = shim;
                    row.spareName = spareName;
                });
    }

    public void limit(WorkerKey key, WorkerLimits limits) {
        change(key, row -> row.limits = limits);
    }

    /// Has the guard send a TERM or KILL that the agent is blocked from sending.
    public void order(WorkerKey key, Stage stage) {
        change(key, row -> row.order = Optional.of(stage));
    }

    public synchronized void remove(WorkerKey key) {
        if (rows.remove(key) != null) {
            body = Optional.empty();
        }
    }

    private synchronized void change(WorkerKey key, Consumer<Row> change) {
        if (rows.get(key) instanceof Row row) {
            change.accept(row);
            body = Optional.empty();
        }
    }

    /// Shows the guard all changes, and a new end of the lease.
    ///
    /// @param withLimits whether the leader honours [WorkerLimits]
    /// @return the workers that the guard may have killed under the previous lease, each only once
    public synchronized List<WorkerKey> publish(long endsAt, boolean withLimits) {
        long previous = leaseEndsAt;
        leaseEndsAt = endsAt;
        if (limitsApply != withLimits) {
            limitsApply = withLimits;
            body = Optional.empty();
        }
        write(true);
        // The guard reads its clock before the table, so this one is read after the write.
        return takeExpired(previous);
    }

    /// {@return the workers that the guard may have killed by now, each only once}
    public synchronized List<WorkerKey> takeExpired() {
        return takeExpired(leaseEndsAt);
    }

    @GuardedBy("this")
    private List<WorkerKey> takeExpired(long endsAt) {
        long now = LeaseGuard.now() + EARLY_MILLIS + ROUNDING_MILLIS;
        List<WorkerKey> expired = new ArrayList<>();
        if (file.isPresent() && now >= endsAt) {
            rows.forEach((key, row) -> {
                if (!row.expired && now - endsAt >= limits(row).extraMillis()) {
                    row.expired = true;
                    expired.add(key);
                }
            });
        }
        return expired;
    }

    /// {@return when workers without `lostAfter` must be gone}
    public synchronized long leaseEndsAt() {
        return leaseEndsAt;
    }

    /// {@return when one worker must be gone}
    public synchronized long endsAt(WorkerKey key) {
        return leaseEndsAt != Long.MAX_VALUE && rows.get(key) instanceof Row row && !row.expired
                ? leaseEndsAt + limits(row).extraMillis()
                : leaseEndsAt;
    }

    synchronized String agent() {
        return agent;
    }

    /// {@return the first two words of the header}
    synchronized String stored() {
        return agent + " " + onUptime(leaseEndsAt - STORED_EARLY_MILLIS);
    }

    @GuardedBy("this")
    private WorkerLimits limits(Row row) {
        return limitsApply ? row.limits : WorkerLimits.NONE;
    }

    @GuardedBy("this")
    private long onUptime(long at) {
        return at / 10 + uptimeOffsetMillis / 10;
    }

    @GuardedBy("this")
    private void write(boolean active) {
        if (file.isEmpty()) {
            return;
        }
        String header =
                "%s %s %s %s %s %s\n"
                        .formatted(
                                stored(),
                                onUptime(leaseEndsAt - EARLY_MILLIS),
                                active ? onUptime(LeaseGuard.now() + ACTIVE_MILLIS) : 0,
                                rows.values().stream().filter(row -> row.order.isPresent()).count(),
                                rows.size(),
                                ++serial);
        if (body.isEmpty()) {
            body = Optional.of(formatRows());
        }
        file.get().overwrite((header + body.get() + header).getBytes(StandardCharsets.UTF_8));
    }

    @GuardedBy("this")
    private String formatRows() {
        var text = new StringBuilder();
        rows.forEach((key, row) -> {
            WorkerLimits limits = limits(row);
            long termAt = onUptime(limits.stopAt());
            text.append(
                    "%s %s %s %s %s %s %s\n"
                            .formatted(
                                    key.directoryName(),
                                    row.spareName.orElse(key.directoryName()),
                                    row.shim,
                                    limits.extraMillis() / 10,
                                    termAt,
                                    termAt + limits.graceMillis() / 10,
                                    row.order.map(Stage::name).orElse("-")));
        });
        return text.toString();
    }

    /// Leaves everything to the guard, which keeps the file.
    @Override
    public synchronized void close() {
        write(false);
        file.ifPresent(Descriptor::close);
        file = Optional.empty();
    }
}
