package io.stoker.dist;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// How this module's tests wait.
public final class TestWaits {

    private TestWaits() {}

    /// {@return a wait that polls in the caller's thread and fails after a minute}
    public static ConditionFactory await() {
        return Awaitility.await()
                // Awaitility would replace the JVM's handler, which the product uses.
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .atMost(Duration.ofMinutes(1));
    }

    /// Paces a load, a slow peer or a child program. An interrupt ends it and stays set.
    public static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }
}
