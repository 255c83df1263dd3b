package io.stoker.simulator.fleet;

import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.command.Command;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.health.Finding;
import io.stoker.model.image.FaultImage;
import io.stoker.simulator.failure.Failure;
import io.stoker.simulator.failure.FailureSource;
import io.stoker.simulator.failure.Precursor;
import java.util.ArrayList;
import java.util.List;

/// What breaks on the nodes of a fleet, by itself or on purpose, and when it is whole again.
final class Breakdowns {

    private static final int KILLED = 137;
    private static final int REPAIRS_TRIED = 1_000;
    private static final String OPERATOR = "simulator";
    private static final String MAINTENANCE = "planned maintenance";

    /// How far a precursor must have come to stand out from noise (assumed).
    private static final double DETECTED_FROM = 0.25;

    private final FailureSource failures;
    private final List<SimulatedNode> nodes;
    private final Workforce workers;
    private final Timers timers;
    private final FleetPort port;
    private final Lives lives;
    private final List<OpenFault> faults = new ArrayList<>();

    /// What becomes of a whole node that breaks.
    interface Lives {

        void goDown(int index, long durationMillis);

        void fallSilent(int index);

        /// The node is heard again, if it is up.
        void speakAgain(int index);
    }

    /// @param nodes the fleet's nodes, which may still be joining the list
    Breakdowns(
            FailureSource failures,
            List<SimulatedNode> nodes,
            Workforce workers,
            Timers timers,
            FleetPort port,
            Lives lives) {
        this.failures = failures;
        this.nodes = nodes;
        this.workers = workers;
        this.timers = timers;
        this.port = port;
        this.lives = lives;
    }

    /// Breaks something on purpose.
    void inject(int index, int gpu, FaultKind kind, long durationMillis, String message) {
        SimulatedNode node = nodes.get(index);
        if (gpu < 0 && !node.up) {
            node.downUntil = Math.max(node.downUntil, timers.now() + durationMillis);
        }
        breakIt(
                index,
                gpu,
                kind,
                durationMillis,
                true,
                message.isEmpty() ? describe(kind, gpu) : message);
    }

    /// A GPU was broken when the fleet took its node over. Where nobody can tell how long that
    /// takes, the cluster keeps it out of service as it does now.
    void takeOver(int index, FaultImage known) {
        long at = mendedAt(index, known.openedAt());
        if (at == FailureSource.NEVER) {
            return;
        }
        OpenFault fault = new OpenFault(index, known.report().gpu(), known.report().kind());
        fault.faultId = known.id();
        fault.injected = known.report().injected();
        faults.add(fault);
        if (known.report().kind() == FaultKind.GPU_ERROR) {
            nodes.get(index).brokenGpus |= 1L << fault.gpu;
        } else {
            workers.slow(nodes.get(index), fault.gpu, true);
        }
        timers.callAt(at, TimerCode.of(TimerCode.FAULT_OVER, 0, faults.size() - 1));
    }

    /// {@return when something is whole again that has been broken for some time: like others that
    /// took longer than that; never when none does}
    long mendedAt(int index, long brokenAt) {
        long now = timers.now();
        for (int i = 0; i < REPAIRS_TRIED; i++) {
            long at = brokenAt + failures.repairMillis(index);
            if (at > now) {
                return at;
            }
        }
        return FailureSource.NEVER;
    }

    /// The cluster knows a fault.
    void answered(int token, long faultId) {
        OpenFault fault = faults.get(token - nodes.size());
        fault.faultId = faultId;
        if (fault.over) {
            clear(fault);
        }
    }

    /// A node has registered: one that went down while it was drained for maintenance has had it.
    void returned(SimulatedNode node) {
        if (node.drainedInLife >= 0 && node.drainedInLife != node.life) {
            node.drainedInLife = -1;
            int nodeId = node.nodeId;
            port.report(at -> new Command.UndrainNode(at, nodeId, OPERATOR));
        }
    }

    /// The cluster forgets the faults of a node that it removes. A real agent's checks report them
    /// again when the node joins.
    void joined(int index) {
        SimulatedNode node = nodes.get(index);
        int nodeId = node.nodeId;
        for (int slot = 0; node.brokenGpus != 0 && slot < faults.size(); slot++) {
            OpenFault fault = faults.get(slot);
            if (fault.node == index && fault.kind == FaultKind.GPU_ERROR && !fault.over) {
                clear(fault);
                fault.faultId = OpenFault.UNANSWERED;
                var report =
                        new FaultReport(
                                fault.kind,
                                fault.gpu,
                                fault.injected,
                                describe(fault.kind, fault.gpu));
                port.ask(nodes.size() + slot, at -> new Command.ReportFault(at, nodeId, report));
            }
        }
    }

    /// Lets telemetry show what is about to break. Looking changes nothing.
    void show(int index, List<GpuReading> readings) {
        long now = timers.now();
        for (Precursor precursor : failures.precursors(index, now)) {
            readings.replaceAll(reading ->
                    precursor.gpu() < 0 || precursor.gpu() == reading.index()
                            ? reading.showing(precursor)
                            : reading);
        }
    }

    /// {@return what the node's detector reports now}
    List<Finding> findings(int index) {
        List<Precursor> symptoms = failures.symptoms(index, timers.now());
        return symptoms.isEmpty()
                ? List.of()
                : symptoms.stream()
                        .filter(one -> one.progress() >= DETECTED_FROM)
                        .map(one ->
                                new Finding(
                                        one.gpu(),
                                        "",
                                        Finding.Kind.TREND,
                                        "simulated: the temperature keeps rising"))
                        .toList();
    }

    void scheduleGroups() {
        for (int group = 0; group < failures.groups(); group++) {
            scheduleGroup(group);
        }
    }

