package io.stoker.chaos;

import static io.stoker.chaos.Happening.Kind.*;

import io.stoker.chaos.Happening.Kind;
import io.stoker.model.command.CarriedJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.RequiredFeature;
import io.stoker.model.generator.Draws;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.level.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What is to happen in one run: a cluster and the happenings in it. Everything else follows from
/// the seed.
///
/// @param controllers 1, 3 or 5
/// @param nodes how many machines with GPUs
/// @param happenings in order of time
public record Trial(long seed, int controllers, int nodes, List<Happening> happenings) {

    /// Faults and wishes in each trial.
    public static final int STEPS = 1_000;

    private static final int MEAN_GAP_MILLIS = 250;

    /// In one trial of so many, the hardware changes too.
    private static final int HARDWARE_EVERY = 4;

    public Trial {
        happenings = List.copyOf(happenings);
    }

    /// Some kind, and how often it is drawn.
    private record Share(Kind kind, int weight) {}

    private static final List<Share> SHARES =
            List.of(
                    new Share(SUBMIT, 170),
                    new Share(READ, 390),
                    new Share(CANCEL, 60),
                    new Share(REQUEUE, 30),
                    new Share(SAVE, 40),
                    new Share(SCALE, 20),
                    new Share(PRIORITY, 30),
                    new Share(DRAIN, 10),
                    new Share(GPU_FAULT, 10),
                    new Share(CONTROLLER_KILLED, 20),
                    new Share(CONTROLLER_FROZEN, 20),
                    new Share(CLOCK_JUMPS, 10),
                    new Share(DISK_SLOW, 10),
                    new Share(DISK_FULL, 4),
                    new Share(AGENT_KILLED, 30),
                    new Share(AGENT_FROZEN, 15),
                    new Share(NODE_PAUSED, 8),
                    new Share(POWER_CUT, 8),
                    new Share(STREAM_BROKEN, 40),
                    new Share(CUT_OFF, 10),
                    new Share(SPLIT, 20),
                    new Share(ONE_WAY, 20),
                    new Share(FLAPPING, 10),
                    new Share(WEATHER, 20),
                    new Share(Kind.NODE_DISK_FULL, 3),
                    new Share(Kind.AGENT_STOPPED, 6),
                    new Share(Kind.CONTROLLERS_AWAY, 3));

    /// These keep nodes from working for long, which hides rarer races, so only every third trial
    /// has them.
    private static final List<Share> WITH_STALLS =
            Stream.concat(
                            SHARES.stream(),
                            Stream.of(
                                    new Share(Kind.START_HANGS, 6),
                                    new Share(Kind.UNKILLABLE, 4),
                                    new Share(Kind.NODE_DISK_STALLED, 6),
                                    new Share(Kind.MOUNT_MISSING, 2)))
                    .toList();

    /// {@return the trial of a seed}
    public static Trial of(long seed) {
        if (OutageTrial.is(seed)) {
            return OutageTrial.of(seed);
        }
        if (StallTrial.is(seed)) {
            return StallTrial.of(seed);
        }
        Draws draws = Draws.stream(seed, "trial");
        int controllers = List.of(1, 3, 3, 3, 5).get(draws.below(5));
        int nodes = 3 + draws.below(3);
        List<Happening> happenings = new ArrayList<>();
        long at = 2_000;
        for (int step = 0; step < STEPS; step++) {
            at += (long) draws.exponential(MEAN_GAP_MILLIS);
            Happening next =
                    draw(
                            draws,
                            kind(draws, seed % 3 == 0 ? WITH_STALLS : SHARES),
                            at,
                            controllers,
                            nodes);
            boolean changes =
                    seed % HARDWARE_EVERY == HARDWARE_EVERY - 1
                            && next.kind() == READ
                            && draws.happens(0.04);
            happenings.add(changes ? draw(draws, Kind.HARDWARE, at, controllers, nodes) : next);
        }
        int level = Trial.firstLevelOf(seed);
        if (level != FeatureLevel.NEWEST) {
            int step = STEPS / 4 + draws.below(STEPS / 2);
            happenings.set(
                    step, new Happening(happenings.get(step).at(), Kind.UPGRADE, level, 0, 0));
        }
        return new Trial(seed, controllers, nodes, happenings);
    }

    /// {@return the feature level at which the cluster starts}
    int firstLevel() {
        return happenings.stream()
                .filter(one -> one.kind() == Kind.UPGRADE)
                .mapToInt(Happening::who)
                .findFirst()
                .orElse(FeatureLevel.NEWEST);
    }

