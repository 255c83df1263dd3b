package io.stoker.server.port;

import io.stoker.control.Outcome;
import io.stoker.control.service.GatewayReport;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.edge.Duplex;
import io.stoker.model.image.StateImage;
import io.stoker.server.result.store.ObjectStore;
import io.stoker.server.secret.VariableCipher;
import io.stoker.server.view.NotifyRules;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// What the faces (HTTP, metrics, dashboard) may do with a running controller: ask, and look. Safe
/// to call from any thread.
public interface Controller extends JobSignals {

    /// Wishes something.
    ///
    /// @param commandAt makes the command for the time (epoch milliseconds) at which it is accepted
    /// @return the answer, once the command is durable and applied, so that [#views] shows it;
    ///   fails with [OverloadedException] when too many requests wait
    CompletableFuture<Outcome> propose(LongFunction<Command> commandAt);

    /// {@return what [#propose] would answer now} The command is decided and not journalled.
    CompletableFuture<Outcome> dryRun(LongFunction<Command> commandAt);

    /// {@return what the present state has against the jobs of a command, short of a refusal}
    CompletableFuture<List<String>> warnings(Command command);

    /// {@return the job as the present state would store it}
    CompletableFuture<JobSpec> withDefaults(JobSpec job);

    ResourceVersions versions();

    ResourceLocks locks();

    /// {@return where notifications may go}
    NotifyRules notifyRules();

    /// {@return empty without the setting `admitCommand`}
    Optional<SiteAdmission> siteAdmission();

    /// {@return empty where the controller keeps no files}
    Optional<VariableCipher> cipher();

    /// {@return the cluster as it is shown to readers}
    Views views();

    /// {@return who the controllers are, and which of them leads}
    Members members();

    /// {@return who finds the leader}
    LeaderLookout lookout();

    /// {@return completes when [#views] shows everything that was acknowledged to anybody before
    /// this call; fails when this controller does not lead}
    CompletableFuture<Void> upToDate();

    /// {@return a copy of the whole state as it stands when the request is served: what forks are
    /// made from. Costs the size of the state}
    CompletableFuture<StateImage> image();

    /// {@return the wall clock, epoch milliseconds}
    long now();

    /// Plans at once instead of when something changes next.
    void planNow();

    /// Passes a gateway's report on to the brain, which ignores it unless it leads.
    void gatewayReported(GatewayReport report);

    /// Reads a piece of a worker's log from its node.
    ///
    /// @param epoch the attempt's epoch
    /// @param offset bytes from the start; negative counts from the end
    /// @param mostBytes most bytes wanted, at most 1 MiB
    CompletableFuture<LogPiece> readLog(
            int nodeId, long jobId, long epoch, int rank, long offset, int mostBytes);

    /// Reads lines of a worker's log from its node.
    CompletableFuture<WorkerLines> readLines(WorkerLines.Question question);

    /// Connects to a worker's agent. The caller closes the connection.
    CompletableFuture<Duplex> tunnel(TunnelRequest request);

    /// Refuses a caller who may not give this command.
    default void requireAllowed(Command command) {}

    /// Refuses a caller who may not open this tunnel.
    default void requireAccess(TunnelRequest request) {}

    /// {@return where results are kept beyond the nodes' disks; empty for a caller of the API}
    default Optional<ObjectStore> resultStore() {
        return Optional.empty();
    }

    /// {@return the journal in numbers}
    JournalStats journalStats();

    /// {@return how many decisions of its own plans the commit has refused since the start}
    long planRefusals();

    /// A piece of a log.
    ///
    /// @param known false when the node has no such log
    /// @param offset where the data begins
    /// @param size of the whole log now, in bytes
    /// @param deleted when and why the node deleted the log; empty if it has not
    record LogPiece(boolean known, long offset, long size, byte[] data, String deleted) {
        public LogPiece(boolean known, long offset, long size, byte[] data) {
            this(known, offset, size, data, "");
        }
    }

    /// The journal in numbers.
    ///
    /// @param appliedIndex newest applied entry
    /// @param sizeBytes bytes on disk
    /// @param appends entries appended since start
    /// @param commands commands appended since start
    record JournalStats(long appliedIndex, long sizeBytes, long appends, long commands) {}

    /// Too many requests wait already.
    final class OverloadedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public OverloadedException(String message) {
            super(message);
        }
    }
}
