package io.stoker.agent;

import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.loop.Stalls;
import io.stoker.protocol.proto.FromAgent;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/// Sends the core's messages, each after the writes that it depends on. Never blocks.
final class Sender {
    private record Queued(long stream, Message message) {}

    private final Link link;
    private final Function<Message, FromAgent> encoder;
    private final ForeignFiles foreignFiles;
    private final LeaseShell lease;
    private final Executor disk;
    private final Stalls stalls;

    /// The core repeats reports, which must not pile up behind a stalled disk.
    private final Set<Queued> queued = ConcurrentHashMap.newKeySet();

    /// @param disk the queue that writes the journal
    Sender(
            Link link,
            Function<Message, FromAgent> encoder,
            ForeignFiles foreignFiles,
            LeaseShell lease,
            Executor disk,
            Stalls stalls) {
        this.link = link;
        this.encoder = encoder;
        this.foreignFiles = foreignFiles;
        this.lease = lease;
        this.disk = disk;
        this.stalls = stalls;
    }

    Link link() {
        return link;
    }

    void send(Message message) {
        var one = new Queued(link.stream(), message);
        switch (message) {
            case Message.Hello _ ->
                    foreignFiles
                            .describe(encoder.apply(message))
                            .thenAccept(hello -> link.sendOn(one.stream(), hello));
            case Message.Heartbeat _,
                    Message.WitnessAnswer _,
                    Message.PlannedStop _,
                    Message.GpuFault _ ->
                    link.send(encoder.apply(message));
            case Message.AcceptWitnesses _ -> lease.afterSave(() -> write(one));
            case Message.Started _ -> report(one, true);
            case Message.Exited exited -> report(one, exited.exit().refused());
            case Message.Checkpoint _ -> report(one, false);
        }
    }

    /// @param urgent whether it passes a stalled disk. The exit of a program that ran does not: the
    ///   controller must first learn of its checkpoints
    private void report(Queued one, boolean urgent) {
        if (urgent && stalls.diskStalled()) {
            write(one);
        } else if (queued.add(one)) {
            disk.execute(() -> {
                queued.remove(one);
                write(one);
            });
        }
    }

    private void write(Queued one) {
        link.sendOn(one.stream(), encoder.apply(one.message()));
    }
}