    /// {@return the same cluster with other happenings}
    public Trial with(List<Happening> others) {
        return new Trial(seed, controllers, nodes, others);
    }

    private static Kind kind(Draws draws, List<Share> shares) {
        int left = draws.below(shares.stream().mapToInt(Share::weight).sum());
        for (Share share : shares) {
            left -= share.weight();
            if (left < 0) {
                return share.kind();
            }
        }
        throw new IllegalStateException("the weights do not add up");
    }

    private static Happening draw(Draws draws, Kind kind, long at, int controllers, int nodes) {
        int job = draws.below(1 << 20);
        int controller = draws.below(controllers);
        int node = draws.below(nodes);
        int host = draws.below(controllers + nodes);
        int another = (host + 1 + draws.below(controllers + nodes - 1)) % (controllers + nodes);
        // Most troubles are short; some outlast every lease.
        long millis = 50 + (long) draws.exponential(draws.happens(0.15) ? 15_000 : 1_500);
        int small = draws.below(8);
        return switch (kind) {
            case SUBMIT, READ, CANCEL, REQUEUE, SAVE -> new Happening(at, kind, job, 0, 0);
            case UPGRADE -> throw new IllegalArgumentException("an upgrade has no share");
            case EXTEND -> new Happening(at, kind, job, 0, millis);
            case SCALE -> new Happening(at, kind, job, small, 0);
            case PRIORITY -> new Happening(at, kind, job, 125 * small, 0);
            case GPU_FAULT -> new Happening(at, kind, node, small % 4, millis);
            case DRAIN, POWER_CUT, AGENT_FROZEN, NODE_PAUSED ->
                    new Happening(at, kind, node, 0, millis);
            case AGENT_STOPPED -> new Happening(at, kind, node, 0, millis);
            case CONTROLLERS_AWAY -> new Happening(at, kind, 0, small % 3, 5_000 + millis);
            case NODE_DISK_STALLED, MOUNT_MISSING, SERVICE ->
                    new Happening(at, kind, node, 0, small * millis);
            case NODE_DISK_FULL -> new Happening(at, kind, node, 1 + small % 2, 8_000 + millis);
            case HARDWARE ->
                    new Happening(
                            at,
                            kind,
                            node,
                            job % Hardware.Change.values().length,
                            3_000 * small + millis);
            case AGENT_KILLED -> new Happening(at, kind, node, small, millis);
            case CONTROLLER_KILLED, CONTROLLER_FROZEN, DISK_FULL ->
                    new Happening(at, kind, controller, 0, millis);
            case CLOCK_JUMPS, CLOCKS_STEP ->
                    small == 0
                            ? new Happening(at, Kind.CLOCKS_STEP, 0, 0, 3_600_000)
                            : new Happening(at, kind, controller, 0, millis - 1_500);
            case DISK_SLOW -> new Happening(at, kind, controller, 20 * (1 + small), millis);
            case START_HANGS, UNKILLABLE ->
                    new Happening(at, kind, node, 0, 15_000 * small + millis);
            case STREAM_BROKEN -> new Happening(at, kind, node, 0, 0);
            case CUT_OFF -> new Happening(at, kind, host, 0, millis);
            case SPLIT ->
                    new Happening(
                            at, kind, 0, 1 + job % ((1 << (controllers + nodes)) - 2), millis);
            case ONE_WAY, FLAPPING -> new Happening(at, kind, host, another, millis);
            case WEATHER -> new Happening(at, kind, 0, 5 + 20 * small, millis);
        };
    }

    /// {@return the level at which the trials of a seed start}
    public static int firstLevelOf(long seed) {
        return seed % 13 == 11 ? FeatureLevel.OLDEST_SERVED : FeatureLevel.NEWEST;
    }

    public static void requireReadable(Command command, int level) {
        // The field is asked directly, since `RequiredFeature` is among what is tested.
        boolean newField =
                !ClusterFeature.PRIVATE_VARIABLES.isOn(level)
                        && CarriedJobs.of(command).stream()
                                .anyMatch(job ->
                                        !job.privateVariables().isEmpty()
                                                || job.setupKey().isPresent());
        if (newField || RequiredFeature.levelOf(List.of(command)) > level) {
            throw new Violation(
                    "command-too-new: at feature level %d, %.300s".formatted(level, command));
        }
    }
}
