package io.stoker.agent.gpu;

import io.stoker.agent.machine.HardwareConfig;
import io.stoker.testing.machine.NvmlStandIn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// The stand-in for NVIDIA's library, on a machine of which nothing else is known.
public final class StandIn extends NvmlStandIn {
    private final Path directory;

    public StandIn(Path directory) throws IOException, InterruptedException {
        super(directory);
        this.directory = directory;
    }

    @Override
    public StandIn say(String... lines) {
        super.say(lines);
        return this;
    }

    /// {@return the GPUs as a starting agent with eight virtual slots finds them}
    public Gpus open() {
        return open(library(), 8, "gpus");
    }

    Gpus open(String library, int virtualGpus, String slots) {
        return Gpus.open(
                library,
                new Gpus.Virtual("node-1", virtualGpus),
                HardwareConfig.below(directory),
                Optional.of(directory.resolve(slots)));
    }
}
