package io.stoker.agent;

import io.stoker.agent.container.ImagePulls;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.logs.LogKeeper;
import io.stoker.agent.logs.LogLineReads;
import io.stoker.agent.logs.LogPieces;
import io.stoker.agent.slurm.SlurmDesk;
import io.stoker.agent.tunnel.TunnelDesk;
import io.stoker.protocol.proto.EndedJobs;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.ImagePulled;
import io.stoker.protocol.proto.LogLines;
import io.stoker.protocol.proto.ReadLines;
import io.stoker.protocol.proto.ToAgent;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Serves the controller's messages that are no orders, and so need not pass the agent's core.
record SideRequests(
        Link link,
        LogPieces pieces,
        LogLineReads lines,
        LogKeeper logs,
        SlurmDesk slurm,
        TunnelDesk tunnels,
        ImagePulls pulls,
        Consumer<EndedJobs> ended,
        Consumer<String> revocations) {

    /// Ignores a message of another kind.
    void serve(ToAgent message) {
        switch (message.getMessageCase()) {
            case READ_LOG -> answer(reply -> reply.setLog(pieces.read(message.getReadLog())));
            case READ_LINES -> answer(reply -> reply.setLines(read(message.getReadLines())));
            case OPEN_TUNNEL ->
                    link.channel()
                            .ifPresent(channel -> tunnels.open(channel, message.getOpenTunnel()));
            case PULL_IMAGE -> pull(message.getPullImage());
            case SLURM_ANSWER -> slurm.heard(message.getSlurmAnswer());
            case GANG_WORD -> slurm.heard(message.getGangWord());
            case ENDED_JOBS -> ended.accept(message.getEndedJobs());
            case REVOCATIONS -> revocations.accept(message.getRevocations());
            default -> {}
        }
    }

    /// Watches before it reads, so that no output falls between the two.
    private LogLines.Builder read(ReadLines request) {
        var key = new WorkerKey(request.getJobId(), request.getEpoch(), request.getRank());
        boolean watched = request.getWatch() && logs.watch(key, () -> grown(request.getJobId()));
        return lines.read(request).toBuilder().setWatched(watched);
    }

    private void grown(long jobId) {
        answer(reply -> reply.setLines(LogLines.newBuilder().setGrownJobId(jobId)));
    }

    private void pull(String image) {
        pulls.ensure(image)
                .thenAccept(failure ->
                        answer(reply ->
                                reply.setImagePulled(
                                        ImagePulled.newBuilder()
                                                .setImage(image)
                                                .setFailed(failure.isPresent()))));
    }

    private void answer(UnaryOperator<FromAgent.Builder> reply) {
        Thread.startVirtualThread(() -> link.send(reply.apply(FromAgent.newBuilder()).build()));
    }
}
