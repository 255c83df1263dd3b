package io.stoker.agent;

import io.stoker.agent.core.AgentInput;
import io.stoker.agent.os.TaskQueue;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.trust.Refusal;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes each message of the controller to the part of the agent that handles it. The core gets it
/// at once, because answers to heartbeats share the stream; the other parts may need the disk.
final class ControllerMessages implements Link.Hearer {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerMessages.class);

    private final ForeignFiles foreignFiles;
    private final ClusterFollower cluster;
    private final TaskQueue disk;
    private final Consumer<ToAgent> parts;
    private final LongSupplier newestStream;
    private final ObjLongConsumer<AgentInput> core;

    /// @param disk the queue of [DiskActions]
    /// @param parts sees a message on that queue, before the actions that follow from it
    /// @param core takes an input with the number of its stream
    ControllerMessages(
            ForeignFiles foreignFiles,
            ClusterFollower cluster,
            TaskQueue disk,
            Consumer<ToAgent> parts,
            LongSupplier newestStream,
            ObjLongConsumer<AgentInput> core) {
        this.foreignFiles = foreignFiles;
        this.cluster = cluster;
        this.disk = disk;
        this.parts = parts;
        this.newestStream = newestStream;
        this.core = core;
    }

    @Override
    public void heard(long stream, ToAgent message) {
        boolean current = stream == newestStream.getAsLong();
        if (message.getRefused().getCode().equals(Refusal.COPIED_NODE.word())) {
            foreignFiles.refusedAsCopy();
        }
        switch (message.getMessageCase()) {
            case REPORT_SEEN, HEARTBEATS_SEEN, QUERY_WITNESS -> {}
            case HEARTBEAT_SEEN -> disk.executeUnlessBlocked(() -> serve(stream, current, message));
            default -> disk.execute(() -> serve(stream, current, message));
        }
        try {
            Wire.decode(message).ifPresent(input -> core.accept(input, stream));
        } catch (MalformedException malformed) {
            LOG.error(
                    "ignored an invalid instruction from the controller: {}",
                    malformed.getMessage());
        }
    }

    @Override
    public void ended(long stream, String reason) {
        core.accept(new AgentInput.Disconnected(reason), stream);
    }

    private void serve(long stream, boolean current, ToAgent message) {
        if (message.getRefused().getCode().equals("list_runs")) {
            foreignFiles.listRuns();
        }
        if (current && message.hasRegistered()) {
            foreignFiles.setAside(message.getRegistered());
            foreignFiles
                    .failure()
                    .ifPresent(why ->
                            core.accept(new AgentInput.Refused("foreign_files", why), stream));
        }
        if (current) {
            cluster.heard(message);
        }
        if (foreignFiles.failure().isEmpty()) {
            parts.accept(message);
        }
    }
}
