package io.stoker.bench.rig;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/// What can befall the controller that leads, done for real, and how long nobody takes jobs because
/// of it. When a fault is over, all controllers are together again.
public final class LeaderFaults {

    private static final long LASTS_MILLIS = 5_000;
    private static final int LOST_PERCENT = 10;
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final int MOST_LARGE_JOBS = 1_000;

    private final LiveControllers controllers;
    private final WriteProbe probe;
    private final Optional<PretendMachines> machines;

    /// A kind of fault.
    public enum Kind {
        /// `kill -9`, and started again.
        KILLED("kills", false),
        /// `kill -STOP`, and `-CONT` five seconds later.
        FROZEN("pauses", false),
        /// Its cable is out for five seconds.
        CUT_OFF("cuts", true),
        /// For five seconds it hears the others, and they do not hear it.
        MUTE("mutes", true),
        /// For five seconds a firewall stands between it and the other controllers; nodes and
        /// callers reach them all.
        SPLIT_OFF("splits", true),
        /// For five seconds a tenth of its packets are lost.
        LOSSY("losses", true),
        /// For five seconds the other controllers are 100 ms further away.
        DELAYED("delays", true),
        /// Its disk is full until it has stopped; then it is started again.
        DISK_FULL("fullDisks", false);

        private final String parameter;
        private final boolean ofNetwork;

        Kind(String parameter, boolean ofNetwork) {
            this.parameter = parameter;
            this.ofNetwork = ofNetwork;
        }

        /// {@return the name of the number of such faults}
        public String parameter() {
            return parameter;
        }

        /// {@return whether it needs machines of their own}
        public boolean ofNetwork() {
            return ofNetwork;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    public LeaderFaults(
            LiveControllers controllers, WriteProbe probe, Optional<PretendMachines> machines) {
        this.controllers = controllers;
        this.probe = probe;
        this.machines = machines;
    }

    /// {@return seconds from the fault until a job that was sent after it was taken}
    public double strike(Kind kind) throws IOException, InterruptedException {
        int leader = leader();
        long at = kind == Kind.DISK_FULL ? overfill(leader) : System.nanoTime();
        PretendMachines.Mend mend = begin(kind, leader);
        probe.awaitWrite();
        long gapNanos = System.nanoTime() - at;
        if (kind != Kind.KILLED && kind != Kind.DISK_FULL) {
            Thread.sleep(Math.max(0, LASTS_MILLIS - gapNanos / 1_000_000));
        }
        mend.run();
        controllers.awaitAll(controllers.count());
        return gapNanos / 1e9;
    }

    private PretendMachines.Mend begin(Kind kind, int leader)
            throws IOException, InterruptedException {
        int machine = leader + 1;
        List<Integer> others =
                IntStream.rangeClosed(1, controllers.count())
                        .filter(one -> one != machine)
                        .boxed()
                        .toList();
        return switch (kind) {
            case KILLED -> {
                controllers.kill(leader);
                yield () -> controllers.restart(leader);
            }
            case FROZEN -> {
                controllers.signal(leader, "STOP");
                yield () -> controllers.signal(leader, "CONT");
            }
            case CUT_OFF -> {
                machines.orElseThrow().cable(machine, false);
                yield () -> machines.orElseThrow().cable(machine, true);
            }
            case MUTE -> {
                machines.orElseThrow().mute(machine, true);
                yield () -> machines.orElseThrow().mute(machine, false);
            }
            case SPLIT_OFF -> machines.orElseThrow().split(machine, others);
            case LOSSY -> machines.orElseThrow().lose(machine, LOST_PERCENT);
            case DELAYED ->
                    machines.orElseThrow()
                            .delay(machine, others, LiveControllers.RAFT_PORT, ROUND_TRIP);
            case DISK_FULL ->
                    () -> {
                        controllers.awaitEnd(leader);
                        controllers.disk(leader).free();
                        controllers.restart(leader);
                    };
        };
    }

    /// Fills the leader's disk, and then the room that its journal had set aside.
    ///
    /// @return when the first job was sent that it did not take, by [System#nanoTime]
    private long overfill(int leader) throws IOException, InterruptedException {
        controllers.disk(leader).fill();
        String job =
                "{\"name\":\"large\",\"held\":true,\"run\":\"true %s\"}"
                        .formatted("x".repeat(60_000));
        long sentAt = System.nanoTime();
        try (HttpLink link = controllers.connect(leader)) {
            for (int i = 0; i < MOST_LARGE_JOBS; i++) {
                sentAt = System.nanoTime();
                if (link.post("/api/v1/jobs", job).status() >= 500) {
                    return sentAt;
                }
            }
        } catch (IOException stopped) {
            return sentAt;
        }
        throw new IOException("the leader goes on although its disk is full");
    }

    private int leader() throws InterruptedException {
        OptionalInt leader = controllers.leader();
        while (leader.isEmpty()) {
            Thread.sleep(10);
            leader = controllers.leader();
        }
        return leader.getAsInt();
    }
}
