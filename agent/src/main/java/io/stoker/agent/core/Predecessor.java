package io.stoker.agent.core;

import io.stoker.agent.core.AgentAction.Message;
import io.stoker.model.WorkerExit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/// What an agent knows from the one before it in the same data directory.
///
/// @param nextReport number of the next report
/// @param running workers that were found alive
/// @param unseen reports the controller has not acknowledged, by number
/// @param ends workers known to have ended
/// @param newestEpochs newest epoch seen of each job
/// @param cluster id of the cluster that it belonged to, empty for none
/// @param newestTerm of the newest leader that it obeyed there, 0 for none
/// @param leaseLeftMillis time until its workers must be gone if no controller is heard; empty when
///   that is not known
/// @param limits of those running workers that have any
/// @param witnesses this node's witnesses, and what it has granted as one
public record Predecessor(
        long nextReport,
        Map<WorkerKey, Found> running,
        Map<Long, Message> unseen,
        Map<WorkerKey, WorkerExit> ends,
        Map<Long, Long> newestEpochs,
        String cluster,
        long newestTerm,
        OptionalLong leaseLeftMillis,
        Map<WorkerKey, WorkerLimits> limits,
        WitnessState witnesses) {

    /// Nothing: a first start.
    public static final Predecessor NONE =
            new Predecessor(1, Map.of(), Map.of(), Map.of(), Map.of(), "", 0, OptionalLong.empty());

    public Predecessor {
        running = new LinkedHashMap<>(running);
        unseen = new LinkedHashMap<>(unseen);
        ends = new LinkedHashMap<>(ends);
        newestEpochs = new LinkedHashMap<>(newestEpochs);
        limits = new LinkedHashMap<>(limits);
    }

    /// A predecessor without witnesses and limits.
    public Predecessor(
            long nextReport,
            Map<WorkerKey, Found> running,
            Map<Long, Message> unseen,
            Map<WorkerKey, WorkerExit> ends,
            Map<Long, Long> newestEpochs,
            String cluster,
            long newestTerm,
            OptionalLong leaseLeftMillis) {
        this(
                nextReport,
                running,
                unseen,
                ends,
                newestEpochs,
                cluster,
                newestTerm,
                leaseLeftMillis,
                Map.of(),
                WitnessState.fresh(""));
    }

    /// A worker that was found alive.
    ///
    /// @param pid its process
    /// @param checkpointSignal signal that asks it to save, empty for none
    /// @param failureMillis mean time between failures of its gang, 0 when it is not known
    public record Found(long pid, String checkpointSignal, long failureMillis) {}
}
