package io.stoker.protocol;

import io.stoker.model.JobState;
import io.stoker.model.command.Command;
import io.stoker.model.command.NodeTestCommand;
import io.stoker.model.health.DeferredDrain;
import io.stoker.model.identity.Resource;
import io.stoker.model.image.PendingNotification;
import io.stoker.model.node.NodeLocations;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.reason.DrainSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;

/// Node tests and the topology file.
final class NodeExamples {
    private static final NodeTestStatus.Result RESULT =
            new NodeTestStatus.Result("n2", "timeout", OptionalDouble.of(1.5));
    private static final NodeTestStatus WAITING =
            NodeTestStatus.waiting(1, "a", NodeTestStatus.Trigger.REPAIR, 5, 9);
    private static final NodeLocations FILE =
            new NodeLocations(
                    new TreeMap<>(
                            Map.of(
                                    "n1",
                                    new NodeLocations.Location("r", "b", "w"),
                                    "n2",
                                    new NodeLocations.Location("", "b", ""))));
    static final List<Resource> RESOURCES =
            List.of(
                    FILE,
                    new PendingNotification(7, 8, 9, JobState.FAILED, 3, "exit code 3"),
                    ResultExamples.RESULT,
                    WorkflowExamples.RUN,
                    new DeferredDrain(2, DrainSource.HOOK, "prolog failed"),
                    WAITING.withState(NodeTestStatus.State.FAILED, "slow"),
                    WAITING.withResult(RESULT)
                            .withDueTest("b")
                            .withRun(new NodeTestStatus.Run(12, 2, 1, Optional.of(RESULT))));

    private NodeExamples() {}

    static void addCommands(long at, Map<String, Command> all) {
        all.put("SetTopology", new Command.SetTopology(at, FILE, "ada"));
        all.put("RequestNodeTest", new NodeTestCommand.RequestNodeTest(at, List.of(0, 2), true));
        all.put(
                "ReportNodeTest",
                new NodeTestCommand.ReportNodeTest(at, 2, 12, "timeout", OptionalDouble.of(1.5)));
        all.put("FreeMemory", new Command.FreeMemory(at));
        all.put("RemoveNotifications", new Command.RemoveNotifications(at, List.of("a")));
    }
}
