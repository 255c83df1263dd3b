package io.stoker.agent;

import io.stoker.agent.machine.HardwareConfig;
import io.stoker.agent.machine.PowerConfig;
import io.stoker.testing.machine.TestMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// A test on one machine, whose agent can be started again.
abstract class OnMachines {
    @TempDir Path directory;
    final AtomicLong now = new AtomicLong(1_000_000);
    TestMachine machine;
    DescribedNode node;
    OptionalInt expectedGpus = OptionalInt.empty();
    OptionalInt expectedPorts = OptionalInt.empty();
    List<String> excluded = List.of();
    String resetCommand = "";
    List<String> rdmaPorts = List.of();
    boolean integratedGpus;

    DescribedNode start(String... answers) throws IOException {
        stop();
        if (answers.length > 0) {
            machine.driver().say(answers);
        }
        now.addAndGet(1_000);
        node =
                new DescribedNode(
                        machine,
                        new HardwareConfig(
                                machine.root(),
                                expectedGpus,
                                expectedPorts,
                                excluded,
                                resetCommand,
                                false,
                                rdmaPorts,
                                integratedGpus,
                                PowerConfig.OFF,
                                ""),
                        now);
        return node;
    }

    /// {@return the node, once it has read everything again}
    DescribedNode say(String... answers) {
        machine.driver().say(answers);
        return node.after(14);
    }

    @AfterEach
    void stop() throws IOException {
        if (node != null) {
            node.close();
            node = null;
        }
    }
}
