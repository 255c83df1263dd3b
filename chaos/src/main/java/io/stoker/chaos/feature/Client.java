package io.stoker.chaos.feature;

import io.stoker.control.Outcome;
import io.stoker.control.state.ClusterState;
import io.stoker.model.Command;
import io.stoker.simulator.shell.SimulatedCluster;
import java.util.function.LongFunction;

/// Sends the commands of steps. The cluster may refuse them, as it may refuse a user's.
record Client(SimulatedCluster cluster, Agenda agenda) {

    static final String BY = "trial";

    ClusterState state() {
        return cluster.state();
    }

    Outcome send(LongFunction<Command> command) {
        return cluster.ask(command.apply(cluster.now()));
    }

    /// Sends one command now, and the one that undoes it later.
    void during(int seconds, LongFunction<Command> begin, LongFunction<Command> end) {
        send(begin);
        after(seconds, () -> send(end));
    }

    void after(int seconds, Runnable action) {
        agenda.add(cluster.now() + 1_000L * seconds, action);
    }
}
