package io.stoker.agent;

import io.stoker.agent.core.AgentInput;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.proto.ToAgent;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes each message of the controller to the part of the agent that handles it.
final class ControllerMessages implements Link.Hearer {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerMessages.class);

    private final ForeignFiles foreignFiles;
    private final ClusterFollower cluster;
    private final Predicate<ToAgent> served;
    private final LongSupplier newestStream;
    private final ObjLongConsumer<AgentInput> core;

    /// The stream whose orders do not count, because files of other jobs are in their way.
    private volatile long refused = -1;

    /// @param served sees a message first, and says whether it needs nothing more
    /// @param core takes an input with the number of its stream
    ControllerMessages(
            ForeignFiles foreignFiles,
            ClusterFollower cluster,
            Predicate<ToAgent> served,
            LongSupplier newestStream,
            ObjLongConsumer<AgentInput> core) {
        this.foreignFiles = foreignFiles;
        this.cluster = cluster;
        this.served = served;
        this.newestStream = newestStream;
        this.core = core;
    }

    @Override
    public void heard(long stream, ToAgent message) {
        try {
            foreignFiles.setAside(
                    message.getRegistered(), () -> stream == newestStream.getAsLong());
        } catch (IOException failed) {
            refused = stream;
            String why =
                    "files of an earlier cluster or journal cannot be set aside (%s); move them by hand"
                            .formatted(failed);
            core.accept(new AgentInput.Refused("foreign_files", why), stream);
        }
        if (stream == newestStream.getAsLong()) {
            cluster.heard(message);
        }
        if (stream == refused || served.test(message)) {
            return;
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
}
