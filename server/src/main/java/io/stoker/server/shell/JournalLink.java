package io.stoker.server.shell;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import io.stoker.model.command.Command;
import io.stoker.model.image.StateImage;
import io.stoker.raft.AgreedClock;
import io.stoker.raft.JournalReplay;
import io.stoker.raft.Membership;
import io.stoker.raft.RatisJournal;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalListener;
import io.stoker.server.port.JournalPort;
import io.stoker.server.port.Members;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The Raft journal on one side, the shell on the other.
public final class JournalLink implements JournalPort {

    private final RatisJournal journal;
    private final Members members;

    private JournalLink(
            RatisJournal journal, AgreedClock clock, Consumer<UntrustedException> refusals) {
        this.journal = journal;
        this.members = new JournalMembers(journal.membership(), clock, refusals);
    }

    /// Opens the journal for a shell, replays it, and attaches it.
    ///
    /// @param clock the shell's; it is told of the other members' clocks
    /// @param refusals hears of controllers that are not let in for their clock
    /// @throws JournalException when it cannot be opened; the message says what to do
    public static JournalLink open(
            JournalConfig config,
            LiveShell shell,
            AgreedClock clock,
            Consumer<UntrustedException> refusals)
            throws JournalException {
        shell.recoverWith(index -> stateBefore(config, index));
        var link = new JournalLink(RatisJournal.open(config, new Listener(shell)), clock, refusals);
        link.journal.compareClocks(clock);
        shell.attach(link);
        shell.history()
                .ifPresent(
                        history -> history.start(link.membership().status().cluster().toString()));
        link.journal.offerLevelIfAlone();
        return link;
    }

    static Optional<StateImage> stateBefore(JournalConfig config, long index) {
        try {
            return Optional.of(JournalReplay.before(config.directory(), index));
        } catch (JournalException unreadable) {
            throw new IllegalStateException(unreadable.getMessage(), unreadable);
        }
    }

    @Override
    public CompletableFuture<?> append(List<Command> commands, long[] requestIds) {
        return journal.append(commands, requestIds);
    }

    @Override
    public CompletableFuture<Void> confirmLead() {
        return journal.confirmLeading();
    }

    @Override
    public Members members() {
        return members;
    }

    @Override
    public long sizeBytes() {
        return journal.sizeBytes();
    }

    public void register(PrometheusRegistry registry) {
        GaugeWithCallback.builder()
                .name("stoker_journal_sync_seconds")
                .unit(Unit.SECONDS)
                .help(
                        "Longest wait of a journal entry for this controller's disk in the last minute, finished or not; accurate to 0.2 s")
                .callback(gauge -> gauge.call(journal.syncMillis() / 1_000.0))
                .register(registry);
        GaugeWithCallback.builder()
                .name("stoker_journal_damaged_files")
                .help(
                        "Files of this controller's journal that were found damaged, until their folder is deleted")
                .callback(gauge -> gauge.call(journal.scrubber().damagedFiles()))
                .register(registry);
    }

    /// Notes the state that a controller stops with, for `stoker replay` to compare with.
    public void note(StateImage image) throws IOException {
        journal.note(image);
    }

    /// {@return who belongs to the journal, who leads, and how that is changed}
    public Membership membership() {
        return journal.membership();
    }

    /// Takes a snapshot now; completes when that is done.
    public CompletableFuture<Void> snapshot() {
        return journal.snapshot();
    }

    @Override
    public void close() {
        journal.close();
    }

    /// See [RatisJournal#close(Supplier)].
    public void close(Supplier<Optional<StateImage>> last) {
        journal.close(last);
    }

    /// Every call becomes a message in the shell's inbox, which keeps the order.
    private record Listener(LiveShell shell) implements JournalListener {
        @Override
        public void restored(StateImage image) {
            shell.restored(image);
        }

        @Override
        public CompletableFuture<Void> committed(
                long firstIndex, List<Command> commands, long[] requestIds) {
            return shell.committed(firstIndex, commands, requestIds);
        }

        @Override
        public CompletableFuture<StateImage> image() {
            return shell.imageForSnapshot();
        }

        @Override
        public boolean needsReplay(StateImage image) {
            return shell.history().filter(history -> history.lacks(image)).isPresent();
        }

        @Override
        public void leading(boolean leading, long term) {
            shell.leading(leading, term);
        }

        @Override
        public void understood(int level) {
            shell.propose(at -> new Command.RaiseFeatureLevel(at, level));
        }

        @Override
        public void failed(JournalException why) {
            shell.journalFailed(why);
        }
    }
}
