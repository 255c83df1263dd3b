package io.stoker.chaos;

import java.util.Locale;

/// One thing that goes wrong, or that somebody wants. What lasts ends by itself.
///
/// @param at when, milliseconds since the trial began
/// @param kind what
/// @param who which controller, node or job; jobs are counted as they were submitted
/// @param other a second one, where the kind needs it
/// @param millis how long it lasts
public record Happening(long at, Kind kind, int who, int other, long millis) {

    /// What may happen. The texts take `who`, `other` and `millis`.
    public enum Kind {
        SUBMIT("somebody submits job %1$d"),
        READ("somebody looks at job %1$d"),
        CANCEL("somebody cancels job %1$d"),
        REQUEUE("somebody requeues job %1$d"),
        SAVE("somebody asks job %1$d to save"),
        SCALE("somebody scales job %1$d to %2$d workers"),
        PRIORITY("somebody gives job %1$d priority %2$d"),
        DRAIN("node %1$d is drained for %3$d ms"),
        GPU_FAULT("GPU %2$d of node %1$d fails for %3$d ms"),
        CONTROLLER_KILLED("controller %1$d is killed and starts again after %3$d ms"),
        CONTROLLER_FROZEN("controller %1$d is frozen for %3$d ms"),
        CLOCKS_STEP("the clocks of all controllers step by %3$d ms"),
        CLOCK_JUMPS("the clock of controller %1$d jumps by %3$d ms"),
        DISK_SLOW("each write of controller %1$d takes %2$d ms for %3$d ms"),
        DISK_FULL("the disk of controller %1$d is full for %3$d ms"),
        NODE_DISK_FULL("the disks of %2$d nodes from node %1$d on are full for %3$d ms"),
        AGENT_KILLED("the agent of node %1$d dies after %2$d more actions, back after %3$d ms"),
        AGENT_FROZEN("the agent of node %1$d is frozen for %3$d ms"),
        NODE_PAUSED("node %1$d stands still with all its workers for %3$d ms"),
        NODE_DISK_STALLED("the disk of node %1$d does not answer for %3$d ms"),
        MOUNT_MISSING("node %1$d can start nothing for %3$d ms"),
        SERVICE("somebody runs a service with %1$d replicas for %3$d ms"),
        START_HANGS("the next start on node %1$d hangs for %3$d ms, or is slow"),
        UNKILLABLE("the next worker that node %1$d stops cannot be killed for %3$d ms"),
        POWER_CUT("node %1$d loses power for %3$d ms"),
        STREAM_BROKEN("the stream of node %1$d breaks"),
        CUT_OFF("host %1$d is cut off from all others for %3$d ms"),
        SPLIT("the network falls apart in two for %3$d ms: hosts in %2$d, as bits, and the others"),
        ONE_WAY("nothing gets from host %1$d to host %2$d for %3$d ms"),
        FLAPPING("the way between hosts %1$d and %2$d comes and goes for %3$d ms"),
        WEATHER("messages take up to %2$d ms, and some are lost, for %3$d ms"),
        AGENT_STOPPED("the agent of node %1$d gets TERM, back after %3$d ms"),
        CONTROLLERS_AWAY("all controllers are away for %3$d ms: killed, frozen or cut off (%2$d)"),
        EXTEND("somebody gives job %1$d a time limit of %3$d ms"),
        UPGRADE("the cluster, which started at feature level %1$d, is upgraded"),
        HARDWARE(
                "the hardware of node %1$d differs for %3$d ms (%2$d); a boot or a missing driver hits all nodes");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /// {@return it as people read it}
    public String told() {
        return "%9.3f s  %s".formatted(at / 1_000.0, text());
    }

    String text() {
        return String.format(Locale.ROOT, kind.text, who, other, millis);
    }
}
