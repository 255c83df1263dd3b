package io.stoker.dist.assembly;

import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.model.Command;
import io.stoker.server.shell.LiveShell;
import io.stoker.simulator.edge.live.ControllerLink;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// The way from a simulated fleet on the wall clock to the live shell of the same process.
public record ShellLink(LiveShell shell) implements ControllerLink {

    @Override
    public CompletableFuture<Outcome> propose(LongFunction<Command> commandAt) {
        return shell.propose(commandAt);
    }

    @Override
    public void tell(Input input) {
        shell.tell(input);
    }

    @Override
    public long now() {
        return shell.now();
    }
}
