package io.stoker.server.agents;

import io.stoker.control.replica.AgentProtocol;
import io.stoker.control.replica.Lineage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.worker.RunningWorker;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.proto.FileClaim;
import io.stoker.protocol.proto.FileVerdict;
import io.stoker.protocol.proto.Register;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks and decodes an agent's registration.
final class Registrations {

    private static final Logger LOG = LoggerFactory.getLogger(Registrations.class);

    /// Beyond it, times in merged logs and ends that workers are told of mislead.
    private static final long MOST_SKEW_MILLIS = 300_000;

    private Registrations() {}

    static AgentProtocol.Hello decode(NodeSpec spec, Register message, AgentsEndpoint endpoint) {
        List<RunningWorker> running =
                message.getRunningList().stream().map(WordsCodec::decode).toList();
        // An outdated agent is only kept for its workers, and may not understand a stop of strays.
        List<RunningWorker> live =
                new ArrayList<>(OutdatedAgents.is(message) ? List.of() : running);
        live.removeAll(
                message.getEndedList().stream()
                        .map(WordsCodec::decode)
                        .collect(Collectors.toSet()));
        return new AgentProtocol.Hello(
                spec,
                message.getIncarnation(),
                message.getNumber(),
                running,
                live,
                files(message, endpoint));
    }

    private static Lineage.Claim files(Register message, AgentsEndpoint endpoint) {
        FileClaim claim = message.getFiles();
        return new Lineage.Claim(
                !claim.getCluster().isEmpty() && !claim.getCluster().equals(endpoint.cluster()),
                Lineage.parse(claim.getLineage()),
                Lineage.parse(claim.getOutputsLineage()),
                claim.getHighestJobId(),
                // An agent of 0.5.0 cannot be asked.
                claim.hasRuns() || !claim.getListsRuns()
                        ? Optional.of(new TreeMap<>(claim.getRuns().getEpochsMap()))
                        : Optional.empty());
    }

    static FileVerdict.Builder encode(Lineage.Verdict verdict) {
        return FileVerdict.newBuilder()
                .setFirstJobId(verdict.fork().jobId())
                .setFirstEpoch(verdict.fork().epoch())
                .setLineage(verdict.lineage())
                .setNewTimeline(verdict.newTimeline())
                .setNextJobId(verdict.nextJobId())
                .setDiverged(verdict.diverged());
    }

    /// A node that has workers is let in with any clock: leases do not depend on it, and it may be
    /// that of a new leader which is wrong.
    static void requireClock(String node, Register message, long now) throws UntrustedException {
        long aheadMillis = message.getClockMillis() - now;
        if (message.getClockMillis() == 0 || Math.abs(aheadMillis) <= MOST_SKEW_MILLIS) {
            return;
        }
        String why =
                "clock of node %s: expected at most %d s from the controller's, found %d s %s; set both by NTP"
                        .formatted(
                                node,
                                MOST_SKEW_MILLIS / 1_000,
                                Math.abs(aheadMillis) / 1_000,
                                aheadMillis > 0 ? "ahead" : "behind");
        if (message.getRunningCount() == 0) {
            throw new UntrustedException(Refusal.CLOCK_SKEW, why);
        }
        LOG.warn(why);
    }
}
