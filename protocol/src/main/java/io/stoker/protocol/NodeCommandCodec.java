package io.stoker.protocol;

import io.stoker.model.command.Command;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.reason.LegacyCodes;
import io.stoker.model.worker.RunningWorker;
import io.stoker.protocol.proto.CommandRecord;
import java.util.ArrayList;
import java.util.List;

/// The commands about nodes, and the reports of their workers, for [CommandCodec].
final class NodeCommandCodec {
    private NodeCommandCodec() {}

    static void encode(Command.NodeCommand command, CommandRecord.Builder record) {
        switch (command) {
            case Command.SetTopology c ->
                    record.setSetTopology(TopologyCodec.encode(c.locations()).setBy(c.by()));
            case Command.RegisterNode c -> register(c, record);
            case Command.SuspectNode c ->
                    record.setSuspectNode(
                            CommandRecord.SuspectNode.newBuilder().setNodeId(c.nodeId()));
            case Command.ClearSuspicion c ->
                    record.setClearSuspicion(
                            CommandRecord.ClearSuspicion.newBuilder().setNodeId(c.nodeId()));
            case Command.LoseNode c ->
                    record.setLoseNode(
                            CommandRecord.LoseNode.newBuilder()
                                    .setNodeId(c.nodeId())
                                    .setReason(c.reason())
                                    .setSeen(c.seen()));
            case Command.DrainNode c ->
                    record.setDrainNode(
                            CommandRecord.DrainNode.newBuilder()
                                    .setNodeId(c.nodeId())
                                    .setBy(c.by())
                                    .setReason(c.reason())
                                    .setSource(
                                            ReasonCodes.encode(
                                                    c.source(),
                                                    LegacyCodes.drain(c.by(), c.reason()))));
            case Command.UndrainNode c ->
                    record.setUndrainNode(
                            CommandRecord.UndrainNode.newBuilder()
                                    .setNodeId(c.nodeId())
                                    .setBy(c.by()));
            case Command.RemoveNode c ->
                    record.setRemoveNode(
                            CommandRecord.RemoveNode.newBuilder()
                                    .setNodeId(c.nodeId())
                                    .setBy(c.by()));
            case Command.ReportFault c ->
                    record.setReportFault(
                            CommandRecord.ReportFault.newBuilder()
                                    .setNodeId(c.nodeId())
                                    .setFault(RecordCodec.encode(c.fault())));
            case Command.ClearFault c ->
                    record.setClearFault(
                            CommandRecord.ClearFault.newBuilder()
                                    .setFaultId(c.faultId())
                                    .setBy(c.by()));
            case Command.ReportForeignUse c -> record.setReportForeignUse(LeaseCodec.encode(c));
            case Command.SetWitnesses c -> record.setSetWitnesses(LeaseCodec.encode(c));
            case Command.AnnounceStop c -> record.setAnnounceStop(LeaseCodec.encode(c));
            case Command.AvoidNode c -> record.setAvoidNode(encode(c));
            case Command.LoseWorkers c -> record.setLoseWorkers(LeaseCodec.encode(c));
        }
    }

    private static void register(Command.RegisterNode c, CommandRecord.Builder record) {
        var body =
                CommandRecord.RegisterNode.newBuilder()
                        .setNode(WordsCodec.encode(c.spec()))
                        .setIncarnation(c.incarnation())
                        .setNumber(c.number());
        for (RunningWorker worker : c.running()) {
            body.addRunning(WordsCodec.encode(worker));
        }
        record.setRegisterNode(body);
    }

    static Command decode(CommandRecord record) throws MalformedException {
        long at = record.getAt();
        return switch (record.getCommandCase()) {
            case REPORT_WORKER_STARTED -> {
                var body = record.getReportWorkerStarted();
                yield new Command.ReportWorkerStarted(
                        at, body.getJobId(), body.getEpoch(), body.getRank());
            }
            case REPORT_WORKER_EXITED -> {
                var body = record.getReportWorkerExited();
                WordsCodec.require(body.hasExit(), "exit");
                yield new Command.ReportWorkerExited(
                        at,
                        body.getJobId(),
                        body.getEpoch(),
                        body.getRank(),
                        RecordCodec.decode(body.getExit()),
                        body.getAgoMillis(),
                        body.getSteppedAt(),
                        body.getWroteFiles());
            }
            case REGISTER_NODE -> registerNode(at, record.getRegisterNode());
            case SUSPECT_NODE -> new Command.SuspectNode(at, record.getSuspectNode().getNodeId());
            case CLEAR_SUSPICION ->
                    new Command.ClearSuspicion(at, record.getClearSuspicion().getNodeId());
            case LOSE_NODE ->
                    new Command.LoseNode(
                            at,
                            record.getLoseNode().getNodeId(),
                            record.getLoseNode().getReason(),
                            record.getLoseNode().getSeen());
            case AVOID_NODE -> avoidNode(at, record.getAvoidNode());
            case DRAIN_NODE -> drainNode(at, record.getDrainNode());
            case UNDRAIN_NODE ->
                    new Command.UndrainNode(
                            at,
                            record.getUndrainNode().getNodeId(),
                            record.getUndrainNode().getBy());
            case REMOVE_NODE ->
                    new Command.RemoveNode(
                            at, record.getRemoveNode().getNodeId(), record.getRemoveNode().getBy());
            case REPORT_FAULT -> {
                var body = record.getReportFault();
                WordsCodec.require(body.hasFault(), "fault");
                yield new Command.ReportFault(
                        at, body.getNodeId(), RecordCodec.decode(body.getFault()));
            }
            case CLEAR_FAULT ->
                    new Command.ClearFault(
                            at,
                            record.getClearFault().getFaultId(),
                            record.getClearFault().getBy());
            default -> throw WordsCodec.unknown("command", record.getCommandCase());
        };
    }

    private static CommandRecord.AvoidNode.Builder encode(Command.AvoidNode c) {
        return CommandRecord.AvoidNode.newBuilder()
                .setNodeId(c.nodeId())
                .addAllJobIds(c.jobIds())
                .setFailures(c.failures())
                .setUntilAt(c.untilAt());
    }

    private static Command avoidNode(long at, CommandRecord.AvoidNode body) {
        return new Command.AvoidNode(
                at, body.getNodeId(), body.getJobIdsList(), body.getFailures(), body.getUntilAt());
    }

    private static Command drainNode(long at, CommandRecord.DrainNode body) {

        return new Command.DrainNode(
                at,
                body.getNodeId(),
                body.getBy(),
                body.getReason(),
                ReasonCodes.decode(
                        body.getSource(), LegacyCodes.drain(body.getBy(), body.getReason())));
    }

    private static Command registerNode(long at, CommandRecord.RegisterNode body)
            throws MalformedException {
        NodeSpec spec = WordsCodec.decode(body.getNode());
        List<RunningWorker> running = new ArrayList<>(body.getRunningCount());
        for (io.stoker.protocol.proto.RunningWorker worker : body.getRunningList()) {
            running.add(WordsCodec.decode(worker));
        }
        return new Command.RegisterNode(at, spec, body.getIncarnation(), running, body.getNumber());
    }
}
