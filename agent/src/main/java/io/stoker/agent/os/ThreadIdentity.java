package io.stoker.agent.os;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Runs code of a root process with the rights of a user, so that the kernel, or an NFS server,
/// judges each file access, whatever links are on the way.
///
/// Linux keeps credentials for each thread. The C library's functions change all threads, so this
/// makes the system calls itself. The real and saved ids stay root's: the user cannot signal or
/// trace the thread.
public final class ThreadIdentity {
    /// File access that may fail.
    @FunctionalInterface
    public interface Action<T extends @Nullable Object> {
        T run() throws IOException;
    }

    private record Numbers(long setGroups, long setUids, long setGids) {}

    private static final Map<String, Numbers> BY_ARCHITECTURE =
            Map.of(
                    "amd64", new Numbers(116, 117, 119),
                    "aarch64", new Numbers(159, 147, 149),
                    "riscv64", new Numbers(159, 147, 149),
                    "ppc64le", new Numbers(81, 164, 169));
    private static final long UNCHANGED = -1;
    private static final MethodHandle SYSCALL =
            Libc.function(
                    "syscall",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG),
                    Linker.Option.firstVariadicArg(1));

    private static final int OWN_GID = own("Gid:")[0];
    private static final int[] OWN_GROUPS = own("Groups:");
    private static final ThreadLocal<Long> CURRENT = ThreadLocal.withInitial(() -> UNCHANGED);

    private ThreadIdentity() {}

    /// Runs an action as a user. It must not start a thread or a process, nor hand work to a pool
    /// that may start one: they would keep the user's rights.
    public static <T extends @Nullable Object> T as(
            int uid, int gid, List<Integer> groups, Action<T> action) throws IOException {
        if (Thread.currentThread().isVirtual()) {
            return onPlatformThread(() -> as(uid, gid, groups, action));
        }
        Numbers calls = BY_ARCHITECTURE.get(System.getProperty("os.arch"));
        if (calls == null) {
            throw new IOException("jobUser: not supported on " + System.getProperty("os.arch"));
        }
        if (CURRENT.get() == uid) {
            return action.run();
        }
        if (CURRENT.get() != UNCHANGED) {
            throw new IllegalStateException("this thread acts as another user already");
        }
        CURRENT.set((long) uid);
        try {
            if (!setGroups(calls, groups.stream().mapToInt(Integer::intValue).toArray())
                    || !call(calls.setGids(), UNCHANGED, gid, UNCHANGED)
                    || !call(calls.setUids(), UNCHANGED, uid, UNCHANGED)) {
                throw new IOException("jobUser: the agent may not act as user id " + uid);
            }
            return action.run();
        } finally {
            CURRENT.remove();
            call(calls.setUids(), UNCHANGED, 0, UNCHANGED);
            call(calls.setGids(), UNCHANGED, OWN_GID, UNCHANGED);
            setGroups(calls, OWN_GROUPS);
        }
    }

    private static <T extends @Nullable Object> T onPlatformThread(Action<T> action)
            throws IOException {
        FutureTask<T> task = new FutureTask<>(action::run);
        Thread thread = Thread.ofPlatform().daemon().name("stoker-as-user").start(task);
        try {
            return task.get();
        } catch (InterruptedException closing) {
            thread.interrupt();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the agent is being stopped");
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case null, default -> throw new IllegalStateException(failed);
            }
        }
    }

    private static boolean setGroups(Numbers calls, int[] groups) {
        try (Arena arena = Arena.ofConfined()) {
            return call(
                    calls.setGroups(),
                    groups.length,
                    arena.allocateFrom(ValueLayout.JAVA_INT, groups).address(),
                    0);
        }
    }

    private static boolean call(long number, long first, long second, long third) {
        try {
            return (long) SYSCALL.invokeExact(number, first, second, third) == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("syscall(2) threw", unexpected);
        }
    }

    private static int[] own(String row) {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith(row))
                    .flatMap(line -> Arrays.stream(line.split("\\s+")).skip(1))
                    .mapToInt(Integer::parseUnsignedInt)
                    .toArray();
        } catch (IOException notLinux) {
            throw new UncheckedIOException(notLinux);
        }
    }
}
