package io.stoker.agent.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;

/// The limit of locked memory, which workers inherit from the agent. RDMA locks its buffers.
public final class LockedMemory {
    private static final int RLIMIT_MEMLOCK = 8;
    private static final long UNLIMITED = -1;

    private LockedMemory() {}

    /// Lifts this process's limit, or raises it to the hard limit where that is not allowed.
    public static void raise() {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment softAndHard = arena.allocateFrom(JAVA_LONG, UNLIMITED, UNLIMITED);
            if (!call("setrlimit", softAndHard) && call("getrlimit", softAndHard)) {
                softAndHard.setAtIndex(JAVA_LONG, 0, softAndHard.getAtIndex(JAVA_LONG, 1));
                call("setrlimit", softAndHard);
            }
        }
    }

    private static boolean call(String name, MemorySegment limits) {
        try {
            return (int)
                            Libc.function(name, FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS))
                                    .invokeExact(RLIMIT_MEMLOCK, limits)
                    == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException(name + "(2) threw", unexpected);
        }
    }
}
