package io.stoker.server.history;

import io.stoker.control.account.Booking;
import io.stoker.control.account.MeasuredBooking;
import io.stoker.control.decide.UseDecisions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Ledger;
import io.stoker.model.cost.Prices;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.server.pace.ServedRequest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A controller's history. Recording begins at once; the database is opened by [#start].
public final class History implements AutoCloseable {

    private static final int MAX_READERS = 4;
    private static final long TIMEOUT_MILLIS = 20_000;
    private static final long FLUSH_MILLIS = 5_000;

    private final HistoryConfig config;
    private final Database database;
    private final Backlog backlog;
    private final Recorder recorder;
    private final LongSupplier clock;
    private final Consumer<Consumer<ClusterState>> onBrain;
    private final Semaphore readers = new Semaphore(MAX_READERS);
    private final java.util.Queue<Idle> idle = new java.util.concurrent.ConcurrentLinkedQueue<>();
    private volatile @Nullable HistoryWriter writer;
    private volatile List<Thread> threads = List.of();

    /// @param generation of the file when it was connected
    private record Idle(Connection connection, int generation) {}

    /// @param onBrain runs a read of the state on the brain's thread, between commands
    public History(
            HistoryConfig config, LongSupplier clock, Consumer<Consumer<ClusterState>> onBrain) {
        this(config, clock, onBrain, Backlog.MAX_ENTRIES);
    }

    History(
            HistoryConfig config,
            LongSupplier clock,
            Consumer<Consumer<ClusterState>> onBrain,
            int maxEntries) {
        this.config = config;
        this.database = new Database(config);
        this.backlog = new Backlog(maxEntries, Runtime.getRuntime().maxMemory());
        this.recorder = new Recorder(backlog);
        this.clock = clock;
        this.onBrain = onBrain;
    }

    /// Statements on one connection.
    @FunctionalInterface
    interface Work<T> {
        T on(Connection connection) throws SQLException;
    }

    /// Starts to write, in the background.
    ///
    /// @param cluster the id that the database keeps, so that no other cluster writes to it
    public void start(String cluster) {
        HistoryWriter started =
                new HistoryWriter(
                        config, database, backlog, recorder, clock, cluster, this::closeIdle);
        writer = started;
        Thread.Builder builder = Thread.ofPlatform().daemon(true);
        Thread writing = builder.name("stoker-history").start(started);
        threads =
                config.shared()
                        ? List.of(writing)
                        : List.of(
                                builder.name("stoker-history-check")
                                        .start(new BackgroundCheck(database, started)),
                                writing);
    }

    /// Says where a history with gaps finds a better one. Call it after [#start].
    public void copyFrom(HistoryCopy.Source source) {
        Objects.requireNonNull(writer).copyFrom(source);
    }

    public Recorder recorder() {
        return recorder;
    }

    public HistoryReader reader() {
        return new HistoryReader(this, List.of(), UnaryOperator.identity());
    }

    /// {@return whether the database is open, shows no damage, and the last write succeeded}
    public boolean up() {
        HistoryWriter now = writer;
        return now != null && now.opened() && mayWrite() && !database.file().suspect();
    }

    /// {@return why writing fails; empty while it works}
    String failure() {
        HistoryWriter now = writer;
        return now == null ? "" : now.failure();
    }

    int generation() {
        return database.file().generation();
    }

    private boolean mayWrite() {
        HistoryWriter now = writer;
        return now != null && failure().isEmpty();
    }

    /// {@return completes when the database has this state's commands, or after a short timeout} A
    /// snapshot waits for it, because a restart replays only the commands after the snapshot.
    public CompletableFuture<Boolean> stored(StateImage image) {
        return stored(new Tables.Position(image.appliedIndex(), image.lastAt()));
    }

    /// {@return whether the database has this state's commands} It does not wait for one that
    /// fails.
    public boolean awaitStored(StateImage image) {
        return mayWrite() && stored(image).join();
    }

    /// {@return whether the database may lack commands of this state}
    public boolean lacks(StateImage image) {
        return backlog.after() < image.appliedIndex();
    }

    private CompletableFuture<Boolean> stored(Tables.Position position) {
        return backlog.submit(position, _ -> true)
                .exceptionally(_ -> false)
                .completeOnTimeout(false, FLUSH_MILLIS, TimeUnit.MILLISECONDS);
    }

    /// Waits a short time for everything that is applied so far to be written.
    void flush() {
        stored(backlog.last()).join();
    }

    /// Waits for ended jobs that may have left the state before they were written.
    void awaitJobs() {
        if (mayWrite() && backlog.hasForgottenJobs()) {
            flush();
        }
    }

    /// The writer only begins the transaction, so a slow report delays no write.
    UsageQuery.Report usage(
            UsageQuery query, List<String> queues, Map<Integer, List<WorkerTotal>> totals) {
        return read(connection -> {
            if (config.shared()) {
                new Sql("set transaction isolation level repeatable read").run(connection);
            }
            Work<UsageQuery.Report> report =
                    atOneMoment(state -> {
                        Work<UsageQuery.Report> later = report(state, query, queues, totals);
                        return _ -> begun(connection, later);
                    });
            database.limitRead(connection);
            return report.on(connection);
        });
    }