    void fail(int index, int life) {
        SimulatedNode node = nodes.get(index);
        if (life != (node.life & TimerCode.GENERATION_MASK) || !node.up) {
            return;
        }
        strike(index, failures.strike(index, timers.now()));
        if (node.up) {
            schedule(index);
        }
    }

    void failGroup(int group) {
        Failure failure = failures.strikeGroup(group, timers.now());
        for (int index : failures.members(group)) {
            if (nodes.get(index).up) {
                strike(index, failure);
            }
        }
        scheduleGroup(group);
    }

    private void strike(int index, Failure failure) {
        SimulatedNode node = nodes.get(index);
        switch (failure) {
            case Failure.Broken broken -> {
                // Without a lease nobody would notice that a node is cut off.
                boolean down = broken.kind() == FaultKind.NETWORK && node.spec.leaseMillis() == 0;
                FaultKind kind = down ? FaultKind.NODE_DOWN : broken.kind();
                if (node.reachable || kind == FaultKind.NODE_DOWN) {
                    String what = "simulated " + broken.what();
                    breakIt(index, broken.gpu(), kind, broken.durationMillis(), false, what);
                }
            }
            case Failure.WorkersDie die -> {
                WorkerExit exit = new WorkerExit(1, Cause.NODE, "simulated " + die.what());
                workers.endSmall(node, die.mostGpuMilli(), exit);
            }
            case Failure.Maintenance work -> {
                if (node.registered && node.drainedInLife < 0) {
                    int nodeId = node.nodeId;
                    port.report(at -> new Command.DrainNode(at, nodeId, OPERATOR, MAINTENANCE));
                    node.drainedInLife = node.life;
                    node.maintenanceMillis = work.durationMillis();
                    timers.callAt(
                            timers.now() + work.noticeMillis(),
                            TimerCode.of(TimerCode.MAINTAIN, node.life, index));
                }
            }
        }
    }

    /// The notice is over. A node that went down since then was looked after on that occasion.
    void maintain(int index, int life) {
        SimulatedNode node = nodes.get(index);
        if (life == (node.life & TimerCode.GENERATION_MASK) && node.up) {
            String what = "simulated " + MAINTENANCE;
            breakIt(index, -1, FaultKind.NODE_DOWN, node.maintenanceMillis, false, what);
        }
    }

    void schedule(int index) {
        SimulatedNode node = nodes.get(index);
        long at = failures.nextAt(index, timers.now());
        if (at != FailureSource.NEVER) {
            timers.callAt(at, TimerCode.of(TimerCode.FAIL, node.life, index));
        }
    }

    private void scheduleGroup(int group) {
        long at = failures.nextGroupAt(group, timers.now());
        if (at != FailureSource.NEVER) {
            timers.callAt(at, TimerCode.of(TimerCode.FAIL_GROUP, 0, group));
        }
    }

    private void breakIt(
            int index,
            int gpu,
            FaultKind kind,
            long durationMillis,
            boolean injected,
            String what) {
        SimulatedNode node = nodes.get(index);
        OpenFault fault = new OpenFault(index, gpu, kind);
        fault.injected = injected;
        int token = nodes.size() + faults.size();
        faults.add(fault);
        long now = timers.now();
        timers.callAt(
                now + durationMillis, TimerCode.of(TimerCode.FAULT_OVER, 0, faults.size() - 1));
        if (node.nodeId >= 0) {
            String message = "%s for %.1f s".formatted(what, durationMillis / 1_000.0);
            int nodeId = node.nodeId;
            FaultReport report = new FaultReport(kind, gpu, injected, message);
            port.ask(token, at -> new Command.ReportFault(at, nodeId, report));
        }
        switch (kind) {
            case NODE_DOWN -> lives.goDown(index, durationMillis);
            case NODE_SILENT, NETWORK -> {
                // Without a lease nobody would notice the silence.
                if (node.spec.leaseMillis() == 0) {
                    lives.goDown(index, durationMillis);
                } else {
                    lives.fallSilent(index);
                }
            }
            case GPU_ERROR -> breakGpu(node, gpu);
            case GPU_SLOW -> workers.slow(node, gpu, true);
        }
    }

    private static String describe(FaultKind kind, int gpu) {
        return switch (kind) {
            case NODE_DOWN -> "simulated power loss";
            case NODE_SILENT -> "simulated hang of the agent";
            case NETWORK -> "simulated loss of the network";
            case GPU_ERROR -> "simulated failure of GPU " + gpu;
            case GPU_SLOW -> "simulated slow-down of GPU " + gpu;
        };
    }

    private void breakGpu(SimulatedNode node, int gpu) {
        node.brokenGpus |= 1L << gpu;
        workers.endAll(
                node, 1L << gpu, new WorkerExit(KILLED, Cause.GPU, "GPU " + gpu + " failed"));
    }

    void over(int slot) {
        OpenFault fault = faults.get(slot);
        SimulatedNode node = nodes.get(fault.node);
        fault.over = true;
        switch (fault.kind) {
            case NODE_DOWN -> {
                // The machine comes back by its own timer, which was set first.
            }
            case NODE_SILENT, NETWORK -> lives.speakAgain(fault.node);
            case GPU_ERROR -> node.brokenGpus &= ~(1L << fault.gpu);
            case GPU_SLOW -> workers.slow(node, fault.gpu, false);
        }
        clear(fault);
    }

    /// Says that a GPU's fault is over. A fault of a whole node is over when the node registers
    /// again: the cluster sees that for itself.
    private void clear(OpenFault fault) {
        if (fault.gpu < 0 || fault.faultId == OpenFault.UNANSWERED) {
            return;
        }
        long faultId = fault.faultId;
        port.report(at -> new Command.ClearFault(at, faultId, OPERATOR));
    }
}
