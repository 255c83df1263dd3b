package io.stoker.server.history;

import io.stoker.control.decide.StateMachine;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.command.Command;
import io.stoker.model.image.StateImage;
import io.stoker.server.TestWaits;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// A state with its history, driven as the live shell drives them.
final class Replica implements AutoCloseable {

    final History history;
    final ClusterState state;
    private final StateMachine machine;
    boolean leads = true;

    Replica(HistoryConfig config, StateImage snapshot, String cluster, int maxEntries) {
        state = StateRestorer.restore(snapshot);
        machine = new StateMachine(state);
        history = new History(config, state::lastAt, reader -> reader.accept(state), maxEntries);
        history.recorder().restored(state);
        history.start(cluster);
    }

    Replica(HistoryConfig config, StateImage snapshot) {
        this(config, snapshot, "one", Backlog.MAX_ENTRIES);
    }

    Replica(HistoryConfig config) {
        this(config, new ClusterState().image());
    }

    /// Applies the journal up to an index.
    Replica apply(List<Command> journal, long until) {
        Recorder recorder = history.recorder();
        while (state.appliedIndex() < until) {
            recorder.begin(state);
            machine.apply(state.appliedIndex() + 1, journal.get((int) state.appliedIndex()))
                    .events()
                    .forEach(event -> recorder.published(event, state));
            recorder.end(state);
        }
        recorder.turn(state, leads);
        return this;
    }

    /// Waits until the database has everything.
    Replica written() {
        until(() -> {
            CompletableFuture<Boolean> stored = history.stored(state.image());
            until(stored::isDone);
            return stored.join();
        });
        return this;
    }

    void until(BooleanSupplier condition) {
        TestWaits.await()
                .until(() -> {
                    if (condition.getAsBoolean()) {
                        return true;
                    }
                    history.recorder().turn(state, leads);
                    return false;
                });
    }

    UsageQuery.Report usage(UsageQuery.Group... by) {
        return history.reader()
                .usage(
                        new UsageQuery(
                                List.of(by),
                                0,
                                state.lastAt() + 3_600_000,
                                ZoneOffset.UTC,
                                Optional.empty(),
                                Optional.empty()));
    }

    @Override
    public void close() {
        history.close();
    }
}
