package io.stoker.protocol;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.RecoveryCommand.ExcludeSilentWorkers;
import io.stoker.model.command.RecoveryCommand.ExpireReplacement;
import io.stoker.model.command.RecoveryCommand.RecoverJob;
import io.stoker.model.command.RecoveryCommand.ReplaceHungWorkers;
import io.stoker.model.command.RecoveryCommand.ReplaceWorkers;
import io.stoker.model.command.RecoveryCommand.ReportWorkerJoined;
import io.stoker.model.command.RightSizeCommand;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.NodeFaults;
import io.stoker.model.identity.Resource;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.node.Decommission;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeState;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolSpecBuilder;
import io.stoker.model.pool.PoolStatus;
import io.stoker.model.reason.LegacyCodes;
import io.stoker.model.recovery.Recovery;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Pools, decommissions, right-sizing and their commands with a value other than the default in
/// every field.
final class PoolExamples {
    private static final PoolSpec SPEC =
            new PoolSpec(
                    "gpu",
                    Realm.REAL,
                    1,
                    2,
                    List.of("a", "b"),
                    "up.sh",
                    "down.sh",
                    Optional.of(new PoolSpec.Shape(8, "H100", 64_000, 512)),
                    new PoolSpec.Times(1_000, 2_000, 3_000, 4_000),
                    false);
    private static final PoolSpec SURVIVING =
            PoolSpecBuilder.builder(SPEC).disksSurvive(true).build();
    private static final PoolStatus STATUS =
            new PoolStatus(
                    List.of(
                            new PoolStatus.Member(
                                    "a",
                                    PoolStatus.Phase.SUSPENDING,
                                    5,
                                    PoolStatus.Call.FAILED,
                                    2)),
                    Optional.of(NodeSpec.simulated("a", 1, "H100")),
                    new PoolStatus.Backoff(1, 2, List.of("b"), "failed", "no quota"),
                    new PoolStatus.Backoff(3, 4, List.of("a"), "timed out", "busy"),
                    List.of(7L),
                    new PoolStatus.Skipped(List.of(8L), 9),
                    List.of(new PoolStatus.Decision(1, 2, 3, 4, "jobs wait")));

    static final List<Resource> RESOURCES =
            List.of(
                    new Pool(SPEC, 6, STATUS),
                    new Decommission("n1", true, 5, "ada"),
                    NodeFaults.none(1).opened(3, 5, FaultKind.GPU_ERROR, 2).closed(3, 9),
                    new SuspendedNode(
                            new NodeImage(
                                    9,
                                    NodeSpec.simulated("b", 2, "H100"),
                                    NodeState.LOST,
                                    5,
                                    SuspendedNode.REASON,
                                    true,
                                    "fan",
                                    "i",
                                    2,
                                    List.of(),
                                    0,
                                    0,
                                    0,
                                    0,
                                    LegacyCodes.drain("fan"),
                                    0),
                            true));

    private PoolExamples() {}

    static Map<String, Command> commands(long at) {
        Map<String, Command> all = new LinkedHashMap<>();
        all.put("PutPool", new PoolCommand.PutPool(at, SPEC, true, "ada"));
        all.put("PutPool.disksSurvive", new PoolCommand.PutPool(at, SURVIVING, false, "ada"));
        all.put("NumberPoolNodes", new PoolCommand.NumberPoolNodes(at, "gpu", List.of("a")));
        all.put("DeletePool", new PoolCommand.DeletePool(at, "gpu", "ada"));
        all.put("UpdatePool", new PoolCommand.UpdatePool(at, "gpu", 6, STATUS, "resumes a"));
        all.put(
                "ReportPoolCall",
                new PoolCommand.ReportPoolCall(
                        at, new Pool.Call("gpu", true, 5, List.of("a")), "failed", "no quota"));
        all.put(
                "DecommissionNode",
                new DecommissionCommand.DecommissionNode(at, "n1", true, "sold", "ada"));
        all.put("CancelDecommission", new DecommissionCommand.CancelDecommission(at, "n1", "ada"));
        all.put(
                "RightSizeJob",
                new RightSizeCommand.RightSizeJob(at, 7, 8, new WorkerSize(1, 2, 3), "measured"));
        all.put(
                "RightSizeService",
                new RightSizeCommand.RightSizeService(
                        at, "chat", 2, new WorkerSize(1, 2, 3), "out of memory"));
        all.put(
                "RecoverJob",
                new RecoverJob(
                        at,
                        7,
                        8,
                        new Recovery(
                                Recovery.Strategy.SHRINK,
                                List.of(
                                        new Recovery.Option(Recovery.Strategy.SHRINK, 90),
                                        new Recovery.Option(Recovery.Strategy.WAIT, 900))),
                        List.of(new Allocation(0, 3, 1, 1_000, 0, 0))));
        addReplacements(at, all);
        NodeExamples.addCommands(at, all);
        ResultExamples.addCommands(at, all);
        WorkflowExamples.addCommands(at, all);
        return all;
    }

    private static void addReplacements(long at, Map<String, Command> all) {
        all.put(
                "ReplaceWorkers",
                new ReplaceWorkers(
                        at,
                        7,
                        8,
                        List.of(2),
                        List.of(new Allocation(4, 3, 1, 1_000, 0, 0)),
                        List.of(4),
                        "drained",
                        LegacyCodes.move("drained")));
        all.put("ReportWorkerJoined", new ReportWorkerJoined(at, 7, 8, 0));
        all.put("ReplaceHungWorkers", new ReplaceHungWorkers(at, 7, 8, List.of(3, 5), "hangs"));
        all.put("ExcludeSilentWorkers", new ExcludeSilentWorkers(at, 7, 8, 3));
        all.put("ExpireReplacement", new ExpireReplacement(at, 7, 8, 2, -1, "no GPUs"));
    }
}
