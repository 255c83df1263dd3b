package io.stoker.dist.assembly;

import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.dist.logging.Logging;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/// Keeps a process alive until somebody stops it (Ctrl-C, TERM) or a part of it breaks.
public final class Lifetime {

    /// Time that a broken process gets to close. Its journal may wait for a brain that is no more;
    /// whoever starts it again waits for its end.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /// Above a gateway's drain, and below the 90 s after which systemd kills a service.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(80);

    /// Threads that nothing restarts.
    private static final Pattern VITAL =
            Pattern.compile(
                    "gateway-(poll|report)|journal-watch|kubernetes-watch|stoker-(agent|brain|history|notify|pools|stream|sign-in)");

    private Lifetime() {}

    /// After a full heap any thread may be gone. The process exits, so that its service manager
    /// restarts it.
    static void threadFailed(Thread thread, Throwable cause, CompletableFuture<Throwable> broken) {
        try {
            LoggerFactory.getLogger(Lifetime.class)
                    .error("thread {} failed", thread.getName(), cause);
        } finally {
            if (cause instanceof OutOfMemoryError || VITAL.matcher(thread.getName()).matches()) {
                broken.complete(cause);
            }
        }
    }

    /// Waits, then closes.
    ///
    /// @param broken completes with the reason when the process cannot go on
    /// @param process what to close
    /// @param farewell said when a person stopped it
    /// @return the exit code when it broke; a stop ends the process with 0, or 1 after a timeout
    public static int last(
            CompletableFuture<Throwable> broken,
            AutoCloseable process,
            String farewell,
            Session session) {
        Logging.onOutOfMemory(broken::complete);
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, cause) -> threadFailed(thread, cause, broken));
        return last(broken, process, farewell, session, PATIENCE);
    }

    static int last(
            CompletableFuture<Throwable> broken,
            AutoCloseable process,
            String farewell,
            Session session,
            Duration patience) {
        AtomicBoolean closed = new AtomicBoolean();
        Thread stop =
                new Thread(
                        () -> {
                            if (closed.compareAndSet(false, true)) {
                                session.say("stopping...");
                                boolean inTime = closeWithin(STOP_TIMEOUT, process, session);
                                if (inTime) {
                                    session.say(farewell);
                                }
                                Logging.stop();
                                session.err().flush();
                                Runtime.getRuntime().halt(inTime ? ExitCode.OK : ExitCode.FAILURE);
                            }
                        },
                        "stop");
        Runtime.getRuntime().addShutdownHook(stop);
        Throwable why = broken.join();
        if (closed.compareAndSet(false, true)) {
            session.say(session.errInk().red("error: ") + "fatal error: " + why.getMessage());
            closeWithin(patience, process, session);
            Logging.stop();
        }
        return ExitCode.FAILURE;
    }

    private static boolean closeWithin(Duration timeout, AutoCloseable process, Session session) {
        Thread closing =
                Thread.ofPlatform().daemon().name("close").start(() -> close(process, session));
        try {
            if (closing.join(timeout)) {
                return true;
            }
            session.say("it did not stop cleanly within " + timeout.toSeconds() + " s");
            Thread.getAllStackTraces()
                    .forEach((thread, stack) ->
                            LoggerFactory.getLogger(Lifetime.class)
                                    .warn("thread {} is at {}", thread.getName(), List.of(stack)));
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private static void close(AutoCloseable process, Session session) {
        try {
            process.close();
        } catch (Exception stuck) {
            session.say("it did not stop cleanly: " + stuck);
        }
    }
}