    /// Fixes what a reader's transaction sees. A failure is the reader's, not the writer's.
    private static <T> Work<T> begun(Connection connection, Work<T> work) {
        try {
            Tables.progress(connection);
            return work;
        } catch (SQLException failed) {
            return _ -> {
                throw failed;
            };
        }
    }

    private Work<UsageQuery.Report> report(
            ClusterState state,
            UsageQuery query,
            List<String> queues,
            Map<Integer, List<WorkerTotal>> totals) {
        long now = Math.max(clock.getAsLong(), state.lastAt());
        List<Booking> running = Ledger.openBookings(state, now);
        Prices prices = state.prices();
        var measured = new ArrayList<MeasuredBooking>();
        for (var node : state.nodes()) {
            UseDecisions.unbooked(state, node.id(), totals.getOrDefault(node.id(), List.of()))
                    .forEach((worker, added) -> measured.add(worker.booking(node, added, now)));
        }
        return connection -> {
            UsageSums open = new UsageSums();
            open.addAll(running, prices);
            measured.forEach(open::add);
            return query.run(
                    connection, open, Span.DAY.floor(now - config.retentionMillis()), queues);
        };
    }

    /// {@return the clause that sorts text as the state's jobs are sorted, whatever the locale}
    String byteOrder() {
        return config.shared() ? "collate \"C\"" : "";
    }

    HistoryDump dump() {
        return atOneMoment(state -> {
            StateImage image = state.image();
            return _ -> new HistoryDump(image, database);
        });
    }

    /// Reads the state, and then the database when it has the same commands.
    private <T> T atOneMoment(Function<ClusterState, Work<T>> reading) {
        requireOpen();
        CompletableFuture<CompletableFuture<T>> queued = new CompletableFuture<>();
        onBrain.accept(state ->
                queued.complete(backlog.submit(Recorder.position(state), reading.apply(state))));
        return await(queued.thenCompose(Function.identity()));
    }

    <T> T read(Work<T> work) {
        requireOpen();
        ServedRequest.beforeWait();
        awaitTurn();
        long began = System.nanoTime();
        try {
            int generation = generation();
            Connection kept = takeIdle(generation);
            try {
                return read(kept == null ? database.connect() : kept, generation, work);
            } catch (SQLException failed) {
                if (kept == null || System.nanoTime() - began > TimeUnit.SECONDS.toNanos(1)) {
                    throw failed;
                }
                // The server may have restarted since that connection was used.
                return read(database.connect(), generation, work);
            }
        } catch (SQLException failed) {
            throw new HistoryUnavailableException(database.explain(failed));
        } finally {
            readers.release();
        }
    }

    private @Nullable Connection takeIdle(int generation) {
        for (Idle one = idle.poll(); one != null; one = idle.poll()) {
            if (one.generation() == generation) {
                return one.connection();
            }
            Database.close(one.connection());
        }
        return null;
    }

    private <T> T read(Connection connection, int generation, Work<T> work) throws SQLException {
        try {
            database.limitRead(connection);
            T result = work.on(connection);
            connection.rollback();
            idle.add(new Idle(connection, generation));
            return result;
        } catch (SQLException | RuntimeException failed) {
            Database.close(connection);
            throw failed;
        }
    }

    private void awaitTurn() {
        try {
            if (!readers.tryAcquire(FLUSH_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new HistoryUnavailableException(
                        "%d other reads have not ended; try again".formatted(MAX_READERS));
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new HistoryUnavailableException("the request was interrupted");
        }
    }

    private void requireOpen() {
        HistoryWriter now = writer;
        if (now == null) {
            throw new HistoryUnavailableException("the controller is starting");
        }
        await(now.tried());
        if (!now.opened()) {
            closeIdle();
            throw new HistoryUnavailableException(now.failure());
        }
    }

    private static <T> T await(CompletableFuture<T> result) {
        try {
            return result.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException known
                    ? known
                    : new IllegalStateException(failed);
        } catch (TimeoutException slow) {
            throw new HistoryUnavailableException(
                    "no answer within %d s".formatted(TIMEOUT_MILLIS / 1_000));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new HistoryUnavailableException("the request was interrupted");
        }
    }

    Backlog backlog() {
        return backlog;
    }

    Map<Integer, String> removedNodes() {
        HistoryWriter now = writer;
        return now == null ? Map.of() : now.removedNodes();
    }

    /// {@return whether a job has ended and holds nothing}
    static boolean isOver(JobImage job) {
        return job.state().terminal()
                && job.attempts().stream()
                        .flatMap(attempt -> attempt.workers().stream())
                        .noneMatch(WorkerImage::holding);
    }

    private void closeIdle() {
        for (Idle one = idle.poll(); one != null; one = idle.poll()) {
            Database.close(one.connection());
        }
    }

    /// Writes what is left, if that takes a few seconds at most. The next start replays the rest.
    @Override
    public void close() {
        if (mayWrite() && (recorder.leads() || !config.shared())) {
            flush();
        }
        stop();
    }

    /// Stops without writing what is left.
    void stop() {
        for (Thread thread : threads) {
            thread.interrupt();
            try {
                thread.join(FLUSH_MILLIS);
            } catch (InterruptedException hurried) {
                Thread.currentThread().interrupt();
            }
        }
        closeIdle();
    }
}
