package io.stoker.bench.kubernetes;

import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveControllers;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Kills the leader, the apiserver and kube-scheduler, starts them again, and counts that.
final class Kills {
    private static final Pattern HELD = Pattern.compile("\nstoker_extender_held_binds (\\d+)");

    private final ControlPlane plane;
    private final LiveControllers controllers;
    private final List<String> targets;
    private final Map<String, Integer> counts = new LinkedHashMap<>();
    private @Nullable Process scheduler;

    Kills(ControlPlane plane, LiveControllers controllers, boolean extender) throws IOException {
        this.plane = plane;
        this.controllers = controllers;
        this.targets = List.of("leader", "apiserver", "scheduler").subList(0, extender ? 3 : 2);
        for (String target : targets) {
            counts.put(target + "Kills", 0);
            if (extender) {
                counts.put(target + "KillsInHeldBinds", 0);
            }
        }
        if (extender) {
            restartScheduler();
        }
    }

    /// @param turn chooses the target
    void kill(int turn) throws IOException, InterruptedException {
        String target = targets.get(turn % targets.size());
        counts.merge(target + "Kills", 1, Integer::sum);
        if (bindsAreHeld()) {
            counts.merge(target + "KillsInHeldBinds", 1, Integer::sum);
        }
        switch (target) {
            case "leader" -> controllers.killAndRestartLeader();
            case "apiserver" -> plane.script("crash");
            default -> restartScheduler();
        }
        controllers.awaitAll(controllers.count());
    }

    boolean bindsAreHeld() throws IOException {
        try (HttpLink link = controllers.connect(controllers.leader().orElse(0))) {
            Matcher gauge = HELD.matcher(link.get("/metrics").body());
            return gauge.find() && !gauge.group(1).equals("0");
        }
    }

    /// It calls the last controller, which follows at first.
    private void restartScheduler() throws IOException {
        if (scheduler != null) {
            scheduler.destroyForcibly().onExit().join();
        }
        scheduler =
                plane.startScheduler(
                        plane.extenderConfig(controllers.url(controllers.count() - 1)));
    }

    Map<String, Integer> counts() {
        return counts;
    }
}
