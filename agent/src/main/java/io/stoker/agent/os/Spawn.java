package io.stoker.agent.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;

/// Starts a program in a session of its own with one call of posix_spawn(3). Java's own way takes
/// two programs more, its helper and `setsid`. Safe to call from any thread.
public final class Spawn {

    // From spawn.h and fcntl.h, as they are on x86-64 and AArch64.
    private static final short SET_SESSION_MASK_AND_DEFAULTS = 0x80 | 0x08 | 0x04;
    private static final int APPEND_OR_CREATE = 0x1 | 0x40 | 0x400;
    private static final int FOR_ALL_BUT_UMASK = 0666;

    /// More than any of the opaque structures takes.
    private static final int STRUCTURE_BYTES = 1_024;

    private static final String ACTIONS = "posix_spawn_file_actions_";

    /// One for each running process, so their stacks are small.
    private static final Executor REAPERS =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform()
                            .daemon()
                            .stackSize(256 << 10)
                            .name("stoker-reaper")
                            .factory());

    private final MethodHandle beginActions = function(ACTIONS + "init", ADDRESS);
    private final MethodHandle open =
            function(ACTIONS + "addopen", ADDRESS, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT);
    private final MethodHandle copy = function(ACTIONS + "adddup2", ADDRESS, JAVA_INT, JAVA_INT);
    private final MethodHandle closeFrom = function(ACTIONS + "addclosefrom_np", ADDRESS, JAVA_INT);
    private final MethodHandle enter = function(ACTIONS + "addchdir_np", ADDRESS, ADDRESS);
    private final MethodHandle endActions = function(ACTIONS + "destroy", ADDRESS);
    private final MethodHandle beginAttributes = function("posix_spawnattr_init", ADDRESS);
    private final MethodHandle setFlags = function("posix_spawnattr_setflags", ADDRESS, JAVA_SHORT);
    private final MethodHandle setDefaults =
            function("posix_spawnattr_setsigdefault", ADDRESS, ADDRESS);
    private final MethodHandle spawn =
            function("posix_spawn", ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS);
    private final MethodHandle reap = function("waitpid", JAVA_INT, ADDRESS, JAVA_INT);

    /// A process of this one.
    ///
    /// @param code completes with its exit code, or 128 and the signal that ended it
    public record Child(long pid, CompletableFuture<Integer> code) {}

    private Spawn() {}

    /// {@return one, where the C library has all it takes: glibc from 2.34 on}
    public static Optional<Spawn> find() {
        return Linker.nativeLinker()
                .defaultLookup()
                .find(ACTIONS + "addclosefrom_np")
                .filter(_ ->
                        List.of("amd64", "aarch64").contains(System.getProperty("os.arch", "")))
                .map(_ -> new Spawn());
    }

    private static MethodHandle function(String name, MemoryLayout... parameters) {
        return Libc.function(name, FunctionDescriptor.of(JAVA_INT, parameters));
    }

    /// Starts a program that reads nothing, and has no file of this process open.
    ///
    /// @param argv the program, as an absolute path, and its arguments
    /// @param log where both its outputs are appended
    /// @return empty when nothing was started; Java's own way says why in words
    public Optional<Child> start(
            List<String> argv, Map<String, String> environment, Path directory, Path log) {
        return start(argv, environment, directory, Path.of("/dev/null"), log);
    }

    /// The same for a program that reads `input`.
    public Optional<Child> start(
            List<String> argv,
            Map<String, String> environment,
            Path directory,
            Path input,
            Path log) {
        return watch(pid(argv, environment, directory, input, log));
    }

    /// The same in another mount namespace.
    ///
    /// @param namespace runs what starts the process there, as [NamespaceThread#start] does
    public Optional<Child> startIn(
            ToIntFunction<IntSupplier> namespace,
            List<String> argv,
            Map<String, String> environment,
            Path directory,
            Path input,
            Path log) {
        return watch(namespace.applyAsInt(() -> pid(argv, environment, directory, input, log)));
    }

    /// {@return the number of the new process, 0 for none}
    private int pid(
            List<String> argv,
            Map<String, String> environment,
            Path directory,
            Path input,
            Path log) {
        List<String> variables = new ArrayList<>(environment.size());
        for (Map.Entry<String, String> one : environment.entrySet()) {
            if (one.getKey().contains("=")) {
                return 0;
            }
            variables.add(one.getKey() + "=" + one.getValue());
        }
        if (hasNul(argv) || hasNul(variables)) {
            return 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            return start(arena, texts(arena, argv), texts(arena, variables), directory, input, log);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("posix_spawn(3) threw", unexpected);
        }
    }

    private Optional<Child> watch(int pid) {
        if (pid == 0) {
            return Optional.empty();
        }
        return Optional.of(new Child(pid, CompletableFuture.supplyAsync(() -> code(pid), REAPERS)));
    }

    /// {@return the number of the process, 0 for none}
    private int start(
            Arena arena,
            MemorySegment argv,
            MemorySegment variables,
            Path directory,
            Path input,
            Path log)
            throws Throwable {
        MemorySegment actions = arena.allocate(STRUCTURE_BYTES, Long.BYTES);
        MemorySegment attributes = arena.allocate(STRUCTURE_BYTES, Long.BYTES);
        MemorySegment pid = arena.allocate(JAVA_INT);
        // An agent started with nohup or & ignores HUP or INT; its workers must still get them.
        MemorySegment allSignals = arena.allocate(STRUCTURE_BYTES, Long.BYTES).fill((byte) -1);
        boolean started =
                (int) beginActions.invokeExact(actions) == 0
                        && (int)
                                        open.invokeExact(
                                                actions,
                                                0,
                                                arena.allocateFrom(input.toString()),
                                                0,
                                                0)
                                == 0
                        && (int)
                                        open.invokeExact(
                                                actions,
                                                1,
                                                arena.allocateFrom(log.toString()),
                                                APPEND_OR_CREATE,
                                                FOR_ALL_BUT_UMASK)
                                == 0
                        && (int) copy.invokeExact(actions, 1, 2) == 0
                        && (int) closeFrom.invokeExact(actions, 3) == 0
                        && (int)
                                        enter.invokeExact(
                                                actions, arena.allocateFrom(directory.toString()))
                                == 0
                        && (int) beginAttributes.invokeExact(attributes) == 0
                        && (int) setFlags.invokeExact(attributes, SET_SESSION_MASK_AND_DEFAULTS)
                                == 0
                        && (int) setDefaults.invokeExact(attributes, allSignals) == 0
                        && (int)
                                        spawn.invokeExact(
                                                pid,
                                                argv.get(ADDRESS, 0),
                                                actions,
                                                attributes,
                                                argv,
                                                variables)
                                == 0;
        int _ = (int) endActions.invokeExact(actions);
        return started ? pid.get(JAVA_INT, 0) : 0;
    }

    private static boolean hasNul(List<String> texts) {
        return texts.stream().anyMatch(text -> text.indexOf('\0') >= 0);
    }

    private static MemorySegment texts(Arena arena, List<String> texts) {
        MemorySegment list = arena.allocate(ADDRESS, texts.size() + 1L);
        for (int i = 0; i < texts.size(); i++) {
            list.setAtIndex(ADDRESS, i, arena.allocateFrom(texts.get(i)));
        }
        return list;
    }

    /// {@return the code of a process once it has ended; that of a killed one when somebody else
    /// took it} The JVM's signal handlers have `SA_RESTART`, so they do not interrupt the wait.
    private int code(int pid) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment into = arena.allocate(JAVA_INT);
            int status =
                    (int) reap.invokeExact(pid, into, 0) == pid
                            ? into.get(JAVA_INT, 0)
                            : Signals.KILL;
            return (status & 0x7f) == 0 ? status >> 8 & 0xff : 128 + (status & 0x7f);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("waitpid(2) threw", unexpected);
        }
    }
}
